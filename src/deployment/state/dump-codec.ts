/** JSON encoding of database dumps in snapshots. */

import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { parseJson } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import type { DatabaseLiveness } from "#core/connection/database-liveness";
import type {
  CertificateFile,
  CertificateInfo,
  ProbedServer,
  ProbeReport,
  ServerState,
} from "#core/connection/server-status";
import { DATABASE_NAMES } from "#core/model/index";
import type { CronJob } from "#core/model/liveness/cron-job";
import { CRON_JOB_STATES } from "#core/model/liveness/cron-job";
import type { ProblemErrorOptions } from "#core/util/problem";
import { ProblemError } from "#core/util/problem";
import type { DeploymentLiveness, ZoneLiveness } from "../liveness/liveness.ts";
import type { DatabaseDump, DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import { decodeReadFailureKind } from "./stored-failures.ts";

/**
 * Thrown when a snapshot file is invalid or cannot be read. The code is `invalid-snapshot`.
 * @example if (error instanceof SnapshotError) console.error(error.message);
 */
export class SnapshotError extends ProblemError {
  /** The name of the class. */
  override readonly name = "SnapshotError";

  /** @param message why the snapshot is invalid */
  constructor(message: string, options: Omit<ProblemErrorOptions, "code"> = {}) {
    super(message, { ...options, code: "invalid-snapshot" });
  }
}

/** Converts a database dump to a JSON object, which is one line of a snapshot. */
export function encodeDumpResult(dumpResult: DumpResult): JsonObject {
  if (!isDatabaseDump(dumpResult)) return { ...dumpResult };
  const { server, tables, ...rest } = dumpResult;
  return { ...rest, server: server === null ? null : { ...server }, tables: { ...tables } };
}

/** Decodes the result of `encodeDumpResult`. @throws SnapshotError if it is invalid. */
export function decodeDumpResult(json: JsonValue | undefined): DumpResult {
  const name = getJsonMember(json, "database");
  const database = DATABASE_NAMES.find((candidate) => candidate === name);
  if (database === undefined) throw new SnapshotError(`invalid snapshot: unknown database ${String(name)}`);
  const [remote, reason, timestamp] = [
    getJsonMember(json, "remote"),
    getJsonMember(json, "reason"),
    getJsonMember(json, "timestamp"),
  ];
  const probe = decodeProbeReport(getJsonMember(json, "probe"));
  const known = probe === undefined ? {} : { probe };
  if (typeof reason === "string") {
    const kind = decodeReadFailureKind(getJsonMember(json, "kind"), reason);
    return { database, kind, reason, remote: typeof remote === "string" ? remote : null, ...known };
  }
  const [schema, tables] = [getJsonMember(json, "schema"), getJsonMember(json, "tables")];
  if (
    typeof remote !== "string" ||
    typeof timestamp !== "string" ||
    !isJsonObject(schema) ||
    !isJsonObject(tables)
  )
    throw new SnapshotError(`invalid snapshot: the dump of ${database} is incomplete`);
  const rows = Object.entries(tables).map(([table, list]): [string, readonly JsonValue[]] => {
    if (!Array.isArray(list))
      throw new SnapshotError(`invalid snapshot: expected a list of rows for ${database} table ${table}`);
    return [table, list];
  });
  const server = decodeServerState(getJsonMember(json, "server"));
  const read = { database, remote, timestamp, schema, server, tables: Object.fromEntries(rows) };
  const hasZoneRole = getJsonMember(json, "hasZoneRole");
  const role = typeof hasZoneRole === "boolean" ? { hasZoneRole } : {};
  return { ...read, ...known, ...role } satisfies DatabaseDump;
}

/** Returns undefined if the report is missing or invalid. */
function decodeProbeReport(json: JsonValue | undefined): ProbeReport | undefined {
  const timestamp = getString(json, "timestamp");
  if (timestamp === null || Number.isNaN(Date.parse(timestamp))) return undefined;
  return {
    timestamp,
    servers: getArray(json, "servers").flatMap(decodeProbedServer),
    index: getNumber(json, "index"),
    files: getArray(json, "files").flatMap(decodeCertificateFile),
    unverified: getJsonMember(json, "unverified") === true,
  };
}

function decodeServerState(json: JsonValue | undefined): ServerState | null {
  if (!isJsonObject(json)) return null;
  return {
    model: getString(json, "model") ?? "",
    leader: json.leader === true,
    connected: json.connected === true,
    cid: getString(json, "cid"),
    sid: getString(json, "sid"),
    index: getNumber(json, "index"),
    schemaVersion: getString(json, "schemaVersion"),
    ...(Object.hasOwn(json, "globalRow") ? { globalRow: getString(json, "globalRow") } : {}),
  };
}

function decodeProbedServer(json: JsonValue): ProbedServer[] {
  const remote = getString(json, "remote");
  if (remote === null) return [];
  const state = decodeServerState(getJsonMember(json, "state"));
  return [{ remote, state, reason: getString(json, "reason"), certificates: decodeCertificates(json) }];
}

function decodeCertificateFile(json: JsonValue): CertificateFile[] {
  const [file, option] = [getString(json, "file"), getString(json, "option")];
  if (file === null || (option !== "certificate" && option !== "ca-cert")) return [];
  return [{ option, file, certificates: decodeCertificates(json) }];
}

function decodeCertificates(json: JsonValue): CertificateInfo[] {
  return getArray(json, "certificates").flatMap((certificate) => {
    const [subject, from, until] = [
      getString(certificate, "subject"),
      getString(certificate, "from"),
      getString(certificate, "until"),
    ];
    if (subject === null || from === null || until === null) return [];
    const [keyId, issuerKeyId] = [getString(certificate, "keyId"), getString(certificate, "issuerKeyId")];
    return {
      subject,
      from,
      until,
      ...(keyId !== null && { keyId }),
      ...(issuerKeyId !== null && { issuerKeyId }),
    };
  });
}

/** Converts the result of the liveness analysis to JSON. */
export function encodeLiveness(liveness: DeploymentLiveness): JsonValue {
  return parseJson(JSON.stringify(liveness));
}

/** Decodes the result of `encodeLiveness`. An invalid component is `unknown`. */
export function decodeLiveness(json: JsonValue | undefined): DeploymentLiveness | undefined {
  if (!isJsonObject(json)) return undefined;
  return {
    incremented: json.incremented === true,
    icNb: decodeDatabaseLiveness(json.icNb),
    icSb: decodeDatabaseLiveness(json.icSb),
    zones: getArray(json, "zones").map(decodeZoneLiveness),
  };
}

function decodeDatabaseLiveness(json: JsonValue | undefined): DatabaseLiveness {
  const hasQuorum = getJsonMember(json, "hasQuorum");
  return {
    liveness: decodeComponentLiveness(getJsonMember(json, "liveness")),
    hints: getStrings(json, "hints"),
    model: getString(json, "model"),
    hasQuorum: typeof hasQuorum === "boolean" ? hasQuorum : null,
    members: getArray(json, "members").map((member) => ({
      remote: getString(member, "remote") ?? "",
      state: getChoice(member, "state", ["leader", "follower", "up", "disconnected"]) ?? "unreachable",
    })),
    toleratedFailures: getNumber(json, "toleratedFailures"),
    clusters: getArray(json, "clusters").map((group) => ({
      clusterId: getString(group, "clusterId"),
      remotes: getStrings(group, "remotes"),
    })),
    writeTest: getChoice(json, "writeTest", ["passed", "failed"]) ?? "not-tested",
  };
}

function decodeZoneLiveness(json: JsonValue): ZoneLiveness {
  const activeController = getChoice(json, "activeController", ["ovn-ic-tools", "ovn", "cron"]);
  const cronJob = getJsonMember(json, "cronJob");
  const lateChassis = getStrings(json, "lateChassis");
  return {
    zone: getString(json, "zone"),
    configIndex: getNumber(json, "configIndex"),
    activeController,
    ...((cronJob !== undefined || activeController === "cron") && { cronJob: decodeCronJob(cronJob) }),
    controller: decodeComponentLiveness(getJsonMember(json, "controller")),
    northd: decodeComponentLiveness(getJsonMember(json, "northd")),
    gateways: getArray(json, "gateways").map((gateway) => ({
      name: getString(gateway, "name") ?? "",
      liveness: decodeComponentLiveness(getJsonMember(gateway, "liveness")),
    })),
    ...(lateChassis.length > 0 && { lateChassis }),
  };
}

function decodeCronJob(json: JsonValue | undefined): CronJob {
  return {
    state: getChoice(json, "state", CRON_JOB_STATES) ?? "unknown",
    intervalSeconds: getNumber(json, "intervalSeconds"),
    lastRun: getString(json, "lastRun"),
    ageSeconds: getNumber(json, "ageSeconds"),
    resolutionSeconds: getNumber(json, "resolutionSeconds") ?? 0,
  };
}

function decodeComponentLiveness(json: JsonValue | undefined): ComponentLiveness {
  const state = getString(json, "state");
  const text = getString(json, "text") ?? "has no valid entry in the snapshot";
  if (state === "working" || state === "not-tested") return { state, text };
  const cause = getChoice(json, "cause", ["stopped", "unresponsive", "impaired"]);
  if (state === "not-working" && cause !== null) return { state, cause, text };
  const unknown = { state: "unknown", text, hint: getString(json, "hint") ?? "save a new snapshot" } as const;
  if (cause === "unresponsive") return { ...unknown, cause };
  return getJsonMember(json, "isUntestable") === true ? { ...unknown, isUntestable: true } : unknown;
}

function getStrings(json: JsonValue | undefined, name: string): string[] {
  return getArray(json, name).filter((value) => typeof value === "string");
}

function getChoice<const T extends string>(
  json: JsonValue | undefined,
  name: string,
  choices: readonly T[],
): T | null {
  const value = getJsonMember(json, name);
  return choices.find((choice) => choice === value) ?? null;
}

/**
 * Returns the value of an object's own property. Returns undefined if the property is missing or `json` is
 * not an object.
 */
export function getJsonMember(json: JsonValue | undefined, name: string): JsonValue | undefined {
  return isJsonObject(json) && Object.hasOwn(json, name) ? json[name] : undefined;
}

function getString(json: JsonValue | undefined, name: string): string | null {
  const value = getJsonMember(json, name);
  return typeof value === "string" ? value : null;
}

function getNumber(json: JsonValue | undefined, name: string): number | null {
  const value = getJsonMember(json, name);
  return typeof value === "number" ? value : null;
}

function getArray(json: JsonValue | undefined, name: string): readonly JsonValue[] {
  const value = getJsonMember(json, name);
  return Array.isArray(value) ? value : [];
}
