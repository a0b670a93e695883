/** Determines from the edits of a change on which routing domains it is planned and verified. */

import { isDeepStrictEqual } from "node:util";
import type { AnyRow, Change } from "ovsdb-client-ts";
import { countUsedKeys, getMaxDatapathKeys } from "#analysis/doctor/facts/keys/tunnel-keys";
import { findInconsistentZones } from "#analysis/doctor/index";
import { listChangedColumns } from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { getDatapathKeyUsage } from "#core/sync/plan/index";
import { HIGH_KEY_USAGE } from "#core/sync/reconcilers/index";
import { hasRecordedFailure } from "#deployment/gateways/tunnel-observations";
import { EVERYTHING } from "#deployment/reader/index";
import { RowCollector } from "#deployment/scope/row-collector";
import { DATAPATH_TABLES, isDomainTable, PARENT_COLUMNS } from "#deployment/scope/scoped-database";
import { hasSharedLimit } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { uniteSelectors } from "#deployment/state/deployment-scope";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { findRows, getTable } from "#deployment/state/deployment-state";
import type { ChangeSession } from "../session/session.ts";
import { SimulatedDeployment } from "../simulate/simulated-deployment.ts";
import type { ChangeRequest } from "./change.ts";

/** The tables of NB for which `DomainSelector.rows` finds every domain that uses a row. */
const OWNED_TABLES = new Set(Object.entries(PARENT_COLUMNS).flatMap(([table, [parent]]) => [table, parent]));
const TRANSIT_TABLES = ["Transit_Switch", "Transit_Router"] as const;
/** The columns that can select the gateway of a port. */
const GATEWAY_COLUMNS = [
  "chassis",
  "chassis_name",
  "gateway_chassis",
  "ha_chassis",
  "ha_chassis_group",
  "options",
  "priority",
];

interface EditedRow extends Pick<DatabaseEdit, "database" | "zone"> {
  readonly change: Change;
}

/**
 * Determines the routing domains that a change affects, and makes the session read them. The result is:
 * - a selector, if the change can be planned on those domains alone
 * - null, if the change must be planned on all rows of the session
 * - `outdated`, if the request was built from too few rows. The session has now read more, and the caller
 *   must build the request again.
 *
 * @throws PreconditionError if an edit cannot be applied
 */
export async function readChangeScope(
  session: ChangeSession,
  request: ChangeRequest,
): Promise<DomainSelector | null | "outdated"> {
  const { live } = session;
  if (!live.isScoped) return null;
  const before = live.replicas.snapshot();
  const simulation = new SimulatedDeployment(before);
  const edited: EditedRow[] = [];
  for (const edit of request.edits)
    for (const change of (await simulation.apply(edit)).changes)
      edited.push({ database: edit.database, zone: edit.zone, change });
  if (edited.length === 0) return null;

  // An adoption can edit the rows of every domain without affecting any of them.
  const effective = edited.filter(
    ({ change: { table, old, new: row } }) => !old || !row || listChangedColumns(table, old, row).length > 0,
  );
  const isShared = affectsAllDomains(session.deployment(), request, effective);
  if (isShared && session.deployment().scope !== null) {
    await session.refresh({ isInterconnection: true });
    return "outdated";
  }
  const seeds = selectEditedRows(effective);
  const scope = isShared ? null : selectLinkedDomains([before, simulation.getState()], seeds);
  await session.refresh(scope ?? seeds);
  // If `isOwned` cannot assign an edited row to routing domains, the session must already have the row. A row
  // that `before` lacks is exempt, because an edit or its prerequisite creates that row.
  if (edited.every((row) => !hasRow(before, row) || hasRow(session.deployment(), row) || isOwned(row)))
    return scope;
  live.setNeed(EVERYTHING);
  await session.refresh();
  return "outdated";
}

function hasRow(deployment: DeploymentState, { database, zone, change }: EditedRow): boolean {
  const rows = findRows(deployment.rows, { database, zone: deployment.getConfigIndex(zone ?? "") });
  return (
    isDomainTable(database, change.table) &&
    rows !== undefined &&
    getTable(rows, change.table).get(change.uuid) !== undefined
  );
}

function isOwned({ database, change: { table } }: EditedRow): boolean {
  return database === "nb" ? OWNED_TABLES.has(table) : database === "icNb" && isDomainTable(database, table);
}

/**
 * Checks whether a change must be planned on all routing domains. That is necessary if it depends on
 * something that the domains share: the options, gateways and limits of a zone, or the tunnel keys.
 */
