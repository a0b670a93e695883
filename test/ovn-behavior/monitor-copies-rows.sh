#!/usr/bin/env bash
# For a new monitor, ovsdb-server copies every row of the table even if the condition matches only one, so its
# memory grows with the table instead of the reply. Requesting the same row with `monitor_cond_change`, on a
# monitor without initial rows, copies nothing.
#
# Seen: ovsdb-server 3.1.0 (Debian 12), with 50,000 routes.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-ic-db=$OVN"

serve icsb "$work/root/usr/share/ovn/ovn-ic-sb.ovsschema"

python3 - "$work/icsb.sock" "${pids[0]}" <<'PY' | expect 'by a change of conditions: 1 row, less than 1 MiB more
by the monitor request: 1 row, over 5 MiB more'
import json, re, socket, sys

DB, ZONE = "OVN_IC_Southbound", "11111111-1111-4111-8111-111111111111"
peer = socket.socket(socket.AF_UNIX)
peer.connect(sys.argv[1])


def ask(method, *params):
    peer.sendall(json.dumps({"method": method, "params": params, "id": 0}).encode())
    said = b""
    while not said.endswith(b'"error":null}'):
        said += peer.recv(65536)
    return said


def peak():
    return int(re.search(r"VmHWM:\s+(\d+)", open(f"/proc/{sys.argv[2]}/status").read())[1]) / 1024


def route(n):
    row = {"transit_switch": "ts1", "ip_prefix": f"10.0.{n >> 8}.{n & 255}/32", "nexthop": "169.254.0.1", "origin": "static"}
    return {"op": "insert", "table": "Route", "row": {**row, "availability_zone": ["uuid", ZONE]}}


def tell(how, *request):
    before = peak()
    rows = ask(*request).count(b"ip_prefix")
    more = peak() - before
    print(f"{how}: {rows} row,", "less than 1" if more < 1 else "over 5" if more > 5 else f"{more:.0f}", "MiB more")


ask("transact", DB, {"op": "insert", "table": "Availability_Zone", "uuid": ZONE, "row": {"name": "az1"}})
# Use small transactions, which leave no free memory that the copy could reuse.
for first in range(0, 50_000, 100):
    ask("transact", DB, *map(route, range(first, first + 100)))

columns, one = ["ip_prefix", "nexthop", "transit_switch"], [["ip_prefix", "==", "10.0.0.1/32"]]
ask("monitor_cond", DB, "a", {"Route": [{"columns": columns, "where": [False], "select": {"initial": False}}]})
tell("by a change of conditions", "monitor_cond_change", "a", "a", {"Route": [{"where": one}]})
tell("by the monitor request", "monitor_cond", DB, "b", {"Route": [{"columns": columns, "where": one}]})
PY
