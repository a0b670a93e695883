#!/usr/bin/env bash
# `npm run demo`: two availability zones learn each other's routes over a transit switch, on real servers.
# The demo ends with `status`, and a `trace` across both zones.
#
#   npm run demo              run the demo and stop the servers
#   npm run demo -- --break   also inject, diagnose and fix three faults
#   npm run demo -- --page    also write the topology as HTML and print its path
#   npm run demo -- --keep    leave the servers running and print the next steps
#
# Prints each command with its output. Exits non-zero if expected output is missing.
set -euo pipefail
cd "$(dirname "$0")/../.."

keep=false break=false page=false
for argument in "$@"; do
  case $argument in
    --keep) keep=true ;;
    --break) break=true ;;
    --page) page=true ;;
    *)
      echo "demo: unknown option '$argument'; expected --break, --page or --keep" >&2
      exit 1
      ;;
  esac
done

scripts/setup.sh --demo # Before bin/ is on PATH, so that it finds the OVN programs of the same names.
export PATH="$PWD/bin:$PATH:/usr/sbin:/sbin"
export XDG_CACHE_HOME=$PWD/.cache # Keeps the compile cache of bin/launch.js in the checkout.
node scripts/build.mjs --programs >&2

title() { printf '\n# %s\n' "$*"; }

# Prints and runs a command.
run() {
  local word line=
  for word in "$@"; do
    [[ $word =~ ^[A-Za-z0-9_./:=,@%+-]+$ ]] || word="'$word'"
    line+=" $word"
  done
  printf '$%s\n' "$line"
  "$@"
}

fail() {
  printf '\ndemo: FAILED: %s\n' "$*" >&2
  exit 1
}

# expect WHAT TEXT PATTERN...: fails unless TEXT contains every fixed string.
expect() {
  local what=$1 text=$2 pattern
  shift 2
  for pattern in "$@"; do
    grep -qF -- "$pattern" <<<"$text" || fail "$what: '$pattern' is missing"
  done
}

title "Start the IC databases and two availability zones, each with NB, SB and ovn-northd"
printf '%s\n' '$ eval "$(ovn-icctl sandbox --routes --keep)"'
environment=$(ovn-icctl sandbox --routes --keep 2>/dev/null)
eval "$environment"
$keep || trap 'ovn-icctl sandbox --stop "$OVN_IC_SANDBOX" >/dev/null' EXIT

title "Create a gateway, a router and a switch with a VM in each zone"
for n in 1 2; do
  zone=in_az$n
  run $zone ovn-sbctl chassis-add gw$n geneve 192.0.2.$n -- set Chassis gw$n other_config:is-interconn=true
  run $zone ovn-nbctl lr-add lr$n -- lrp-add lr$n lr$n-sw$n 0a:00:00:00:0$n:01 10.0.$n.1/24
  run $zone ovn-nbctl ls-add sw$n -- lsp-add sw$n sw$n-lr$n -- \
    set Logical_Switch_Port sw$n-lr$n type=router addresses=router options:router-port=lr$n-sw$n
  run $zone ovn-nbctl lsp-add sw$n vm$n -- lsp-set-addresses vm$n "0a:00:00:00:0$n:02 10.0.$n.2"
done
run in_az2 ovn-nbctl lr-route-add lr2 10.99.0.0/16 10.0.2.2

title "Create a transit switch, which will appear as a logical switch in each zone"
run ovn-ic-nbctl ts-add ts1
run ovn-ic-nbctl ts-list

title "Synchronize each zone once; --cron records that the zone runs no daemon"
run in_az1 ovn-icctl sync --cron
run in_az2 ovn-icctl sync --cron

title "Attach each router to the transit switch, and bind the ports to the gateways"
for n in 1 2; do
  zone=in_az$n
  run $zone ovn-nbctl lrp-add lr$n lr$n-ts1 aa:aa:aa:aa:aa:0$n 169.254.100.$n/24 -- lrp-set-gateway-chassis lr$n-ts1 gw$n
  run $zone ovn-nbctl lsp-add ts1 ts1-lr$n -- \
    set Logical_Switch_Port ts1-lr$n type=router addresses=router options:router-port=lr$n-ts1
  run $zone ovn-nbctl --wait=sb sync
  run $zone ovn-sbctl lsp-bind cr-lr$n-ts1 gw$n -- lsp-bind vm$n gw$n
