// Validates a snapshot, and restores the IC databases from it through the change pipeline.

import { randomUUID } from "node:crypto";
import type { MemoryDatabase, OvsSchema } from "ovsdb-client-ts";
import { loadDump } from "#core/deployment/state/database-dump";
import type { FleetDumps } from "#core/deployment/state/fleet-state";
import { FleetState, iterateDumps } from "#core/deployment/state/fleet-state";
import { hasRedactedValues } from "#core/deployment/state/redact";
import type { DatabaseEdit } from "#core/model/database-edit";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { requireKnownNames } from "#core/util/known-names";
import { shellQuote } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { ChangeOptions, ChangeRequest, ChangeResult, ChangeSession } from "../pipeline/index.ts";
import { applyChange } from "../pipeline/index.ts";
import { simulateEdit } from "../pipeline/simulate-edit.ts";
import type { RestoreSource } from "./restore.ts";
import { isZoneOwnedTable, planSharedRestore, planZoneRestores } from "./restore.ts";
import { checkSameDeployment, listUnrestorablePorts } from "./restore-checks.ts";

const IC_DATABASES = ["icNb", "icSb"] as const satisfies readonly DatabaseName[];

/** The tables that `RestoreSpec.only` accepts. The other tables are restored together with their zone. */
export const RESTORABLE_TABLES: readonly string[] = IC_DATABASES.flatMap((name) =>
  Object.keys(SCHEMAS[name].tables),
).filter((name) => !SERVER_CONFIG_TABLES.has(name) && !isZoneOwnedTable(name));

/** Selects the parts of a snapshot to restore. */
export interface RestoreSpec {
  /** The name of the snapshot in messages, such as its file name. Default: "the snapshot". */
  readonly name?: string | undefined;
  /** Restores only these tables, such as `Transit_Switch`. Default: all. */
  readonly only?: readonly string[] | undefined;
  /** The zones that are not restored. Default: none. */
  readonly except?: readonly string[] | undefined;
}

/** A snapshot that `prepareRestore` has validated and decoded. */
export interface PreparedRestore {
  readonly snapshot: FleetState;
  readonly spec: RestoreSpec;
  /** @internal The rows of the IC databases, accessible by table and column name. */
  readonly rows: Readonly<Record<"icNb" | "icSb", MemoryDatabase<OvsSchema>>>;
}

/**
 * Checks that a snapshot can be restored, without connecting to a database.
 *
 * @throws ProblemError if the snapshot is redacted or lacks an IC database, or if `spec` has an unknown name
 * @example const restore = prepareRestore((await readSnapshot(bytes)).dumps, { except: ["az3"] });
 */
export function prepareRestore(dumps: FleetDumps, spec: RestoreSpec = {}): PreparedRestore {
  if (IC_DATABASES.some((database) => hasRedactedValues(dumps[database])))
    throw new ProblemError(`${spec.name ?? "the snapshot"} is a support bundle with redacted values`, {
      hints: ["restore a file from `ovn-icctl snapshot save`"],
    });
  const rows = { icNb: loadSnapshotRows(dumps, "icNb"), icSb: loadSnapshotRows(dumps, "icSb") };
  const snapshot = new FleetState(dumps);
  requireKnownNames("table", spec.only, RESTORABLE_TABLES);
  requireKnownNames("zone", spec.except, snapshot.zones.keys());
  return { snapshot, spec, rows };
}

/**
 * Restores the IC databases from a snapshot, like `ovn-icctl snapshot restore`. The IC-SB rows of
 * registered zones are left unchanged. The plan has an error if the snapshot belongs to another deployment.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @example const { status } = await restoreSnapshot(session, prepareRestore(dumps));
 */
export function restoreSnapshot(
  session: ChangeSession,
  restore: PreparedRestore,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  const { snapshot, rows } = restore;
  const { only, except = [] } = restore.spec;
  const isWanted = (table: string) => only === undefined || only.includes(table);
  const buildRequest = async (): Promise<ChangeRequest> => {
    const edits: DatabaseEdit[] = [];
    const warnings: Problem[] = [];
    for (const database of IC_DATABASES) {
      const source: RestoreSource = {
        database,
        rows: rows[database],
        server: session[database].serverSchema,
        isWanted,
        keepUuids: await supportsClientUuids(session, database),
      };
      edits.push(planSharedRestore(source));
      for (const [name, edit] of planZoneRestores(source)) {
        if (except.includes(name)) continue;
        if ((await simulateEdit(edit, session.openTarget(edit))).changes.length > 0)
          warnings.push(describeRestoredZone(name, source.rows));
        edits.push(edit);
      }
    }
    const live = session.fleet();
    const errors = checkSameDeployment(snapshot, live);
    const lostPorts =
      errors.length === 0 && isWanted("Transit_Switch") ? listUnrestorablePorts(snapshot, live) : [];
    const manualSteps = lostPorts.filter(({ zone }) => !except.includes(zone ?? ""));
    return { edits, errors, warnings, manualSteps };
  };
  return applyChange(session, buildRequest, options);
}

/** Warns that a deleted zone will be recreated. The zone may have been decommissioned on purpose. */
function describeRestoredZone(name: string, rows: MemoryDatabase<OvsSchema>): Problem {
  const zone = rows.table("Availability_Zone").index(["name"]).get(name);
  const routes = [...rows.table("Route")].filter(
    (route) => route["availability_zone"] === zone?._uuid,
  ).length;
  return {
    zone: name,
    text: `the zone was deleted and will be recreated with ${formatCountedNoun(routes, "route")}`,
    hints: [`use ${shellQuote(["--except", name])} to skip it`],
  };
}

/** @throws ProblemError if the snapshot lacks the database */
function loadSnapshotRows(dumps: FleetDumps, database: "icNb" | "icSb") {
  for (const [, capture] of iterateDumps(dumps))
    if (capture.database === database) return loadDump<OvsSchema>(SCHEMAS[database], capture);
  throw new ProblemError(
    `the snapshot does not contain ${SCHEMAS[database].name}, which was unavailable when it was saved`,
  );
}

/** Uses a dry run to check whether the server accepts client-chosen UUIDs (Open vSwitch 3.1 and later). */
async function supportsClientUuids(session: ChangeSession, database: "icNb" | "icSb"): Promise<boolean> {
  const [row, options] = [{ name: randomUUID() }, { uuid: randomUUID() }];
  if (database === "icNb") {
    const transaction = session.icNb.replica.transaction();
    transaction.insert("Transit_Switch", row, options);
    return (await transaction.commit({ dryRun: true })).status !== "error";
  }
  const transaction = session.icSb.replica.transaction();
  transaction.insert("Availability_Zone", row, options);
  return (await transaction.commit({ dryRun: true })).status !== "error";
}
