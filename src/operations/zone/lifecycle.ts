// The operations on a whole zone. They write to the zone's NB if the zone's controller is
// expected to act on the change. They write to IC-SB if the controller is gone. When a zone is renamed, its
// address reservations in IC-NB are updated.

import { isDrainReverted } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ADVERTISE_OPTION, CONTROLLER_MODE_KEY, DRAINED_OPTION, isTrue } from "#core/schema/keys/index";
import type { NBGlobal } from "#core/schema/nb";
import { is, requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { createUnknownNameError } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeRequest, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import {
  applyChange,
  CHANGE_OPTIONS,
  getZoneWaiver,
  listTransitScopes,
  listZoneScopes,
  SESSION,
} from "../pipeline/index.ts";
import { setZoneDrained } from "../pipeline/simulate/zone-drain.ts";
import { createControllerCheck, isZoneDown } from "./controller-check.ts";
import {
  describeDependents,
  describeLayer2Dependents,
  describeNexthopDependents,
  findZoneDependents,
  listBackendRenameCommands,
} from "./dependents.ts";
import { isControllerResponding, planRouteWithdrawal } from "./lost-zone.ts";
import {
  adoptZoneRow,
  deleteZoneRows,
  isZoneNameInUse,
  moveZoneReservations,
  renameZoneRow,
  setZoneName,
} from "./zone-edits.ts";
import { findZonePaths } from "./zone-paths.ts";

/** The default name of the router that kube-ovn creates in every zone. */
const KUBE_OVN_ROUTER = "ovn-cluster";
const KUBE_OVN_HINT =
  "set auto-route to false in kube-ovn's ovn-ic-config ConfigMap; this also stops route learning";

/**
 * Withdraws a zone's routes and waits until those routes have been removed from all other zones, like
 * `ovn-icctl az drain`. If the zone cannot be read and `options.allow` has `unreachable-zone=ZONE`, deletes its routes
 * from IC-SB instead. Its controller advertises them again when it returns.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the zone's NB is not configured or cannot be read, and the zone is not waived
 * @example const { verification } = await drainZone(session, "az2");
 */
export async function drainZone(
  session: ChangeSession,
  zone: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, { session: SESSION, zone: is.name, options: CHANGE_OPTIONS });
  const state = (await session.refresh()).zones.get(zone);
  if (state?.row !== undefined && !isLoaded(state)) {
    const waiver = getZoneWaiver(zone);
    if (options.allow?.includes(waiver)) return drainLostZone(session, zone, options);
    session.requireZone(["nb"], zone, {
      parts: ["if the site is lost, add ", { option: "allow", values: [waiver] }],
    });
  }
  const edit: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => setZoneDrained(txn) };
  const buildRequest = (): ChangeRequest => {
    const routers = [...session.openZone("nb", zone).table("Logical_Router")];
    const isKubeOvn = routers.some(({ name }) => name === KUBE_OVN_ROUTER);
    const hint = isKubeOvn ? KUBE_OVN_HINT : "stop the client that sets the option, and drain the zone again";
    const isReverted = (deployment: DeploymentState) => isDrainReverted(findNbGlobal(deployment, zone));
    const warnings = findUnmovedTraffic(session.deployment(), zone);
    if (isKubeOvn)
      warnings.push({
        zone,
        text: "kube-ovn rewrites ic-route-adv every second, which reverts a drain",
        hints: [hint],
      });
    else if (isReverted(session.deployment()))
      warnings.push({
        zone,
        text: "another client reverted an earlier drain by setting ic-route-adv=true",
      });
    return {
      edits: [edit],
      warnings,
      // Only the flows of the other zones change, so traffic can be moved away from a zone without ovn-northd.
      isOptional: (component) => component.zone === zone && component.kind === "northd",
      scopes: listTransitScopes(session.deployment(), zone),
      findPendingReason: (deployment) => describeRemainingRoutes(deployment, zone),
      findRevert: (deployment) =>
        isReverted(deployment)
          ? { zone, text: "not drained: ic-route-adv was set to true again", hints: [hint] }
          : null,
    };
  };
  return applyChange(session, buildRequest, options);
}

async function drainLostZone(
  session: ChangeSession,
  zone: string,
  options: ChangeOptions,
): Promise<ChangeResult> {
  // The probe waits for a silent controller, so it runs before the writer lock is acquired.
  const isResponding = await isControllerResponding(session, zone, options);
  const buildRequest = (): ChangeRequest => {
    const deployment = session.deployment();
    const { warnings = [], ...request } = planRouteWithdrawal(deployment, zone, isResponding);
    return {
      ...request,
      warnings: [...warnings, ...findUnmovedTraffic(deployment, zone)],
      scopes: listTransitScopes(deployment, zone),
      findPendingReason: (live) => describeRemainingRoutes(live, zone),
    };
  };
  return applyChange(session, buildRequest, options);
}

