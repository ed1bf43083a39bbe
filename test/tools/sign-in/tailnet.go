// A control server and a relay for a tailnet on this machine.
package main

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"

	"tailscale.com/derp/derpserver"
	"tailscale.com/tailcfg"
	"tailscale.com/tstest/integration/testcontrol"
	"tailscale.com/types/key"
	"tailscale.com/types/logger"
)

func main() {
	relay := httptest.NewUnstartedServer(derpserver.Handler(derpserver.New(key.NewNode(), logger.Discard)))
	// A relay switches protocols, which HTTP/2 can not.
	relay.Config.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){}
	relay.StartTLS()
	control := &testcontrol.Server{
		Logf: logger.Discard,
		DERPMap: &tailcfg.DERPMap{Regions: map[int]*tailcfg.DERPRegion{1: {RegionID: 1, RegionCode: "test", Nodes: []*tailcfg.DERPNode{{
			Name: "1", RegionID: 1, HostName: "127.0.0.1", IPv4: "127.0.0.1", IPv6: "none", STUNPort: -1,
			DERPPort: relay.Listener.Addr().(*net.TCPAddr).Port, InsecureForTests: true,
		}}}}},
	}
	control.SetGlobalAppCaps(tailcfg.PeerCapMap{
		"muster.internal/cap/grants": {`{"role":"view","period":"1h"}`},
	})
	control.HTTPTestServer = httptest.NewServer(control)
	fmt.Println(control.HTTPTestServer.URL)
	select {}
}
