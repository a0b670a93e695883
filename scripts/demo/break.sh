# shellcheck shell=bash
# `npm run demo -- --break`: injects two more faults, then diagnoses and fixes each with the suggested commands.
# Sourced by scripts/demo/run.sh.

title "Fault 1: az2 stops advertising routes. Find the zone, the finding and the fix"
run in_az2 ovn-nbctl remove NB_Global . options ic-route-adv
settle
found ovn-icctl status --fail-on=warning
expect "ovn-icctl status" "$output" "az2 is degraded" \
  "$(nbctl_for az2) set NB_Global . options:ic-route-adv=true"
found ovn-icctl doctor --fail-on=warning
expect "ovn-icctl doctor" "$output" "$(nbctl_for az2) set NB_Global . options:ic-route-adv=true"
run in_az2 ovn-nbctl set NB_Global . options:ic-route-adv=true
settle

title "Fault 2: a filter is too broad. Compare with an earlier snapshot, and find where az2's route is dropped"
baseline=$(mktemp --directory --tmpdir ovn-ic-demo.XXXXXX)/yesterday.snap
run ovn-icctl snapshot save "$baseline"
run in_az1 ovn-nbctl set Logical_Router lr1 options:ic-route-deny-learn=10.0.0.0/8
settle
found ovn-icctl status --baseline "$baseline"
rm -r "${baseline%/*}"
expect "ovn-icctl status --baseline" "$output" "az1 has failed" \
  "Paths that worked earlier: 3 broken (3 closed, 0 removed)" "if the change was a mistake"
found ovn-icctl route explain 10.0.2.0/24
expect "ovn-icctl route explain" "$output" "10.0.2.0/24 from az2/lr2 is not learned by az1/lr1" \
  "Next, in az1: $(nbctl_for az1) remove Logical_Router lr1 options ic-route-deny-learn"
run in_az1 ovn-nbctl remove Logical_Router lr1 options ic-route-deny-learn
settle