function findUnmovedTraffic(deployment: DeploymentState, zone: string): Problem[] {
  const reasons = [
    ...describeNexthopDependents(deployment, zone),
    ...describeLayer2Dependents(deployment, zone),
  ];
  return reasons.map((reason) => ({ zone: null, text: `a drain does not move all traffic: ${reason}` }));
}

/**
 * Restores the advertising setting that a zone had before it was drained, like `ovn-icctl az undrain`.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the zone's NB is not configured or cannot be read
 * @example await undrainZone(session, "az2");
 */
export async function undrainZone(
  session: ChangeSession,
  zone: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, { session: SESSION, zone: is.name, options: CHANGE_OPTIONS });
  const edit: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => setZoneDrained(txn, true) };
  const buildRequest = (): ChangeRequest => {
    const global = findNbGlobal(session.deployment(), zone);
    const willAdvertise = ADVERTISE_OPTION.get(global) || isTrue(DRAINED_OPTION.get(global));
    const text =
      "the zone will not advertise routes: undrain enables ic-route-adv only if a drain disabled it";
    const hint = { argv: ["ovn-nbctl", "set", "NB_Global", ".", `options:${ADVERTISE_OPTION.name}=true`] };
    return {
      edits: [edit],
      warnings: willAdvertise ? [] : [{ zone, text, hints: [hint] }],
      // A failed component in another zone must not block the undrain. That zone loses no traffic by not
      // learning the routes again, and the remaining zones need them.
      isOptional: (component) => component.zone !== zone || component.kind === "northd",
    };
  };
  return applyChange(session, buildRequest, options);
}

/** Returns undefined if the zone's NB was not read. */
function findNbGlobal(deployment: DeploymentState, zone: string): NBGlobal | undefined {
  const [global] = deployment.findConfiguredZone(zone)?.rows.nb.table("NB_Global") ?? [];
  return global;
}

function describeRemainingRoutes(deployment: DeploymentState, name: string): string | null {
  const { advertised, learned, hasStaleRoutes } = findZoneDependents(deployment, name);
  if (advertised > 0) return `${name} still advertises ${formatCountedNoun(advertised, "route")}`;
  const [zone] = learned.keys();
  if (zone !== undefined) return `${zone} still has learned routes`;
  // A stale route has a next hop that no registered port has. Count such routes only after the zone has been
  // removed. Until then, its ports are registered, so a stale route must come from another zone.
  return hasStaleRoutes && !deployment.ic.icSbIndexes.zoneByName.has(name)
    ? "a zone still has learned routes"
    : null;
}

function buildReservationMove(zone: string, next: string | null): DatabaseEdit<"icNb"> {
  return { database: "icNb", zone: null, fill: (txn) => moveZoneReservations(txn, zone, next) };
}

/** @internal Builds the change that `az decommission` applies, and that `az safe-to-remove` simulates. */
export function buildZoneRemoval(zone: string): ChangeRequest {
  return {
    edits: [
      { database: "icSb", zone: null, fill: (txn) => deleteZoneRows(txn, zone) },
      buildReservationMove(zone, null),
    ],
    retiredZones: [zone],
    requiresPeers: true,
    // A failed component must not block the removal. Its zone loses no traffic by keeping its copies of the
    // rows, and the remaining zones can delete their copies.
    isOptional: () => true,
  };
}

/** Reports the dependents of a zone. The pipeline reports the static routes and policies that would lose their next hop. */
function findInUseErrors(deployment: DeploymentState, zone: string): Problem[] {
  const dependents = findZoneDependents(deployment, zone);
  const isDown = isZoneDown(deployment, zone);
  const reasons = describeDependents(
    isDown ? { ...dependents, learned: new Map() } : dependents,
    findZonePaths(deployment, zone),
    zone,
  ).concat(isDown ? [] : describeLayer2Dependents(deployment, zone));
  if (reasons.length === 0) return [];
  const drain = `run ${suggestCommand("az", "drain", zone)} while the zone's controller is running`;
  const text = `still in use: ${reasons.join("; ")}`;
  return [{ zone, text, ...(dependents.advertised > 0 && !isDown && { hints: [drain] }) }];
}

/**
 * Deletes a zone's rows from IC-SB and releases the zone's addresses, like `ovn-icctl az decommission`.
 * Then waits until the zone's routes have been removed from all other zones. The plan has errors if the
 * zone is in use or its controller may be running. The routes of a zone whose databases are both down cause only a
 * warning.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @example const { plan } = await decommissionZone(session, "az2", { dryRun: true });
 */
