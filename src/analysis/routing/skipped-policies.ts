/** Lists the router policies that ovn-northd skips, for `doctor` and for the plan of an upgrade. */

import type { ZoneView } from "#core/model/index";
import type { PolicySkip } from "#core/model/routing/policies";
import { findPolicySkip } from "#core/model/routing/policies";
import type { LogicalRouter } from "#core/schema/nb";
import type { PolicyRule } from "./router-decision.ts";
import { isDefaultPolicy, toPolicyRule } from "./router-decision.ts";

/**
 * Lists the skipped policies of a router, except those that would have no effect.
 * @param version the version of ovn-northd; default: the zone's
 */
export function listSkippedPolicies(
  view: ZoneView,
  router: LogicalRouter,
  version?: string,
): { readonly rule: PolicyRule; readonly skip: PolicySkip }[] {
  return view.nb.Logical_Router_Policy.follow(router.policies).flatMap((policy) => {
    const skip = findPolicySkip(view, router, policy, version === undefined ? {} : { version });
    return skip === null || isDefaultPolicy(policy) ? [] : { rule: toPolicyRule(policy), skip };
  });
}

/** Describes the change after which ovn-northd installs a policy. */
export function describePolicyFix({ verdict, nexthops }: PolicyRule, { reason }: PolicySkip): string {
  switch (reason) {
    case "nexthop-column":
      return verdict === "reroute" && nexthops.length === 0
        ? "move the next hop to the column nexthops"
        : "clear the column nexthop";
    case "priority-zero":
      return "use a priority of at least 1";
    case "output-port":
      return "correct its output_port";
    case "nexthops":
      return "correct its next hops";
  }
}
