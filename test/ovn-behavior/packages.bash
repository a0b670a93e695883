# Sourced by the scripts in this directory. Unpacks pinned Debian packages into a temporary directory that is removed
# on exit. Nothing is installed.
#
#   OVS, OVN        the versions in Debian 12
#   fetch NAME...   unpacks packages `NAME=VERSION`, and what their programs need; sets PATH and LD_LIBRARY_PATH
#   fetch_trixie    unpacks OVN and Open vSwitch of Debian 13 instead, with their libraries; sets PATH
#   serve DB SCHEMA starts an ovsdb-server on DB.sock; stopped when the script ends
#   serve_cluster DB SCHEMA  does the same for a cluster with one member
#   start_zone      starts NB, SB and ovn-northd; sets OVN_NB_DB and OVN_SB_DB
#   start_chassis NAME  starts Open vSwitch with dummy devices, and an ovn-controller in that zone
#   add_routed_vm N connects router lr1 to a switch with the VM vmN, which has 10.0.N.2 and runs on that chassis
#   find_receiver PACKET  sends an IPv4 packet from vm1 to lr1, and prints whether vm2 or vm3 receives it
#   expect TEXT     fails unless standard input is TEXT
set -euo pipefail

OVS=3.1.0-2+deb12u1
OVN=23.03.1-1~deb12u2
TRIXIE_OVS=3.5.0-1+b1
TRIXIE_OVN=25.03.0-1
work=$(mktemp -d)
pids=()
export OVS_RUNDIR=$work OVN_RUNDIR=$work OVS_LOGDIR=$work OVN_LOGDIR=$work