export async function decommissionZone(
  session: ChangeSession,
  zone: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, { session: SESSION, zone: is.name, options: CHANGE_OPTIONS });
  const checkController = createControllerCheck(session, zone, options);
  const buildRequest = async (): Promise<ChangeRequest> => {
    const { errors, warnings } = await checkController();
    const deployment = session.deployment();
    const isUndrained = isZoneDown(deployment, zone) && findZoneDependents(deployment, zone).advertised > 0;
    const text = "the zone was not drained; if its gateways still forward traffic, that traffic will be lost";
    const undrained = isUndrained ? [{ zone, text }] : [];
    // An unknown name is not an error, because an interrupted run may have removed the zone already.
    const closest = findClosestMatch(zone, deployment.zones.keys());
    const hint = closest === undefined ? { argv: suggestArgv("status") } : `did you mean "${closest}"?`;
    const reminder: Problem = {
      zone,
      text: "the zone is still configured",
      hints: [
        {
          parts: [
            "after decommissioning, remove it from ",
            { option: "configuredZones" },
            ", and from any manifests",
          ],
        },
      ],
    };
    const reminders = session.getZoneEndpoints(zone)?.name === zone ? [reminder] : [];
    // The zone keeps its remote ports, so a watcher that reads only the zone's SB keeps probing them.
    const watchers: Problem = {
      zone,
      text: "a watcher on the zone's gateways can report its tunnels as down after the removal",
      hints: [
        `stop the service ovn-ic-gateway-ping (${suggestCommand("gateway", "ping", "--watch")}) on each gateway of the zone`,
      ],
    };
    return {
      ...buildZoneRemoval(zone),
      errors,
      findErrors: (planned) => findInUseErrors(planned, zone),
      warnings: deployment.zones.has(zone)
        ? [...warnings, ...undrained, watchers, ...reminders]
        : [{ zone: null, text: `unknown zone "${zone}"`, hints: [hint] }],
      // After the removal, IC-SB no longer shows which zones shared a transit switch with this one.
      scopes: listZoneScopes(deployment).flatMap((other) => listTransitScopes(deployment, other.zone)),
      findPendingReason: (live) =>
        live.ic.icSbIndexes.zoneByName.has(zone)
          ? `${zone} has registered again: its controller is still running`
          : describeRemainingRoutes(live, zone),
    };
  };
  return applyChange(session, buildRequest, options);
}

/**
 * Changes `NB_Global.name`, and waits until the zone's controller has renamed the zone in IC-SB, like
 * `ovn-icctl az rename`. With RBAC, or if the zone runs from cron, the function renames the zone in IC-SB itself.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the new name is empty or in use, or the zone's NB cannot be read
 * @example await renameZone(session, "az2", "london");
 */
export async function renameZone(
  session: ChangeSession,
  name: string,
  next: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, { session: SESSION, name: is.name, next: is.name, options: CHANGE_OPTIONS });
  if (next === "")
    throw new ProblemError("the new zone name must not be empty", { code: "invalid-argument" });
  const buildRequest = (): ChangeRequest => {
    const deployment = session.deployment();
    // An interrupted run may have renamed the zone already.
    const isRenamed =
      deployment.getConfigIndex(name) < 0 &&
      deployment.getConfigIndex(next) >= 0 &&
      ![name, next].every((zoneName) => deployment.ic.icSbIndexes.zoneByName.has(zoneName));
    const zone = isRenamed ? next : name;
    const registered = session.icSb.table("Availability_Zone");
    const edit: DatabaseEdit<"nb"> = {
      database: "nb",
      zone,
      fill: (txn) => setZoneName(txn, next, registered),
    };
    if (name === next) return { edits: [edit] };
    const warnings: Problem[] = listBackendRenameCommands(deployment, name, next).map(([other, argv]) => ({
      zone: other,
      text: `a load balancer still refers to ${name}`,
      hints: [{ argv }],
    }));
    const hasOldLabel = session.getZoneEndpoints(zone)?.name === name;
    if (hasOldLabel)
      warnings.push({
        zone: name,
        text: `write commands will refuse zone ${next} while it is configured under its old name`,
        hints: [session.describeRelabeling(name, next)],
      });
    if (!isRenamed)
      warnings.push({
        zone: name,
        text: "manifests that use the old name will no longer apply",
        hints: [`change ${name} to ${next} under "zones" in each manifest`],
      });
    else if (!hasOldLabel && !deployment.zones.has(name))
      warnings.push({
        zone: null,
        text: `unknown zone "${name}"; zone ${next} already exists`,
        hints: ["if the zone was not renamed earlier, give its current name first, then the new name"],
      });
    const runsFromCron = CONTROLLER_MODE_KEY.get(findNbGlobal(deployment, zone)) === "cron";
    if (runsFromCron && !isRenamed)
      warnings.push({
        zone: name,
        text: "the zone's cron job will fail if it selects the zone by its old name",
        hints: [`change ${name} to ${next} in the job's command`],
      });
    // A restricted controller cannot rename its zone in IC-SB, and OVN's controller does not update owners.
    // A run from cron cannot rename the zone either, because only a running controller has seen the old name.
    const renameRows: DatabaseEdit<"icSb"> = {
      database: "icSb",
      zone: null,
      fill: (txn) => renameZoneRow(txn, name, next),
    };
    const renamesRows =
      (deployment.ic.hasRbac || runsFromCron) &&
      [name, next].some((zoneName) => deployment.ic.icSbIndexes.zoneByName.has(zoneName));
    if (deployment.loadedZones.get(zone)?.view.restricted === true)
      warnings.push({
        zone: name,
        text: `the zone's controller suspends synchronization until its certificate has the name ${next}`,
        hints: [`restart the controller with a certificate whose common name (CN) is ${next}`],
      });
    return {
      edits: [edit, ...(renamesRows ? [renameRows] : []), buildReservationMove(name, next)],
      warnings,
      // A name does not affect traffic, and `az adopt` completes the rename without a controller.
      isOptional: () => true,
      scopes: [],
      findPendingReason: ({ ic: { icSbIndexes } }) =>
        icSbIndexes.zoneByName.has(next) && !icSbIndexes.zoneByName.has(name)
          ? null
          : `the zone is still registered as ${name}; if its controller is stopped, run ${suggestCommand("az", "adopt", name, next)}`,
    };
  };
  return applyChange(session, buildRequest, options);
}

