// Validates a snapshot, and restores the IC databases from it through the change pipeline.

import { randomUUID } from "node:crypto";
import type { AnyRow, OvsdbClient, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase, SchemaError } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import { wrapReadError } from "#core/connection/client-errors";
import type { IcDatabaseName } from "#core/model/index";
import { DATABASE_LABELS, findRecordedSwitchUuid, IC_DATABASES, SCHEMAS } from "#core/model/index";
import type { CompleteEdit, DatabaseEdit } from "#core/model/tables/database-edit";
import { is, requireArguments } from "#core/util/arguments";
import { DatabaseReadError } from "#core/util/connection-failures";
import { formatCountedNoun } from "#core/util/counted-noun";
import { requireKnownNames } from "#core/util/known-names";
import type { Problem } from "#core/util/problem";
import { selectAttached } from "#deployment/scope/select-domains";
import { describeUnreachable, isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DEPLOYMENT, DeploymentState } from "#deployment/state/deployment-state";
import { SnapshotError } from "#deployment/state/dump-codec";
import { hasRedactedValues } from "#deployment/state/redact";
import type { ChangeOptions, ChangeRequest, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import {
  applyChange,
  CHANGE_OPTIONS,
  listSuspendedZones,
  listZoneScopes,
  SESSION,
} from "../pipeline/index.ts";
import { IcDatabase } from "../rbac/database.ts";
import { verifyListener } from "../rbac/probe-listener.ts";
import type { RestoreSource } from "./restore.ts";
import { isZoneOwnedTable, restoreDatabase } from "./restore.ts";
import {
  checkSameDeployment,
  listOmittedData,
  listSnapshotZones,
  listUnrestorablePorts,
  listUnsupportedData,
} from "./restore-checks.ts";
import type { SavedDatabase } from "./saved-database.ts";
import { loadSavedDatabase, mergeSchemas } from "./saved-database.ts";
import { ACCESS_TABLES, listRbacSteps, NO_ACCESS_CHANGES, planAccess } from "./server-access.ts";

/** Selects the parts of a snapshot to restore. */
export interface RestoreSpec {
  /** The name of the snapshot in messages, such as its file name. Default: "the snapshot". */
  readonly name?: string | undefined;
  /**
   * Restores only these tables, such as `Transit_Switch`. `Availability_Zone` includes the zones' rows, and
   * `Connection` includes the TLS settings and the RBAC tables. Default: all.
   */
  readonly only?: readonly string[] | undefined;
  /** The zones that are not restored. Default: none. */
  readonly except?: readonly string[] | undefined;
}

const RESTORE_SPEC = is.object<RestoreSpec>({ name: is.string, only: is.strings, except: is.strings });

/** A snapshot that `prepareRestore` has validated and decoded. */
export interface PreparedRestore {
  readonly snapshot: DeploymentState;
  readonly spec: RestoreSpec;
  /** @internal All tables and columns of the IC databases. */
  readonly saved: Readonly<Record<IcDatabaseName, SavedDatabase>>;
}

const PREPARED_RESTORE = is.object<PreparedRestore>({
  snapshot: DEPLOYMENT,
  spec: is.required(RESTORE_SPEC),
  saved: is.required(is.data),
});

/**
 * Checks that a snapshot can be restored, without connecting to a database.
 *
 * @throws ProblemError if the snapshot is redacted or lacks an IC database, or if `spec` has an unknown name
 * @example const restore = prepareRestore((await readSnapshot(bytes)).dumps, { except: ["az3"] });
 */
export function prepareRestore(dumps: DeploymentDumps, spec: RestoreSpec = {}): PreparedRestore {
  requireArguments(arguments, { dumps: is.required(is.data), spec: RESTORE_SPEC });
  if (IC_DATABASES.some((database) => hasRedactedValues(dumps[database])))
    throw new SnapshotError(`${spec.name ?? "the snapshot"} is a support bundle with redacted values`, {
      hints: ["restore a file from `ovn-icctl snapshot save`"],
    });
  const saved = { icNb: requireSavedDatabase(dumps, "icNb"), icSb: requireSavedDatabase(dumps, "icSb") };
  const snapshot = new DeploymentState(dumps);
  const tables = IC_DATABASES.flatMap((database) => [...saved[database].schema.tables.keys()]);
  requireKnownNames("table", spec.only, new Set(tables.map(getSelectingTable)));
  requireKnownNames("zone", spec.except, snapshot.zones.keys());
  return { snapshot, spec, saved };
}

/** Returns the name with which `RestoreSpec.only` selects a table. */
function getSelectingTable(table: string): string {
  if (isZoneOwnedTable(table)) return "Availability_Zone";
  return ACCESS_TABLES.has(table) ? "Connection" : table;
}

/**
 * Restores all tables and columns of the IC databases from a snapshot, like `ovn-icctl snapshot restore`. Existing
 * listeners, TLS settings and roles, and the IC-SB rows of registered zones, are kept. The plan has an error if the
 * snapshot belongs to another deployment. The verification is `incomplete` if saved data cannot be restored, if
 * a listener that zones need does not work, or if a recreated IC-NB still lacks a switch or router that a zone uses.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @example const { status } = await restoreSnapshot(session, prepareRestore(dumps));
 */
export async function restoreSnapshot(
  session: ChangeSession,
  restore: PreparedRestore,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  requireArguments(arguments, {
    session: SESSION,
    restore: is.required(PREPARED_RESTORE),
    options: CHANGE_OPTIONS,
  });
  const clients: OvsdbClient<OvsSchema>[] = [];
  try {
    const targets = {
      icNb: await openTarget(session, "icNb", clients),
      icSb: await openTarget(session, "icSb", clients),
    };
    let tlsListeners: Record<IcDatabaseName, readonly string[]> = { icNb: [], icSb: [] };
    const buildRequest = async (): Promise<ChangeRequest> => {
      // A router that has lost its transit port may no longer look attached.
      await session.refresh(selectAttached(restore.snapshot));
      const icNb = await planDatabase(restore.saved.icNb, restore.spec, targets.icNb, session);
      const icSb = await planDatabase(restore.saved.icSb, restore.spec, targets.icSb, session);
      tlsListeners = { icNb: icNb.access.tlsListeners, icSb: icSb.access.tlsListeners };
      const live = session.deployment();
      const errors = checkSameDeployment(restore.snapshot, live);
      const manualSteps = [
        ...(errors.length === 0 ? listLostPorts(restore, live) : []),
        ...icNb.manualSteps,
        ...icSb.manualSteps,
        ...listRbacSteps({ icNb: icNb.access, icSb: icSb.access }),
      ];
      const isRestored = (zone = "") => restore.spec.except?.includes(zone) !== true;
      return {
        edits: [icNb.edit, icSb.edit],
        errors,
        warnings: [...icNb.warnings, ...icSb.warnings],
        manualSteps,
        scopes: listZoneScopes(live).filter(({ zone }) => isRestored(zone)),
        awaitedControllers: [...restore.snapshot.zones.keys()].filter(isRestored),
        confirmedZones: listSnapshotZones(restore.snapshot, live),
        requiresPeers: true,
        isOptional: () => true,
      };
    };
    const result = await applyChange(session, buildRequest, options);
    if (result.status === "planned") return result;
    const probes = IC_DATABASES.flatMap((database) =>
      tlsListeners[database].map((target) => verifyListener(new IcDatabase(database, session), target)),
    );
    const listenerProblems = (await Promise.all(probes)).flat();
    return addManualSteps(result, [...listenerProblems, ...listSuspendedZones(await session.refresh())]);
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
}

/** An IC database with all tables and columns of its server's schema. */
type RestoreTarget = Omit<CompleteEdit, "fill">;

/**
 * Replicates a database completely. The session's replicas have only the declared tables and columns.
 *
 * @param clients receives the new client, which the caller must close
 */
async function openTarget(
  session: ChangeSession,
  database: IcDatabaseName,
  clients: OvsdbClient<OvsSchema>[],
): Promise<RestoreTarget> {
  const { timeout, pool } = session;
  pool.closedSignal.throwIfAborted();
  const dump = session.live.replicas.find(database, null).dumpResult;
  if (!isDatabaseDump(dump))
    throw new DatabaseReadError(`cannot read ${describeUnreachable(dump)}`, dump.kind);
  const description = mergeSchemas(database, dump);
  const server = pool.getServers(database, { ...session.endpoints[database], remotes: dump.remote });
  const client = pool.createClient(server, description, { retry: true });
  clients.push(client);
  const replica = client.replica(
    Object.fromEntries(Object.keys(description.tables).map((name) => [name, {}])),
  );
  try {
    await pool.read(client.session, timeout, (limits) => replica.synced(limits));
  } catch (error) {
    pool.closedSignal.throwIfAborted();
    throw wrapReadError(error, SCHEMAS[database].name);
  }
  return { description, replica, server: parseConstantSchema(dump.schema) };
}

/**
 * Uses a dry run to check whether the server accepts client-chosen UUIDs (Open vSwitch 3.1 and later). The reply
 * follows all earlier updates, so the replica is then as current as the session's replica of the same server.
 */
async function supportsClientUuids({ replica }: RestoreTarget, timeout: number): Promise<boolean> {
  const trial = replica.transaction();
  trial.insert("Connection", {}, { uuid: randomUUID() });
  const result = await trial.commit({ dryRun: true, timeout });
  // Only a syntax error shows that the server rejects the UUID. The server parses the UUID before it checks
  // the row, so other errors do not matter.
  return result.status !== "error" || result.error.error !== "syntax error";
}

async function planDatabase(
  saved: SavedDatabase,
  { only, except = [] }: RestoreSpec,
  target: RestoreTarget,
  session: ChangeSession,
) {
  const { database } = saved;
  const { description, replica, server } = target;
  const keepUuids = await supportsClientUuids(target, session.timeout).catch((error: unknown) => {
    throw wrapReadError(error, SCHEMAS[database].name);
  });
  const isWanted = (table: string) => only === undefined || only.includes(getSelectingTable(table));
  const access = isWanted("Connection") ? planAccess(saved, replica, server) : NO_ACCESS_CHANGES;
  const readable = [...session.deployment().loadedZones.values()];
  const findSwitchUuid = (name: string) =>
    readable.flatMap(({ view }) => findRecordedSwitchUuid(view, name) ?? [])[0];
  const source: RestoreSource = {
    saved,
    isWanted,
    except,
    accessRows: access.rows,
    server,
    keepUuids,
    findSwitchUuid,
  };
  const fill = (transaction: Transaction<OvsSchema>) => restoreDatabase(transaction, description, source);
  const edit: DatabaseEdit = {
    database,
    zone: null,
    // Cast away the schema-specific types, because the restore accesses tables by name.
    fill: (transaction) =>
      void restoreDatabase(transaction as unknown as Transaction<OvsSchema>, SCHEMAS[database], {
        ...source,
        accessRows: NO_ACCESS_CHANGES.rows,
      }),
    complete: { description, server, replica, fill },
  };
  const { zones, skipped } = fill(new MemoryDatabase(description, server, replica).transaction());
  const warnings: Problem[] = [
    ...zones.map((zone) => describeRestoredZone(zone, saved)),
    ...[...skipped].map(([table, count]) => ({
      zone: null,
      text: `${DATABASE_LABELS[database]}: skipping ${formatCountedNoun(count, "row")} of ${table}, because a referenced row is not restored`,
    })),
    ...listOmittedData(saved, isWanted),
  ];
  const manualSteps = [...listUnsupportedData(saved, server, isWanted), ...access.manualSteps];
  return { edit, access, warnings, manualSteps };
}

function listLostPorts(
  { snapshot, spec: { only, except = [] } }: PreparedRestore,
  live: DeploymentState,
): Problem[] {
  if (only?.includes("Transit_Switch") === false) return [];
  return listUnrestorablePorts(snapshot, live).filter(({ zone }) => !except.includes(zone ?? ""));
}

/**
 * Makes the result `incomplete` if manual steps remain. They take precedence over a timeout, because a zone that
 * is locked out cannot apply the change.
 */
function addManualSteps(result: ChangeResult, laterSteps: readonly Problem[]): ChangeResult {
  const { plan, verification } = result;
  const steps = [...plan.manualSteps, ...laterSteps];
  if (steps.length === 0) return result;
  const findings = [...new Set([...steps, ...(verification?.findings ?? [])])];
  const verdict = verification?.result === "failed" ? "failed" : "incomplete";
  return { ...result, verification: { impact: [], ...verification, result: verdict, findings } };
}

/** Warns that a missing zone will be recreated. The zone may have been decommissioned on purpose. */
function describeRestoredZone(zone: AnyRow, { rows }: SavedDatabase): Problem {
  const name = String(zone["name"]);
  const routes = rows.table("Route").index(["availability_zone"]).count(zone._uuid);
  return {
    zone: name,
    text: `the zone is not in IC-SB and will be recreated with ${formatCountedNoun(routes, "route")}`,
    hints: [
      { parts: ["if the zone was decommissioned, skip it with ", { option: "except", values: [name] }] },
    ],
  };
}

/** @throws ProblemError if the snapshot lacks the database */
function requireSavedDatabase(dumps: DeploymentDumps, database: IcDatabaseName): SavedDatabase {
  const dump = dumps[database];
  if (!isDatabaseDump(dump))
    throw new SnapshotError(
      `the snapshot does not contain ${SCHEMAS[database].name}, which was unavailable when it was saved`,
    );
  try {
    return loadSavedDatabase(database, dump);
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new SnapshotError(`invalid snapshot: ${error.message}`, { cause: error });
  }
}
