/** Finds the rows of the attachments that a manifest declares. */

import { getConfiguredPriority } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import type {
  GatewayChassis,
  HAChassis,
  HAChassisGroup,
  LogicalRouter,
  LogicalRouterPort,
  LogicalSwitchPort,
} from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import type { DesiredAttachment } from "./apply-zone.ts";
import type { ChassisPriorities } from "./manifest.ts";

/** A router's port on a transit switch. */
export interface AttachedPort {
  readonly transitSwitch: string;
  readonly routerPort: LogicalRouterPort;
  /** The row that records the owner of the attachment. */
  readonly switchPort: LogicalSwitchPort;
}

/** Lists a router's ports on all transit switches, sorted by name. A router that does not exist has none. */
export function listAttachedPorts(view: ZoneView, router: LogicalRouter | undefined): AttachedPort[] {
  const byName = (a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1);
  return (router === undefined ? [] : listRouterPorts(view, router))
    .toSorted(byName)
    .flatMap((routerPort) => {
      const transitSwitch = findTransitSwitchOfRouterPort(view, routerPort);
      const [switchPort] = view.nbIndexes.switchPortByRouterPort
        .find(routerPort.name)
        .filter(({ _uuid }) => view.nbIndexes.switchByPort.has(_uuid))
        .sort(byName);
      return transitSwitch === undefined || switchPort === undefined
        ? []
        : { transitSwitch, routerPort, switchPort };
    });
}

/** Like `listAttachedPorts`, but omits the withdrawn ports, which belong to a deleted switch. */
export function listLivePorts(view: ZoneView, router: LogicalRouter | undefined): AttachedPort[] {
  return listAttachedPorts(view, router).filter(({ switchPort }) => !WITHDRAWN_KEY.has(switchPort));
}

export function findRouter(view: ZoneView, name: string): LogicalRouter | undefined {
  return view.nb.Logical_Router.index("name").get(name);
}

/** Returns the existing port that matches a declaration, or undefined if the attachment is new. */
export function findExistingPort(view: ZoneView, attachment: DesiredAttachment): AttachedPort | undefined {
  return listMatchingPorts(view, attachment).find(({ switchPort }) => !WITHDRAWN_KEY.has(switchPort));
}

/** Returns the withdrawn port whose rows a declaration reuses, if there is one. */
export function findWithdrawnPort(view: ZoneView, attachment: DesiredAttachment): AttachedPort | undefined {
  const [first] = listMatchingPorts(view, attachment);
  return findExistingPort(view, attachment) === undefined ? first : undefined;
}

function listMatchingPorts(
  view: ZoneView,
  { router, transitSwitch, spec }: DesiredAttachment,
): AttachedPort[] {
  return listAttachedPorts(view, findRouter(view, router)).filter(
    (port) =>
      port.transitSwitch === transitSwitch &&
      port.routerPort.name === (spec.router_port ?? port.routerPort.name),
  );
}

/** Returns the configured priorities of gateways, because a drain is temporary and is not part of a manifest. */
export function listPriorities(gateways: readonly (GatewayChassis | HAChassis)[]): ChassisPriorities {
  const entries = gateways.map((row) => [row.chassis_name, getConfiguredPriority(row)] as const);
  return Object.fromEntries(entries.sort(([a, x], [b, y]) => compareNatural(a, b) || x - y));
}

/** Returns the configured priorities of the members of an HA chassis group. */
export function listGroupPriorities(view: ZoneView, group: HAChassisGroup): ChassisPriorities {
  return listPriorities(view.nb.HA_Chassis.follow(group.ha_chassis));
}