/**
 * Moves a zone's IC-SB rows from the zone's former name to its current name, like `ovn-icctl az adopt`.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if the two names are the same, or if `former` is unknown and `options.force` is not set
 * @example await adoptZone(session, "az2", "london");
 */
export async function adoptZone(
  session: ChangeSession,
  former: string,
  name: string,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, { session: SESSION, former: is.name, name: is.name, options: CHANGE_OPTIONS });
  const edit: DatabaseEdit<"icSb"> = {
    database: "icSb",
    zone: null,
    fill: (txn) => adoptZoneRow(txn, former, name),
  };
  if (former === name)
    throw new ProblemError("the old and new names are the same", {
      code: "invalid-argument",
      hints: [{ argv: suggestArgv("status") }],
    });
  const checkController = createControllerCheck(session, former, options);
  const buildRequest = async (): Promise<ChangeRequest> => {
    const controller = await checkController();
    const deployment = session.deployment();
    // A completed adoption looks like a misspelled name, so repeating it requires `force`.
    if (!options.force && deployment.hasIc && !isZoneNameInUse(deployment, former))
      throw createUnknownNameError("zone", former, [...deployment.zones.keys()]);
    const conflicts = findAdoptionConflicts(deployment, former, name);
    return {
      edits: [edit, buildReservationMove(former, name)],
      errors: [...controller.errors, ...conflicts],
      warnings: controller.warnings,
      retiredZones: [former],
      requiresPeers: true,
      scopes: [{ zone: name }],
      isOptional: () => true,
    };
  };
  return applyChange(session, buildRequest, options);
}

/** Reports any evidence that `name` is not the new name of the zone `former`. */
function findAdoptionConflicts(deployment: DeploymentState, former: string, name: string): Problem[] {
  const { ic, zones } = deployment;
  const conflicts: Problem[] = [];
  const [global] = deployment.findConfiguredZone(former)?.rows.nb.table("NB_Global") ?? [];
  if (global?.name === former)
    conflicts.push({
      zone: former,
      text: "a configured zone still has this name in its NB",
      hints: [`to rename that zone, run ${suggestCommand("az", "rename", former, name)}`],
    });
  if (!zones.has(name))
    conflicts.push({
      zone: name,
      text: "unknown zone: it is neither configured nor registered",
      hints: ["use the name in the zone's NB_Global"],
    });
  // When a controller restarts under a new name, it registers the new name, but the zone's gateways and ports
  // remain under the former name. Therefore, if the new name already has gateways or ports, that name belongs
  // to a different zone.
  const uuid = zones.get(name)?.row?._uuid;
  const gateways = [...ic.icSb.Gateway].flatMap((row) => (row.availability_zone === uuid ? row.name : []));
  const ports = [...ic.icSb.Port_Binding].flatMap((row) =>
    row.availability_zone === uuid ? row.logical_port : [],
  );
  const owned = [...summarizeNames("gateway", gateways.sort()), ...summarizeNames("port", ports.sort())];
  if (owned.length > 0)
    conflicts.push({
      zone: name,
      text: `already registered with ${owned.join(" and ")}, which would be deleted`,
      hints: [`to remove ${former} instead, run ${suggestCommand("az", "decommission", former)}`],
    });
  return conflicts;
}
