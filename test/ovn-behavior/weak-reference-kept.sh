#!/usr/bin/env bash
# If a transaction deletes a row and also modifies a row that refers to it weakly, the reference is left
# dangling. RFC 7047 §3.2 requires its removal, which works if the referring row is unmodified. Here one
# ovn-nbctl command deletes a port and modifies its port group. The group keeps the port until the server
# restarts from a compacted file.
#
# Seen: ovsdb-server 3.1.0 (Debian 12); 4.0.0 does the same.
source "$(dirname "$0")/packages.bash"
fetch "openvswitch-common=$OVS" "ovn-common=$OVN" "ovn-central=$OVN"

serve nb "$work/root/usr/share/ovn/ovn-nb.ovsschema"
export OVN_NB_DB=unix:$work/nb.sock
count() { ovn-nbctl --format=json --columns=ports list Port_Group | grep -o '"uuid"' | wc -l; }

ovn-nbctl ls-add ls1 -- lsp-add ls1 p1 -- lsp-add ls1 p2 -- lsp-add ls1 p3 -- pg-add pg1 p1 p2 p3
ovn-nbctl lsp-del p1
alone=$(count)
ovn-nbctl lsp-del p2 -- set Port_Group pg1 external_ids:note=changed
together=$(count)
{
  echo "p1 goes: the group has $alone ports"
  echo "p2 goes, and the group gets a note: it has $together"
  echo "there is $(ovn-nbctl lsp-list ls1 | wc -l)"
} | expect 'p1 goes: the group has 2 ports
p2 goes, and the group gets a note: it has 2
there is 1'
