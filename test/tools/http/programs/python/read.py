"""read.py EVENTS WRITABLE_URL URL...: prints what the generated client reads. ../../other-languages.test.ts has the format."""
import os
import sys

import openapi_client as muster


def client(url):
    return muster.ApiClient(muster.Configuration(host=url, access_token=os.environ["TOKEN"]))


def flag(value):
    return "true" if value else "false"


def describe(member):
    labels = ",".join(f"{key}={value}" for key, value in sorted(member.state.labels.items()))
    problems = ",".join(problem.kind for problem in member.problems)
    service = "-" if member.service is None else f"{member.service.url},{member.service.status}"
    since = round(member.since.timestamp() * 1000)
    flags = f"{flag(member.outbound)} {flag(member.left)}"
    return f"{member.id} {member.version} {since} {member.peer_state} {flags} {labels} {problems} {service}"


events, writable, *urls = sys.argv[1:]
settings = muster.ClusterSettings(api_endpoint="", api_port=1, labels={"by": "python"})
print("wrote", muster.ControlApi(client(writable)).replace_metadata(settings).id)
for url in urls:
    api = muster.MembersApi(client(url))
    response = api.list_members_with_http_info(label_selector="env!=test")
    print("warning", response.headers.get("warning", ""))
    for each in response.data:
        print(describe(each))
    info = muster.LocalApi(client(url)).get_info()
    print("info", info.id, info.version, info.members.total)
    print("first change", api.list_events()[0].seq)
with open(events, encoding="utf-8") as lines:
    for event in map(muster.WatchEvent.from_json, lines):
        print(event.type, describe(event.member) if event.member else f"{event.count} {flag(event.incomplete)}")
