/** Finds the requests that reach a router which they are not meant to reach, and the rule that lets them in. */

import type { RowRef, ZoneView } from "#core/model/index";
import { routerPortRef } from "#core/model/index";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { FILTER_LEARN_OPTION, TAG_RULES_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { isMeantToReach } from "#deployment/domains/tenant-intent";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { showRowFix } from "../fixes/fixes.ts";
import type { RouterStep } from "./stages/missed-routes.ts";
import { findOverridingPolicy } from "./stages/router-policies.ts";
import type { TraceStep } from "./state/steps.ts";
import type { PacketPath } from "./trace.ts";

/** A request that arrives, although its router is not meant to reach the destination's router. */
export interface TraceLeak {
  /** The zone of `row`. */
  readonly zone: string;
  /** The router port that learns the route, or else the static route or the router that sends the request. */
  readonly row: RowRef;
  /** Names both routers and the rule. */
  readonly text: string;
  /** The command that shows `row`. */
  readonly fix: Fix;
}

/** Returns the first leak among the paths of a request, or null. */
export function findLeak(deployment: DeploymentState, paths: readonly PacketPath[]): TraceLeak | null {
  const toMember = ({ zone, row }: TraceStep): RouterMember => ({ kind: "router", zone, uuid: row.uuid });
  for (const { verdict, steps } of paths) {
    const routers = steps.filter(
      (step) =>
        step.kind !== "transit" &&
        step.row.table === "Logical_Router" &&
        findTenant(deployment, toMember(step)) !== null,
    );
    const [first, last] = [routers[0], routers.at(-1)];
    if (verdict !== "reachable" || first === undefined || last === undefined) continue;
    if (isMeantToReach(deployment, toMember(first), toMember(last))) continue;
    const crossings = routers.flatMap((step) => {
      const view = deployment.loadedZones.get(step.zone)?.view;
      if (step.kind !== "router" || view === undefined) return [];
      const port = view.nbIndexes.routerPortByName.get(step.port);
      return port !== undefined && isOnTransitSwitch(view, port)
        ? { step, view, port, isByPolicy: findOverridingPolicy(view, steps, step) !== undefined }
        : [];
    });
    // The request can first cross a private switch of its own tenant.
    const own = findTenant(deployment, toMember(first));
    const exit = crossings.findLast(({ step }) => findTenant(deployment, toMember(step)) === own);
    if (exit === undefined) continue;
    const { zone } = exit.step;
    const { row, text } = describeAdmission(
      exit.view,
      exit.isByPolicy ? { ...exit.step, route: null } : exit.step,
      exit.port,
    );
    const [from, to] = [first, last].map((step) => `${step.zone}/${step.row.name}`);
    return {
      zone,
      row,
      text: `${from} is not meant to reach ${to}, but ${text}`,
      fix: showRowFix(zone, row),
    };
  }
  return null;
}

function describeAdmission(view: ZoneView, { row, route }: RouterStep, port: LogicalRouterPort) {
  const exit = `sends the request through port ${port.name}`;
  if (route === null) return { row, text: `a policy of router ${row.name} ${exit}` };
  if (route.kind !== "learned")
    return { row: route.row, text: `${route.kind} route ${route.network} ${exit}` };
  const rules = [
    ...[port, view.nb.Logical_Router.get(row.uuid)].flatMap((holder) => {
      const value = FILTER_LEARN_OPTION.get(holder);
      return value ? `${FILTER_LEARN_OPTION.name}=${value}` : [];
    }),
    ...(TAG_RULES_OPTION.has(port) ? [`${TAG_RULES_OPTION.name}=${TAG_RULES_OPTION.get(port)}`] : []),
  ];
  const cause =
    rules.length === 0
      ? `because it has neither ${FILTER_LEARN_OPTION.name} nor ${TAG_RULES_OPTION.name}`
      : `with ${rules.join(" and ")}`;
  return { row: routerPortRef(port), text: `port ${port.name} learns ${route.network} ${cause}` };
}
