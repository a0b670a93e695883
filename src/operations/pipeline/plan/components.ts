/** Determines the processes that must pass on a change. */

import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import { affectsTraffic } from "#core/sync/impact/impact";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ControllerWork } from "../simulate/controller-writes.ts";
import { isZoneRow } from "../simulate/controller-writes.ts";
import type { ChangeRequest, Component, InvolvedComponent, PlanStep } from "./change.ts";

/**
 * Lists each controller that has additional work because of a change, the ovn-northd of each zone whose
 * databases change, and each gateway that receives a port.
 *
 * @param awaitedControllers the zones whose controllers are listed in any case
 */
export function listBusyComponents(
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
  ];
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
