#!/usr/bin/env python3
"""Makes the services on standard input the servers of haproxy, which it starts or reloads. It works in the current folder.

haproxy keeps running after the agent stops, so it also checks the servers itself with `GET /`. Only a 502, 503, 504 or no response
counts as a failure. Your load balancer can check /muster-haproxy/ready, which passes while any server works.
"""

import json
import re
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from threading import Thread

# Other clusters write these URLs. Only a host and a port of this form get into the configuration.
HOST = r"\w[\w-]{0,62}(?:\.[\w-]{1,63})*\.?|\[[0-9A-Fa-f:]+\]"
URL = re.compile(rf"(https?)://({HOST})(?::(\d{{1,5}}))?(?:[/?#].*)?", re.ASCII | re.IGNORECASE)
LOOKUP_SECONDS = 0.5
# Nothing can connect to this address, so its server stays down until haproxy has resolved the name and checked it.
UNREACHABLE = "255.255.255.255"


def server_of(url):
    """Returns the name and the settings of a server, or None if its URL cannot be used. haproxy sends the name as the Host header."""
    match = URL.fullmatch(url)
    if not match:
        return None
    scheme, host = match[1].lower(), match[2].lower()
    default_port = 443 if scheme == "https" else 80
    port = int(match[3] or default_port)
    if len(host) > 253 or not 0 < port < 65536:
        return None
    bare = host.strip("[]")
    # A name cannot have the brackets of an IPv6 address.
    name = host if bare == host else f"ip-{bare.replace(':', '-')}.invalid"
    names = f"sni str({bare}) check-sni {bare} verifyhost {bare}"
    tls = f" ssl verify required ca-file @system-ca {names}" if scheme == "https" else ""
    return name if port == default_port else f"{name}:{port}", f"{host}:{port}{tls}"


def ask_haproxy(command):
    """Returns an empty text if haproxy does not run."""
    with socket.socket(socket.AF_UNIX) as api:
        api.settimeout(10)
        try:
            api.connect("haproxy.sock")
        except (FileNotFoundError, ConnectionRefusedError):
            return ""
        api.sendall(f"{command}\n".encode())
        return api.makefile().read()


def running_pid():
    info = ask_haproxy("show info")
    return info and re.search(r"^Pid: (\d+)$", info, re.MULTILINE)[1]


def addresses_of(hosts):
    """Returns the address of each host that resolves in time."""
    found = {}

    def look_up(host):
        with suppress(OSError):
            found[host] = socket.getaddrinfo(host.strip("[]"), None)[0][4][0]

    threads = [Thread(target=look_up, args=[host], daemon=True) for host in hosts]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + LOOKUP_SECONDS
    for thread in threads:
        thread.join(deadline - time.monotonic())
    return dict(found)


def state_of(servers, previous):
    """Returns the state for the next process, in the format of `show servers state`.

    If the state lacks a server, haproxy delays its start until it has the address, and sends requests there before the first check.
    So a new server starts as down, unless it has an address and no other server is up.
    """
    rows = [line.split() for line in ask_haproxy("show servers state services").splitlines()[2:] if line]
    # A server keeps its name when its URL changes from http to https, but its state has the previous port and use of TLS.
    kept = {row[3]: row for row in rows if f"server {row[3]} {servers.get(row[3])}\n" in previous}
    is_any_up = any(row[5] == "2" for row in kept.values())
    added = {name: settings.split()[0].rsplit(":", 1) for name, settings in servers.items() if name not in kept}
    addresses = addresses_of(host for host, _ in added.values())
    lines = ["1", *map(" ".join, kept.values())]
    for name, (host, port) in added.items():
        if is_any_up or host not in addresses:
            address, tls = addresses.get(host, UNREACHABLE), int(" ssl " in servers[name])
            lines.append(f"0 services 0 {name} {address} 0 0 1 1 0 1 0 0 6 0 0 0 - {port} - {tls} 0 - - 0")
    return "\n".join(lines) + "\n"


listed = json.load(sys.stdin)
# A server whose URL fails is only a last resort.
usable = [service for service in listed if service.get("responds") is not False] or listed
urls, servers = [], {}
for service in usable:
    url = service["url"]
    if server := server_of(url):
        urls.append(url)
        servers.setdefault(*server)
    else:
        print(f"Skipping {service['id']!r}: haproxy cannot use the URL {url!r}", file=sys.stderr)

config = "backend services\n" + "".join(f"  server {name} {settings}\n" for name, settings in servers.items())
current, new, pid = Path("backend.cfg"), Path("backend.cfg.new"), running_pid()
previous = current.read_text() if pid and current.exists() else ""
if config != previous:
    Path("servers.state").write_text(state_of(servers, previous))
    new.write_text(config)
    # If the new process cannot start, the old one goes on.
    takeover = ["-x", "haproxy.sock", "-sf", pid] if pid else []
    subprocess.run(["haproxy", "-D", "-f", "haproxy.cfg", "-f", new, *takeover], check=True)
    new.replace(current)
print(*urls)
