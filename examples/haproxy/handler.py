#!/usr/bin/env python3
"""Makes the members on standard input the servers of haproxy, which it starts or reloads. It works in the current folder."""

import json
import re
import socket
import subprocess
import sys
from pathlib import Path

# Other clusters write these URLs. Only a host and a port of this form get into the configuration.
HOST = r"\w[\w-]{0,62}(?:\.[\w-]{1,63})*\.?|\[[0-9A-Fa-f:]+\]"
URL = re.compile(rf"(https?)://({HOST})(?::(\d{{1,5}}))?(?:[/?#].*)?", re.ASCII | re.IGNORECASE)


def server_of(url):
    """Returns the name and the settings of a server. haproxy sends the name as the Host header."""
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


def running_pid():
    with socket.socket(socket.AF_UNIX) as api:
        api.settimeout(10)
        try:
            api.connect("haproxy.sock")
        except (FileNotFoundError, ConnectionRefusedError):
            return None
        api.sendall(b"show info\n")
        return re.search(r"^Pid: (\d+)$", api.makefile().read(), re.MULTILINE)[1]


urls, servers = [], {}
for member in json.load(sys.stdin):
    url = member.get("service", {}).get("url", "")
    if server := server_of(url):
        urls.append(url)
        servers.setdefault(*server)
    else:
        print(f"Skipping {member['id']!r}: haproxy cannot use the URL {url!r}", file=sys.stderr)

config = "backend services\n" + "".join(f"  server {name} {settings}\n" for name, settings in servers.items())
current, new, pid = Path("backend.cfg"), Path("backend.cfg.new"), running_pid()
if not (pid and current.exists() and current.read_text() == config):
    new.write_text(config)
    # If the new process cannot start, the old one goes on.
    takeover = ["-x", "haproxy.sock", "-sf", pid] if pid else []
    subprocess.run(["haproxy", "-D", "-f", "haproxy.cfg", "-f", new, *takeover], check=True)
    new.replace(current)
print(*urls)
