# shellcheck shell=bash
# `npm run demo -- --break`: three faults in the interconnection that scripts/demo.sh has set up, each found and mended by
# what the programs print. Sourced by it.

# Both zones have a controller run by cron, as it were: one pass after the other until nothing is left.
settle() {
  local zone
  for _ in 1 2; do
    for zone in in_az1 in_az2; do
      $zone ovn-nbctl --wait=sb sync
      $zone ovn-icctl sync >/dev/null 2>&1
    done
  done
}

# found COMMAND...: prints it, runs it, and expects that it finds something (status 2). Its output is left in $output.
found() {
  local status=0
  output=$(run "$@") || status=$?
  printf '%s\n' "$output"
  ((status == 2)) || fail "$*: exit status $status, not 2"
}

title "Broken, one: az2 no longer tells its routes. Which zone is it, and what is to be done?"
run in_az2 ovn-nbctl remove NB_Global . options ic-route-adv
settle
found ovn-icctl status
expect "ovn-icctl status" "$output" "az2   off" "Next, in az2: ovn-nbctl set NB_Global . options:ic-route-adv=true"
run in_az2 ovn-nbctl set NB_Global . options:ic-route-adv=true
settle

title "Broken, two: somebody filters more than was meant. Where does the route of az2 stop?"
run in_az1 ovn-nbctl set Logical_Router lr1 options:ic-route-deny-learn=10.0.0.0/8
settle
found ovn-icctl route explain 10.0.2.0/24
expect "ovn-icctl route explain" "$output" "10.0.2.0/24 of az2/lr2 is not learned by az1/lr1" \
  "Next, in az1: ovn-nbctl remove Logical_Router lr1 options ic-route-deny-learn"
run in_az1 ovn-nbctl remove Logical_Router lr1 options ic-route-deny-learn
settle

title "Broken, three: a typing error in the name of a router's port"
run in_az1 ovn-nbctl lsp-set-options ts1-lr1 router-port=lr1-ts
settle
found ovn-icctl doctor
expect "ovn-icctl doctor" "$output" "IC0401 port-without-router"
run ovn-icctl doctor --fix --yes
run in_az1 ovn-icctl sync
settle

title "All is well again"
run ovn-icctl status
run ovn-icctl route explain 10.0.2.0/24