cleanup() {
  ((${#pids[@]} == 0)) || kill "${pids[@]}" 2>/dev/null || true
  wait 2>/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT

fetch() {
  local package library
  mkdir -p "$work/deb" "$work/root"
  # Dependencies of the programs' packages.
  for library in libunbound8 libxdp1 libbpf1 libnuma1; do set -- "$@" "$library"; done
  (cd "$work/deb" && apt-get -o APT::Sandbox::User=root download "$@" >/dev/null)
  for package in "$work"/deb/*.deb; do dpkg -x "$package" "$work/root"; done
  export PATH="$work/root/usr/bin:$work/root/usr/sbin:$work/root/usr/lib/openvswitch-switch:$PATH"
  export LD_LIBRARY_PATH=$work/root/usr/lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH 2>/dev/null || echo x86_64-linux-gnu)
}

fetch_trixie() {
  local apt=$work/apt mirror package loader program
  local options=(-qq -o "Dir::Etc::SourceList=$apt/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State=$apt"
    -o Dir::State::Status=/dev/null -o "Dir::Cache=$apt" -o APT::Sandbox::User=root -o Acquire::Languages=none)
  mkdir -p "$apt"/{lists,archives}/partial "$work/root" "$work/bin"
  mirror=$("$(dirname "${BASH_SOURCE[0]}")/../../scripts/apt/find-debian-mirror.sh")
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$apt/sources.list"
  apt-get "${options[@]}" update
  apt-get "${options[@]}" install --download-only --no-install-recommends \
    openvswitch-{common,switch}="$TRIXIE_OVS" ovn-{common,central,host}="$TRIXIE_OVN" >/dev/null
  for package in "$apt"/archives/*.deb; do dpkg -x "$package" "$work/root"; done
  # The programs need the C library of Debian 13, so each runs through that library's loader.
  loader=$(echo "$work"/root/usr/lib/*-linux-gnu*/ld-linux*.so.*)
  for program in "$work"/root/usr/{bin,sbin,lib/openvswitch-switch}/ov[ns]*; do
    printf '#!/usr/bin/env bash\nexec %q --library-path %q %q "$@"\n' "$loader" "${loader%/*}" "$program" >"$work/bin/${program##*/}"
  done
  chmod +x "$work"/bin/*
  export PATH="$work/bin:$PATH"
}

# Waits up to a minute for a command to succeed.
await() {
  local tries
  for ((tries = 0; tries < 600; tries++)); do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 0.1
  done
  echo "in a minute not true: $*" >&2
  exit 1
}

start_server() {
  ovsdb-server "$work/$1.db" --remote="punix:$work/$1.sock" --unixctl="$work/$1.ctl" \
    --log-file="$work/$1.log" -vconsole:off >/dev/null 2>&1 &
  pids+=($!)
  await test -S "$work/$1.sock"
}

serve() {
  ovsdb-tool create "$work/$1.db" "$2"
  start_server "$1"
}

serve_cluster() {
  ovsdb-tool create-cluster "$work/$1.db" "$2" "unix:$work/$1.raft"
  start_server "$1"
  ovsdb-client -vconsole:off wait "unix:$work/$1.sock" "$(ovsdb-tool schema-name "$2")" connected
}

start_zone() {
  serve nb "$work/root/usr/share/ovn/ovn-nb.ovsschema"
  serve sb "$work/root/usr/share/ovn/ovn-sb.ovsschema"
  export OVN_NB_DB=unix:$work/nb.sock OVN_SB_DB=unix:$work/sb.sock
  ovn-northd --ovnnb-db="$OVN_NB_DB" --ovnsb-db="$OVN_SB_DB" --log-file="$work/northd.log" -vconsole:off >/dev/null 2>&1 &
  pids+=($!)
}

# The chassis sends no packets, so it needs no privileges, and its BFD sessions stay down.
start_chassis() {
  serve db "$work/root/usr/share/openvswitch/vswitch.ovsschema"
  ovs-vsctl --no-wait init -- set Open_vSwitch . "external_ids:system-id=$1" "external_ids:ovn-remote=$OVN_SB_DB" \
    external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=192.0.2.1
  ovs-vswitchd --pidfile --enable-dummy=override --disable-system-route -vconsole:off >/dev/null 2>&1 &
  pids+=($!)
  ovs-vsctl add-br br-int -- set Bridge br-int fail_mode=secure
  ovn-controller --pidfile -vconsole:off >/dev/null 2>&1 &
  pids+=($!)
}

add_routed_vm() {
  ovn-nbctl ls-add "ls$1" -- lrp-add lr1 "lr1-ls$1" "0a:00:00:00:0$1:01" "10.0.$1.1/24" \
    -- lsp-add "ls$1" "ls$1-lr1" -- lsp-set-type "ls$1-lr1" router -- lsp-set-addresses "ls$1-lr1" router \
    -- lsp-set-options "ls$1-lr1" "router-port=lr1-ls$1" \
    -- lsp-add "ls$1" "vm$1" -- lsp-set-addresses "vm$1" "0a:00:00:00:0$1:02 10.0.$1.2"
  ovs-vsctl add-port br-int "vm$1" -- set Interface "vm$1" "external_ids:iface-id=vm$1"
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "vm$1" up=true
}

count_packets() { ovs-ofctl dump-ports br-int "$1" | sed -nE 's/.*tx pkts=([0-9]+).*/\1/p'; }
is_delivered() { (($(count_packets vm2) + $(count_packets vm3) > $1)); }

find_receiver() {
  local vm2 vm3
  vm2=$(count_packets vm2) vm3=$(count_packets vm3)
  ovs-appctl netdev-dummy/receive vm1 "eth(src=0a:00:00:00:01:02,dst=0a:00:00:00:01:01),eth_type(0x0800),$1"
  await is_delivered $((vm2 + vm3))
  if (($(count_packets vm2) > vm2)); then echo vm2; else echo vm3; fi
}

expect() {
  local seen
  seen=$(cat)
  if [[ $seen == "$1" ]]; then
    printf 'as expected:\n%s\n' "$seen"
    return
  fi
  printf 'this has changed. Expected:\n%s\nseen:\n%s\n' "$1" "$seen" >&2
  exit 1
}
