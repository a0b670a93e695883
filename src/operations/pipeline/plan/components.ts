/** Determines the processes that must pass on a change. */

import { joinKey } from "#core/model/index";
import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import { affectsTraffic } from "#core/sync/impact/impact";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ControllerWork } from "../simulate/controller-writes.ts";
import { isZoneRow } from "../simulate/controller-writes.ts";
import type { ChangeRequest, Component, InvolvedComponent, PlanStep } from "./change.ts";
import { listPortMoves } from "./port-moves.ts";

/**
 * Lists each controller that has additional work because of a change, the ovn-northd of each zone whose
 * databases change, each gateway that receives a port, and each gateway that sends traffic to a moved port.
 *
 * @param awaitedControllers the zones whose controllers are listed in any case
 */
export function listBusyComponents(
  deployment: DeploymentState,
  steps: readonly PlanStep[],
  { diff, writes }: ControllerWork,
  awaitedControllers: readonly string[] = [],
): Component[] {
  const controllers = new Set(awaitedControllers);
  const northds = new Set(steps.flatMap(({ edit }) => (edit.database === "nb" ? (edit.zone ?? []) : [])));
  for (const { zone, row } of writes) {
    controllers.add(zone);
    if (isZoneRow(row)) northds.add(zone);
  }
  const gateways = new Map(
    [...diff.added.values()].flatMap(({ kind, zone, location }) =>
      kind === "gateway" && location !== undefined ? [[location, zone] as const] : [],
    ),
  );
  return [
    ...[...controllers].map((zone): Component => ({ zone, kind: "controller" })),
    ...[...northds].map((zone): Component => ({ zone, kind: "northd" })),
    ...[...gateways].map(([chassis, zone]): Component => ({ zone, kind: "gateway", chassis })),
    ...listSenders(deployment, diff).filter(({ zone, chassis = "" }) => gateways.get(chassis) !== zone),
  ];
}

/**
 * Lists the active gateways on the transit switches of the moved ports, except for the previous gateways of
 * these ports. Without ovn-controller, such a gateway keeps its flows, and still sends to the previous gateway.
 */
function listSenders(deployment: DeploymentState, diff: ForwardingDiff): Component[] {
  const { portByName, portBySwitch } = deployment.ic.icSbIndexes;
  const moves = listPortMoves(deployment, diff);
  const transits = new Set(moves.flatMap(({ port }) => portByName.get(port)?.transit_switch ?? []));
  const previous = new Set(moves.map(({ zone, from }) => joinKey(zone, from)));
  const senders = new Map<string, Component>();
  for (const binding of [...transits].flatMap((transit) => portBySwitch.find(transit))) {
    const { zone, active, isEnabled } = resolveRegisteredPort(deployment, binding);
    if (zone === undefined || active === null || isEnabled === false) continue;
    const key = joinKey(zone.name, active);
    if (!previous.has(key))
      senders.set(key, { zone: zone.name, kind: "gateway", chassis: active, isSender: true });
  }
  return [...senders.values()];
}

/**
 * Decides which components a change requires, and sorts them by zone. Omits the zones that are retired or not
 * configured.
 *
 * @param affected the zones whose traffic the change can affect. Other zones only keep copies of rows.
 */
export function classifyComponents(
  deployment: DeploymentState,
  components: readonly Component[],
  { isOptional, retiredZones = [] }: ChangeRequest,
  { affected, diff }: { readonly affected: readonly string[]; readonly diff: ForwardingDiff },
): InvolvedComponent[] {
  const rerouted = new Set<string>();
  for (const entry of [...diff.added.values(), ...diff.removed.values()])
    if (affectsTraffic(entry) && entry.kind !== "advertisement") rerouted.add(entry.zone);
  return components
    .flatMap((component) => {
      const { zone } = component;
      const configIndex = deployment.getConfigIndex(zone);
      if (configIndex < 0 || retiredZones.includes(zone)) return [];
      // Do not require the components of an unregistered zone. An operator sets up a new zone before its
      // processes start for the first time.
      const isRegistered = deployment.zones.get(zone)?.row !== undefined;
      const isRequired = isRegistered && affected.includes(zone) && isOptional?.(component) !== true;
      return { ...component, configIndex, isRequired, changesFlows: rerouted.has(zone) };
    })
    .sort((a, b) => a.configIndex - b.configIndex);
}