done

title "Each zone advertises its ports and routes and learns those of the other"
run in_az1 ovn-icctl sync
run in_az2 ovn-icctl sync
run in_az1 ovn-icctl sync

title "Show the registered zones and the learned routes"
show=$(run ovn-ic-sbctl show)
printf '%s\n' "$show"
expect "ovn-ic-sbctl show" "$show" "availability-zone az1" "gateway gw1" "port ts1-lr1" \
  "availability-zone az2" "gateway gw2" "port ts1-lr2" 'address: ["aa:aa:aa:aa:aa:02 169.254.100.2/24"]'

routes1=$(run in_az1 ovn-nbctl lr-route-list lr1)
printf '%s\n' "$routes1"
expect "routes of lr1" "$routes1" "10.0.2.0/24" "10.99.0.0/16" "169.254.100.2" "(learned)"
routes2=$(run in_az2 ovn-nbctl lr-route-list lr2)
printf '%s\n' "$routes2"
expect "routes of lr2" "$routes2" "10.0.1.0/24" "169.254.100.1" "(learned)"

title "OVN's ovn-trace follows a packet from vm1 only as far as az2's port on the transit switch"
in_az1 ovn-nbctl --wait=sb sync
in_az2 ovn-nbctl --wait=sb sync
trace=$(run in_az1 ovn-trace --minimal sw1 \
  'inport == "vm1" && eth.src == 0a:00:00:00:01:02 && eth.dst == 0a:00:00:00:01:01 && ip4.src == 10.0.1.2 && ip4.dst == 10.0.2.2 && ip.ttl == 64 && icmp4.type == 8')
printf '%s\n' "$trace"
expect "ovn-trace" "$trace" 'output("ts1-lr2");' "ip.ttl--;"

if $break; then
  # shellcheck source=scripts/demo/break.sh
  source scripts/demo/break.sh
fi

title "Check the health of both zones"
health=$(run ovn-icctl status) || fail "$health"
printf '%s\n' "$health"
expect "ovn-icctl status" "$health" "Both zones are healthy."

title "Trace a request from vm1 to vm2, and its reply, across both zones"
trace=$(run ovn-icctl trace vm1 vm2) || fail "$trace"
printf '%s\n' "$trace"
expect "ovn-icctl trace" "$trace" "vm1 (10.0.1.2) reaches vm2 (10.0.2.2), and the reply returns."

if $page; then
  title "Export the topology as a self-contained HTML file"
  file=$(mktemp --tmpdir ovn-ic-topology.XXXXXX.html)
  printf '$ ovn-icctl topology --format=html >%s\n' "$file"
  ovn-icctl topology --format=html >"$file"
fi

printf '\n# Done: both zones are healthy, and vm1 can reach vm2.\n'
if $keep; then
  cat <<END

# The sandbox is still running. To use it in this shell, and to stop it:
  export PATH="$PWD/bin:\$PATH"
  eval "\$(ovn-icctl sandbox --env $OVN_IC_SANDBOX)"
  ovn-icctl status; ovn-icctl trace vm1 vm2; in_az1 ovn-nbctl show
  ovn-icctl monitor   # serves a live web UI at http://127.0.0.1:9477/ until Ctrl-C
  ovn-icctl sandbox --stop $OVN_IC_SANDBOX
END
else
  title "Next steps:"
  $break || echo "  npm run demo -- --break   Inject three faults and diagnose them with status, doctor and route explain"
  $page || echo "  npm run demo -- --page    Export the topology as an HTML file to view in a browser"
  echo "  npm run demo -- --keep    Leave the sandbox running after the demo"
  echo "  To inspect your own zones, read docs/existing-deployment.md."
fi
