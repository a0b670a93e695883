/** Removes secrets from database dumps, for support bundles. ovn-icctl-gather(8) documents the rules. */
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import type { ProbeReport } from "#core/connection/server-status";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { extendSchema } from "#core/model/rbac/index";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import type { DeploymentDumps } from "./deployment-state.ts";

/** The text that replaces a secret. */
const REDACTED = "<redacted>";

/** A value is a secret if its key contains any of these substrings. */
const SECRET_SUBSTRINGS = /passw|passphrase|secret|token|credential|psk|(?:api|access|auth|priv|private)key/;

/**
 * These words indicate a secret only when they appear as whole words. OVN's tunnel keys are identifiers, not
 * secrets.
 */
const SECRET_WORDS = /\b(?:pass|pwd|auth|authorization|community|(?<!\b(?:tnl|tunnel) )keys?)\b/;

function isSecretKey(key: string): boolean {
  const words = key.replace(/([a-z])([A-Z])/g, "$1 $2").replace(/[^a-z]+/gi, " ");
  return SECRET_SUBSTRINGS.test(key.toLowerCase()) || SECRET_WORDS.test(words.toLowerCase());
}

/**
 * Returns a redacted copy of the dumps. The listeners and TLS settings are removed. A map value is replaced if its
 * key suggests a secret, and an undeclared column is replaced if its name or the name of its table does.
 */
export function redactDumps(dumps: DeploymentDumps): DeploymentDumps {
  const { icNb, icSb, zones } = dumps;
  return {
    ...dumps,
    icNb: redactDump(icNb),
    icSb: redactDump(icSb),
    zones: zones.map((zone) => ({ ...zone, nb: redactDump(zone.nb), sb: redactDump(zone.sb) })),
  };
}

/** Checks whether `redactDumps` has replaced a value in the dump. */
export function hasRedactedValues(dump: DumpResult): boolean {
  const rows = isDatabaseDump(dump) ? Object.values(dump.tables).flat() : [];
  return rows
    .flatMap((row) => (isJsonObject(row) ? Object.values(row) : []))
    .some(
      (datum) =>
        datum === REDACTED || getMapPairs(datum)?.some((pair) => Array.isArray(pair) && pair[1] === REDACTED),
    );
}

/** Removes a failed command's standard error from a connection error, because it may quote the arguments. */
function redactCommandOutput(reason: string): string {
  return reason.replace(/(the command (?:exited with status|was killed by) \w+): .*/s, `$1: ${REDACTED}`);
}

function redactProbe(probe: ProbeReport): ProbeReport {
  const servers = probe.servers.map((server) => ({
    ...server,
    reason: server.reason && redactCommandOutput(server.reason),
  }));
  return { ...probe, servers };
}

function redactDump(original: DumpResult): DumpResult {
  const dump = original.probe === undefined ? original : { ...original, probe: redactProbe(original.probe) };
  if (!isDatabaseDump(dump)) return { ...dump, reason: redactCommandOutput(dump.reason) };
  const declared: OvsSchema["tables"] = extendSchema(SCHEMAS[dump.database]).tables;
  const tables = Object.entries(dump.tables).flatMap(([table, rows]) => {
    if (SERVER_CONFIG_TABLES.has(table)) return [];
    const isSecretColumn = (column: string) =>
      column !== "_uuid" &&
      declared[table]?.columns[column] === undefined &&
      (isSecretKey(table) || isSecretKey(column));
    return [[table, rows.map((row) => redactRow(row, isSecretColumn))] as const];
  });
  return { ...dump, tables: Object.fromEntries(tables) };
}

function redactRow(row: JsonValue, isSecretColumn: (column: string) => boolean): JsonValue {
  if (!isJsonObject(row)) return row;
  const columns = Object.entries(row).map(([column, datum]) => {
    if (isSecretColumn(column)) return [column, REDACTED];
    const pairs = getMapPairs(datum);
    return [column, pairs === null ? datum : ["map", pairs.map(redactPair)]];
  });
  return Object.fromEntries(columns);
}

function redactPair(pair: JsonValue): JsonValue {
  const [key, value] = Array.isArray(pair) ? pair : [];
  return typeof key === "string" && typeof value === "string" && isSecretKey(key) ? [key, REDACTED] : pair;
}

/** Returns the pairs of a map in wire format (RFC 7047 §5.1), or null if the datum is not a map. */
function getMapPairs(datum: JsonValue | undefined): readonly JsonValue[] | null {
  return Array.isArray(datum) && datum[0] === "map" && Array.isArray(datum[1]) ? datum[1] : null;
}
