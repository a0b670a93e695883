#!/usr/bin/env bash
# ovsdb-server reloads its certificate only if the key file has changed too. After a renewal that keeps the key, it
# presents the old certificate until the key file gets a new timestamp.
#
# Seen: ovsdb-server 3.1.0 (Debian 12); 4.0.0 does the same. Requires the openssl program.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-ic-db=$OVN"
cd "$work"

openssl genrsa -out key.pem 2048 2>/dev/null
issue() { openssl req -x509 -key key.pem -subj /CN=ic -set_serial "$1" -out new.pem && mv new.pem cert.pem; }
issue 1
cp cert.pem ca.pem
ovsdb-tool create icnb.db root/usr/share/ovn/ovn-ic-nb.ovsschema
ovsdb-server icnb.db --remote=pssl:0:127.0.0.1 --private-key=key.pem --certificate=cert.pem --ca-cert=ca.pem \
  --unixctl="$work/icnb.ctl" --log-file=icnb.log -vconsole:off &
pids+=($!)
await grep 'listening on port' icnb.log
port=$(sed -n 's/.*listening on port //p' icnb.log)

serial() {
  # Each request makes the server run its main loop, in which it checks the files.
  for _ in 1 2 3; do ovs-appctl -t "$work/icnb.ctl" version >/dev/null; done
  { openssl s_client -connect "127.0.0.1:$port" </dev/null 2>/dev/null || true; } | openssl x509 -noout -serial
}
{
  echo "at the start: $(serial)"
  issue 2
  echo "new certificate: $(serial)"
  touch key.pem
  echo "new timestamp of the key: $(serial)"
} | expect 'at the start: serial=01
new certificate: serial=01
new timestamp of the key: serial=02'
