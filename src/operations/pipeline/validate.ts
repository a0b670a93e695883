/**
 * Finds reasons to refuse a change by comparing the states before and after the change. Doctor checks cannot
 * find these reasons, because a check examines only one state.
 */

import { findInconsistentZones } from "#analysis/doctor/index";
import {
  gatewayDrainIncomplete,
  natRuleIgnored,
  nexthopUnreachable,
  snatAddressUnroutable,
} from "#analysis/doctor/registry";
import { hasGatewayDrainRecord, isIcDatabaseReplaced } from "#core/model/index";
import { IC_NB_UUID_KEY, TRANSIT_SWITCH_PORT_OPTION } from "#core/schema/keys/index";
import type { ForwardingDiff, ForwardingEntry, ForwardingState } from "#core/sync/impact/forwarding-state";
import { summarizeImpact } from "#core/sync/impact/impact";
import type { RowDescription } from "#core/sync/plan/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Problem } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { describeUnreachable, isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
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
 * Reports existing configuration that would stop working correctly after the change. This includes static
 * routes and policies that lose their next hop, NAT rules that stop applying, and NAT rules that start to
 * apply between zones.
 * @param forwarding the forwarding state of `after`
 */
export function findDependencyErrors(
  after: DeploymentState,
  forwarding: ForwardingState,
  { added, removed }: ForwardingDiff,
): Problem[] {
  const effective = new Set([...forwarding.values()].map(({ uuid }) => uuid));
  const isBroken = ({ kind, zone, uuid = "", transitSwitch }: ForwardingEntry): boolean => {
    const nb = after.loadedZones.get(zone)?.view.nb;
    if (kind === "static-route")
      return nb?.Logical_Router_Static_Route.get(uuid) !== undefined && !effective.has(uuid);
    if (kind === "policy") return nb?.Logical_Router_Policy.get(uuid) !== undefined;
    return kind === "nat" && transitSwitch === undefined && nb?.NAT.get(uuid) !== undefined;
  };
  const broken = summarizeImpact(
    {
      removed: new Map([...removed].filter(([, entry]) => isBroken(entry))),
      added: new Map(
        [...added].filter(([, entry]) => entry.kind === "nat" && entry.transitSwitch !== undefined),
      ),
    },
    forwarding,
  );
  return broken.map(({ kind, effect, zone, routers, transitSwitch, items }) => {
    const subject = `router ${routers.join(", ")}`;
    const example = `${items[0]}${items.length > 1 ? ", ..." : ""}`;
    if (kind !== "nat") {
      const [singular, plural] =
        kind === "policy" ? ["policy", "policies"] : ["static route", "static routes"];
      const count = formatCountedNoun(items.length, singular, plural);
      const text = `${subject} has ${count} (${example}) whose next hop on ${transitSwitch} would become unreachable`;
      return { zone, text, waiver: nexthopUnreachable.code, hints: [`delete or change the ${plural} first`] };
    }
    const rules = `${formatCountedNoun(items.length, "NAT rule")} (${example})`;
    return effect === "added"
      ? {
          zone,
          text: `${subject} would apply ${rules} to traffic between zones on ${transitSwitch}`,
          waiver: snatAddressUnroutable.code,
          hints: [
            "give the router's external port a gateway chassis, and set it as the gateway_port of the NAT rules",
          ],
        }
      : {
          zone,
          text: `${subject} would stop applying ${rules}`,
          waiver: natRuleIgnored.code,
          hints: ["set gateway_port on the NAT rules"],
        };
  });
}

/** Reports the transit ports that a change makes active on a drained gateway. */
export function findDrainedGatewayUses(
  before: DeploymentState,
  after: DeploymentState,
  { added }: ForwardingDiff,
): Problem[] {
  const bound = [...added.values()].flatMap(({ kind, name, location }) =>
    kind === "gateway" && location !== undefined ? { name, chassis: location } : [],
  );
  const pinned = [...after.ic.icNb.Transit_Router_Port].filter(
    ({ name, chassis }) => before.ic.icNbIndexes.transitRouterPortByName.get(name)?.chassis !== chassis,
  );
  const chassisByPort = new Map([...bound, ...pinned].map(({ name, chassis }) => [name, chassis]));
  return [...after.loadedZones.values()].flatMap(({ name: zone, view }) =>
    [...chassisByPort]
      .filter(([, chassis]) => hasGatewayDrainRecord(view, chassis))
      .map(([port, chassis]) => ({
        zone,
        text: `port ${port} would become active on drained gateway ${chassis}`,
        waiver: gatewayDrainIncomplete.code,
        hints: [`choose another gateway, or run ${suggestCommand("gateway", "undrain", chassis)}`],
      })),
  );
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
export function findMismatchErrors(edited: DeploymentState): Problem[] {
  return [...findInconsistentZones(edited)].map(([zone, text]) => ({
    zone,
    text,
    hints: [{ argv: suggestArgv("doctor") }],
  }));
}

/**
 * Reports zones whose controllers use a different IC-NB. `findMismatchErrors` does not detect this problem if
 * the two IC-NB databases have transit switches with the same names.
 */
export function findOtherIcNbErrors(deployment: DeploymentState, retiredZones: readonly string[]): Problem[] {
  // A change may repair an inconsistent zone, so `findMismatchErrors` checks such zones after the edits are
  // applied.
  const skipped = new Set([...findInconsistentZones(deployment).keys(), ...retiredZones]);
  const text =
    "the zone previously used a different IC-NB, so the configured IC-NB may belong to another deployment";
  const hint = {
    text: "check the IC-NB remotes; if IC-NB was recreated, run in the zone",
    argv: ["ovn-nbctl", "remove", "NB_Global", ".", "external_ids", IC_NB_UUID_KEY.name],
  };
  return [...deployment.loadedZones.values()].flatMap(({ name: zone, view }) =>
    !skipped.has(zone) && isIcDatabaseReplaced(view, "icNb") ? { zone, text, hints: [hint] } : [],
  );
}
