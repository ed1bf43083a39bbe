// read EVENTS WRITABLE_URL URL...: prints what the generated client reads. ../../../other-languages.test.ts has the format.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	muster "programs/generated"
)

func main() {
	ctx := context.WithValue(context.Background(), muster.ContextAccessToken, os.Getenv("TOKEN"))
	settings := muster.NewClusterSettings("", 1, map[string]string{"by": "go"})
	written, _, err := client(os.Args[2]).ControlAPI.ReplaceMetadata(ctx).ClusterSettings(*settings).Execute()
	check(err)
	fmt.Println("wrote", written.Id)
	for _, url := range os.Args[3:] {
		api := client(url)
		members, response, err := api.MembersAPI.ListMembers(ctx).LabelSelector("env!=test").Execute()
		check(err)
		fmt.Println("warning", response.Header.Get("Warning"))
		for _, member := range members {
			fmt.Println(describe(member))
		}
		info, _, err := api.LocalAPI.GetInfo(ctx).Execute()
		check(err)
		fmt.Println("info", info.Id, info.Version, info.Members.Total)
		changes, _, err := api.MembersAPI.ListEvents(ctx).Execute()
		check(err)
		fmt.Println("first change", changes[0].Seq)
	}
	lines, err := os.ReadFile(os.Args[1])
	check(err)
	for line := range bytes.Lines(lines) {
		var event muster.WatchEvent
		check(json.Unmarshal(line, &event))
		if event.Member != nil {
			fmt.Println(event.Type, describe(*event.Member))
		} else {
			fmt.Println(event.Type, event.GetCount(), event.GetIncomplete())
		}
	}
}

func client(url string) *muster.APIClient {
	config := muster.NewConfiguration()
	config.Servers[0].URL = url
	return muster.NewAPIClient(config)
}

func describe(member muster.Member) string {
	var labels, problems []string
	for _, key := range slices.Sorted(maps.Keys(member.State.Labels)) {
		labels = append(labels, key+"="+member.State.Labels[key])
	}
	for _, problem := range member.Problems {
		problems = append(problems, problem.Kind)
	}
	service := "-"
	if member.Service != nil {
		service = member.Service.GetUrl() + "," + member.Service.Status
	}
	return fmt.Sprintf("%s %d %d %s %t %t %s %s %s", member.Id, member.Version, member.Since.UnixMilli(), member.PeerState,
		member.GetOutbound(), member.GetLeft(), strings.Join(labels, ","), strings.Join(problems, ","), service)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
