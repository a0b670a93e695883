#!/usr/bin/env bash
# `npm run demo`: two availability zones learn each other's routes over a transit switch, on real servers.
# The demo checks them with `status` and `trace`, and ends by finding a fault.
#
#   npm run demo              run the demo and stop the servers
#   npm run demo -- --break   also inject, diagnose and fix two more faults
#   npm run demo -- --page    also write the topology as HTML and print its path
#   npm run demo -- --keep    leave the servers running and print the next steps
#
# Uses the OVN in PATH. Prints each command with its output. Exits non-zero if expected output is missing.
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

# Runs single sync passes in both zones, as cron would, until no changes remain.
settle() {
  local zone
  for _ in 1 2; do
    for zone in in_az1 in_az2; do
      $zone ovn-nbctl --wait=sb sync
      $zone ovn-icctl sync >/dev/null 2>&1
    done
  done
}

# found COMMAND...: prints and runs a command, expects exit status 2 and stores the output in $output.
found() {
  local status=0
  output=$(run "$@") || status=$?
  printf '%s\n' "$output"
  ((status == 2)) || fail "$*: exit status $status, not 2"
}

# nbctl_for ZONE: prints the start of a suggested command for the zone's NB.
nbctl_for() { printf 'ovn-nbctl --db=unix:%s/%s/ovnnb_db.sock' "$OVN_IC_SANDBOX" "$1"; }

title "Start the IC databases and two availability zones, each with NB, SB and ovn-northd"
printf '%s\n' '$ eval "$(ovn-icctl sandbox --routes --keep)"'
# The messages of a successful start would suggest stopping the sandbox by hand, so show them only after a failure.
messages=$(mktemp)
environment=$(ovn-icctl sandbox --routes --keep 2>"$messages") || cat "$messages" >&2
rm "$messages"
eval "$environment"
if $keep; then
  trap '(($? == 0)) || echo "demo: to stop the sandbox, run: bin/ovn-icctl sandbox --stop $OVN_IC_SANDBOX" >&2' EXIT
else
  trap 'ovn-icctl sandbox --stop "$OVN_IC_SANDBOX" >/dev/null' EXIT
fi

title "Each zone has a gateway, a router and a VM: gw1, lr1 and vm1 in az1, and gw2, lr2 and vm2 in az2"
for n in 1 2; do
  zone=in_az$n
  $zone ovn-sbctl chassis-add gw$n geneve 192.0.2.$n -- set Chassis gw$n other_config:is-interconn=true
  $zone ovn-nbctl lr-add lr$n -- lrp-add lr$n lr$n-sw$n 0a:00:00:00:0$n:01 10.0.$n.1/24
  $zone ovn-nbctl ls-add sw$n -- lsp-add sw$n sw$n-lr$n -- \
    set Logical_Switch_Port sw$n-lr$n type=router addresses=router options:router-port=lr$n-sw$n
  $zone ovn-nbctl lsp-add sw$n vm$n -- lsp-set-addresses vm$n "0a:00:00:00:0$n:02 10.0.$n.2"
done
in_az2 ovn-nbctl lr-route-add lr2 10.99.0.0/16 10.0.2.2

title "Create a transit switch, and copy it to each zone; --cron records an hourly job instead of a daemon"
run ovn-ic-nbctl ts-add ts1
# No job really runs. With a short interval, status would soon report it as overdue in a sandbox left by --keep.
run in_az1 ovn-icctl sync --cron=3600 --quiet
run in_az2 ovn-icctl sync --cron=3600 --quiet

title "Attach each router to the transit switch"
for n in 1 2; do
  zone=in_az$n
  run $zone ovn-nbctl lrp-add lr$n lr$n-ts1 aa:aa:aa:aa:aa:0$n 169.254.100.$n/24 -- lrp-set-gateway-chassis lr$n-ts1 gw$n
  run $zone ovn-nbctl lsp-add ts1 ts1-lr$n -- \
    set Logical_Switch_Port ts1-lr$n type=router addresses=router options:router-port=lr$n-ts1
  # The sandbox runs no ovn-controller that would claim the ports.
  $zone ovn-nbctl --wait=sb sync
  $zone ovn-sbctl lsp-bind cr-lr$n-ts1 gw$n -- lsp-bind vm$n gw$n
done

title "Each zone advertises its ports and routes, and learns those of the other"
run in_az1 ovn-icctl sync --quiet
run in_az2 ovn-icctl sync --quiet
run in_az1 ovn-icctl sync

show=$(run ovn-ic-sbctl show)
printf '%s\n' "$show"
expect "ovn-ic-sbctl show" "$show" "availability-zone az1" "gateway gw1" "port ts1-lr1" \
  "availability-zone az2" "gateway gw2" "port ts1-lr2" 'address: ["aa:aa:aa:aa:aa:02 169.254.100.2/24"]'

routes=$(run in_az1 ovn-nbctl lr-route-list lr1)
printf '%s\n' "$routes"
# After 26.09, OVN also prints the origin, as in "(learned, static)".
expect "routes of lr1" "$routes" "10.0.2.0/24" "10.99.0.0/16" "169.254.100.2" "(learned"
expect "routes of lr2" "$(in_az2 ovn-nbctl lr-route-list lr2)" "10.0.1.0/24" "169.254.100.1" "(learned"

# OVN's own ovn-trace confirms that ovn-northd has turned the learned rows into flows.
in_az1 ovn-nbctl --wait=sb sync
in_az2 ovn-nbctl --wait=sb sync
trace=$(in_az1 ovn-trace --minimal sw1 \
  'inport == "vm1" && eth.src == 0a:00:00:00:01:02 && eth.dst == 0a:00:00:00:01:01 && ip4.src == 10.0.1.2 && ip4.dst == 10.0.2.2 && ip.ttl == 64 && icmp4.type == 8')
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

title "Disable a router port, and find the fault"
run in_az2 ovn-nbctl lrp-set-enabled lr2-ts1 disabled
settle
found ovn-icctl status
expect "ovn-icctl status" "$output" "az2 has failed" "$(nbctl_for az2) lrp-set-enabled lr2-ts1 enabled"

if $page; then
  title "Export the topology as a self-contained HTML file"
  file=$(mktemp --tmpdir ovn-ic-topology.XXXXXX.html)
  printf '$ ovn-icctl topology --format=html >%s\n' "$file"
  ovn-icctl topology --format=html >"$file"
fi

printf '\n# Done: status has named the zone, the fault and the fix.\n'
if $keep; then
  cat <<END

# The sandbox is still running, and the port is still disabled. To use it in this shell, and to stop it:
  export PATH="$PWD/bin:\$PATH"
  eval "\$(ovn-icctl sandbox --env $OVN_IC_SANDBOX)"
  ovn-icctl status; ovn-icctl trace vm1 vm2; in_az1 ovn-nbctl show
  in_az2 ovn-nbctl lrp-set-enabled lr2-ts1 enabled; for zone in az2 az1 az2; do ovn-icctl sync --zone \$zone; done
  ovn-icctl monitor   # prints a link to a live web UI, and serves it until Ctrl-C
  ovn-icctl sandbox --stop $OVN_IC_SANDBOX
END
else
  title "Next steps:"
  $break || echo "  npm run demo -- --break   Inject two more faults and diagnose them with status, doctor and route explain"
  $page || echo "  npm run demo -- --page    Export the topology as an HTML file to view in a browser"
  echo "  npm run demo -- --keep    Leave the sandbox running after the demo"
  echo "  To inspect your own zones, read docs/existing-deployment.md."
fi