function affectsAllDomains(
  deployment: DeploymentState,
  request: ChangeRequest,
  edited: readonly EditedRow[],
): boolean {
  if (request.gatewayDrain || request.requiresPeers || request.retiredZones?.length) return true;
  if (!edited.every(isOwned) || hasSharedLimit(deployment) || mayBeMismatched(deployment)) return true;
  if (mayMoveOntoFault(deployment, edited)) return true;
  const tables: readonly string[] = [...TRANSIT_TABLES, ...DATAPATH_TABLES];
  const added = edited.filter(({ change }) => change.old === null && tables.includes(change.table)).length;
  const usages = Array.from(deployment.loadedZones.values(), ({ view }) => {
    const size = getMaxDatapathKeys(view) ?? Number.POSITIVE_INFINITY;
    return { size, used: countUsedKeys(view, size) };
  });
  const isNearLimit = [getDatapathKeyUsage(deployment.ic), ...usages].some(
    ({ size, used }) => used + added >= size * HIGH_KEY_USAGE,
  );
  return added > 0 && (isNearLimit || deployment.scope !== null);
}

/** Checks whether the edits can move a port while a gateway has recorded a failure. */
function mayMoveOntoFault(deployment: DeploymentState, edited: readonly EditedRow[]): boolean {
  const mayMove = ({ change: { old, new: row } }: EditedRow) =>
    old !== null &&
    row !== null &&
    GATEWAY_COLUMNS.some((column) => !isDeepStrictEqual(old[column], row[column]));
  return edited.some(mayMove) && hasRecordedFailure(deployment);
}

/**
 * Checks for signs that the databases belong to different zones or deployments. All routing domains must then
 * be read, because the evidence for a mismatch can be in any of them.
 */
function mayBeMismatched(deployment: DeploymentState): boolean {
  if (findInconsistentZones(deployment).size > 0) return true;
  const { ic, loadedZones, scope } = deployment;
  const declared = new Set(Array.from(ic.icNb.Transit_Switch, ({ name }) => name));
  const hasSameSwitches = ({ view }: LoadedZone) =>
    isDeepStrictEqual(new Set(view.nbIndexes.switchByTransitSwitch.keys()), declared);
  return scope !== null && ![...loadedZones.values()].every(hasSameSwitches);
}

function selectEditedRows(edited: readonly EditedRow[]): DomainSelector {
  const listNames = (...tables: string[]) =>
    edited
      .flatMap(({ change }): (AnyRow | null)[] =>
        tables.includes(change.table) ? [change.old, change.new] : [],
      )
      .flatMap((row) => (row === null ? [] : String(row.name)));
  return {
    switches: listNames(...TRANSIT_TABLES),
    names: listNames(
      "Transit_Switch_Port",
      "Transit_Router_Port",
      "Logical_Switch_Port",
      "Logical_Router_Port",
      "HA_Chassis_Group",
    ),
    rows: edited.flatMap(({ database, zone, change: { table, uuid } }) =>
      database === "nb" && zone !== null ? { zone, table, uuid } : [],
    ),
  };
}

/**
 * Extends `seeds`, which selects the edited rows, to everything that is connected to those rows. `states` has
 * the states before and after the edits, so that the result covers both. A transit switch is also added if it
 * stores an assertion about a selected router.
 */
function selectLinkedDomains(states: readonly DeploymentState[], seeds: DomainSelector): DomainSelector {
  const selectors = states.map((state): DomainSelector => {
    const found = RowCollector.search(state, seeds);
    const isFound = (end: string) =>
      found.findRouters(end).some(([{ nb }, router]) => nb.isSelected("Logical_Router", router));
    const asserting = [...state.ic.icNb.Transit_Switch].filter(({ external_ids }) =>
      listStoredAssertions(external_ids).some(({ assertions }) =>
        assertions.some(({ from, to }) => isFound(from) || isFound(to)),
      ),
    );
    const transits = TRANSIT_TABLES.flatMap((table) => found.icNb.listSelectedIn(table));
    return {
      switches: [...transits, ...asserting].map(({ name }) => name),
      rows: found.zones.flatMap(({ name: zone, nb }) =>
        DATAPATH_TABLES.flatMap((table) =>
          nb.listSelectedIn(table).map(({ _uuid: uuid }) => ({ zone, table, uuid })),
        ),
      ),
    };
  });
  return selectors.reduce(uniteSelectors, seeds);
}
