/** Finds the reasons to refuse a change that do not belong to a check of `doctor`. */

import { findInconsistentZones } from "#analysis/doctor/index";
import { isIcDatabaseReplaced } from "#core/model/index";
import { findOrphans, formatOrphans } from "#core/model/recovery/ic-database-reset";
import { IC_NB_UUID_KEY, TRANSIT_SWITCH_PORT_OPTION } from "#core/schema/keys/index";
import type { ForwardingDiff } from "#core/sync/impact/forwarding-state";
import type { RowDescription } from "#core/sync/plan/index";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { describeUnreachable, isDatabaseDump } from "#deployment/state/database-dump";
import type { ZoneState } from "#deployment/state/deployment-state";
import { DeploymentState, isLoaded, isPeer } from "#deployment/state/deployment-state";
import type { PlanStep } from "./change.ts";
import { getZoneWaiver } from "./waivers.ts";

/** Returns the names of the transit switches and transit routers that a plan deletes. */
function listDeletedTransitNames(steps: readonly PlanStep[]): string[] {
  const isDeletedTransit = ({ action, table }: RowDescription) =>
    action === "delete" && (table === "Transit_Switch" || table === "Transit_Router");
  return steps.flatMap(({ rows }) => rows.filter(isDeletedTransit).map(({ name }) => name));
}

/**
 * Reports transit switches and transit routers that are deleted while a zone still has a port on them. Also
 * consults each readable NB, because rows may have been lost from IC-SB.
 *
 * @param edited the state after the edits, before the controllers react
 */
export function findDeletedInUseErrors(edited: DeploymentState, steps: readonly PlanStep[]): Problem[] {
  return listDeletedTransitNames(steps).flatMap((name) =>
    [...edited.zones.values()].flatMap((zone) => {
      const [port] = listZonePorts(edited, zone, name);
      if (port === undefined) return [];
      const text = `${name} would be deleted, but port ${port} is still attached to it`;
      return [{ zone: zone.name, text, hints: ["detach it first with ovn-icctl detach"] }];
    }),
  );
}

function listZonePorts({ ic }: DeploymentState, zone: ZoneState, transit: string): string[] {
  if (!isLoaded(zone))
    return ic.icSbIndexes.portBySwitch
      .find(transit)
      .flatMap((port) => (port.availability_zone === zone.row?._uuid ? port.logical_port : []));
  const { nb, nbIndexes } = zone.view;
  const switchPorts = nbIndexes.switchByTransitSwitch
    .find(transit)
    .flatMap(({ ports }) => nb.Logical_Switch_Port.follow(ports))
    .filter((port) => port.type !== "remote" && !TRANSIT_SWITCH_PORT_OPTION.has(port));
  const peers = nbIndexes.routerByTransitRouter
    .find(transit)
    .flatMap(({ ports }) => nb.Logical_Router_Port.follow(ports))
    .flatMap(({ name }) => [
      ...nbIndexes.switchPortByRouterPort.find(name),
      ...nb.Logical_Router_Port.index("peer").find(name),
    ]);
  return [...switchPorts, ...peers].map(({ name }) => name).sort();
}

/**
 * Returns the zones that a change can affect. A zone is affected if the change writes to the zone, or if the
 * zone has a port on a transit switch whose ports or routes change. Every zone is affected if the plan
 * deletes a transit switch or changes the global options. An unregistered zone is assumed to be attached to
 * any of the switches.
 */
export function listAffectedZones(
  deployment: DeploymentState,
  steps: readonly PlanStep[],
  { added, removed }: ForwardingDiff,
): ZoneState[] {
  const affectsAll =
    listDeletedTransitNames(steps).length > 0 ||
    steps.some(({ rows }) => rows.some(({ table }) => table === "IC_NB_Global"));
  const switches = new Set(
    [...added.values(), ...removed.values()].flatMap((entry) => entry.transitSwitch ?? []),
  );
  const ports = [...switches].flatMap((name) => deployment.ic.icSbIndexes.portBySwitch.find(name));
  const attached = new Set(ports.map((port) => port.availability_zone));
  return [...deployment.zones.values()].filter(
    ({ name, row }) =>
      affectsAll ||
      steps.some(({ edit }) => edit.zone === name) ||
      (row === undefined ? switches.size > 0 : attached.has(row._uuid)),
  );
}

