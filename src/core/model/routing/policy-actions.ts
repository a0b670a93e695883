/** Interprets the action of a router policy (ovn-nb(5), Logical_Router_Policy). */

import type { LogicalRouterPolicy } from "../../schema/nb.ts";
import { decide } from "../../util/enumeration.ts";

type Policy = Pick<LogicalRouterPolicy, "action">;

/** Returns what a policy does to a packet that it matches. The result is `unknown` if the action is not simulated. */
export function getPolicyVerdict({ action }: Policy) {
  return decide(action, {
    allow: "allow",
    drop: "drop",
    reroute: "reroute",
    redirect: "redirect",
    jump: "unknown",
    unknown: "unknown",
  });
}

/** Checks whether a policy is known to send packets to its own next hops. */
export function usesPolicyNexthops({ action }: Policy): boolean {
  return decide(action, {
    allow: false,
    drop: false,
    reroute: true,
    redirect: false,
    jump: false,
    unknown: false,
  });
}

/** Checks whether a policy may forward a packet differently than the route lookup. A jump only selects other policies. */
export function mayOverrideRoutes({ action }: Policy): boolean {
  return decide(action, {
    allow: false,
    drop: false,
    reroute: true,
    redirect: true,
    jump: false,
    unknown: true,
  });
}