/** Reports that the effect of a change on a zone is unknown, because the zone's databases were not read. */
export function createUnreadableZoneError(zone: ZoneState): Problem {
  const { name } = zone;
  const dumps = isPeer(zone) ? [] : [zone.dumps.nb, zone.dumps.sb];
  const unreachable = dumps.flatMap((dump) =>
    isDatabaseDump(dump) || dump.remote === null ? [] : describeUnreachable(dump),
  );
  const text = "the change can affect this zone, but its databases";
  const waiver = getZoneWaiver(name);
  return unreachable.length > 0
    ? { zone: name, text: `${text} cannot be read: ${unreachable[0]}`, errorCode: "unreachable", waiver }
    : {
        zone: name,
        text: `${text} are not configured`,
        errorCode: "unknown-zone",
        waiver,
        hints: [{ parts: ["add the zone's NB and SB to ", { option: "configuredZones", values: [name] }] }],
      };
}

/**
 * Reports zones whose databases do not belong together, such as a zone and the IC-NB of another deployment.
 *
 * @param edited the state after the edits, so that a change that repairs the mismatch is accepted
 */
export function findMismatchErrors(before: DeploymentState, edited: DeploymentState): Problem[] {
  // Only the edits of the IC databases can repair a mismatch. An edit of the zone would hide it, for example by
  // attaching a router to a switch of the foreign IC-NB.
  const icEdited = new DeploymentState(edited.dumps, { ...edited.rows, zones: before.rows.zones });
  const earlier = [...findInconsistentZones(before)].filter(([zone]) => edited.loadedZones.has(zone));
  const remaining = earlier.length === 0 ? null : findInconsistentZones(icEdited);
  const unrepaired = earlier.filter(([zone]) => remaining?.has(zone));
  return [...new Map([...unrepaired, ...findInconsistentZones(edited)])].map(([zone, text]) => ({
    zone,
    text,
    hints: [{ argv: suggestArgv("doctor") }],
  }));
}

/** Reports zones that do not synchronize, because a recreated IC-NB lacks resources that they use. */
export function listSuspendedZones({ loadedZones }: DeploymentState): Problem[] {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) => {
    const orphans = findOrphans(view);
    if (orphans === null) return [];
    const text = `synchronization is suspended while IC-NB lacks the zone's ${formatOrphans(orphans)}`;
    return { zone, text, hints: [{ argv: suggestArgv("doctor") }] };
  });
}

/**
 * Reports zones whose controllers use a different IC-NB. `findMismatchErrors` does not detect this problem if
 * the two IC-NB databases have transit switches with the same names.
 */
export function findOtherIcNbErrors(deployment: DeploymentState, exemptZones: readonly string[]): Problem[] {
  const zones = [...deployment.loadedZones.values()].filter(({ view }) => isIcDatabaseReplaced(view, "icNb"));
  if (zones.length === 0) return [];
  // A change may repair an inconsistent zone, so `findMismatchErrors` checks such zones after the edits are
  // applied.
  const skipped = new Set([...findInconsistentZones(deployment).keys(), ...exemptZones]);
  const text =
    "the zone previously used a different IC-NB, so the configured IC-NB may belong to another deployment";
  const hint = {
    text: "check the IC-NB remotes; if IC-NB was recreated, run in the zone",
    argv: ["ovn-nbctl", "remove", "NB_Global", ".", "external_ids", IC_NB_UUID_KEY.name],
  };
  return zones.flatMap(({ name: zone }) => (skipped.has(zone) ? [] : { zone, text, hints: [hint] }));
}
