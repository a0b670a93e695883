/** Removes secrets from a support bundle. ovn-icctl-gather(8) documents the rules. */

import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import { extendSchema } from "#core/model/rbac/index";
import { redactMapValue } from "#core/model/secrets/map-values";
import { isUnknownColumn } from "#core/schema/forwarding-settings";
import { splitCommandError } from "#core/util/command-errors";
import { isSecretKey, REDACTED, redactUrls } from "#core/util/secrets";
import type { DumpResult } from "./database-dump.ts";
import { isDatabaseDump } from "./database-dump.ts";
import type { DeploymentDumps } from "./deployment-state.ts";
import type { SnapshotReports } from "./snapshot.ts";

/** The starts of connection errors that contain neither an argument nor output of the command. */
const SAFE_ERROR_START =
  /^(?:the command (?:exited with status|was killed by) \w+|cannot run|the peer does not speak OVSDB|server is not responding|no response|no reply)/;

interface Bundle {
  readonly dumps: DeploymentDumps;
  readonly reports: SnapshotReports;
}

/**
 * Returns a redacted copy of a bundle. The listeners and TLS settings are removed. A map value is replaced if its key
 * suggests a secret, and an undeclared column is replaced if its name or the name of its table does. The details of
 * a command's error and the secrets of a URL are replaced in every string.
 */
export function redactBundle({ dumps, reports }: Bundle): Bundle {
  const filtered = {
    ...dumps,
    icNb: removeSecretColumns(dumps.icNb),
    icSb: removeSecretColumns(dumps.icSb),
    zones: dumps.zones.map((zone) => ({
      ...zone,
      nb: removeSecretColumns(zone.nb),
      sb: removeSecretColumns(zone.sb),
    })),
  };
  return {
    // The cast is safe because only free-form strings change.
    dumps: redactValue(filtered) as DeploymentDumps,
    reports: new Map([...reports].map(([name, text]) => [name, redactText(text)])),
  };
}

/** Checks whether `redactBundle` has replaced a value in the dump. */
export function hasRedactedValues(dump: DumpResult): boolean {
  const isRedacted = (value: unknown): boolean =>
    typeof value === "string"
      ? value.includes(REDACTED)
      : isContainer(value) && Object.values(value).some(isRedacted);
  return isDatabaseDump(dump) && isRedacted(dump.tables);
}

/** Visits every value, because errors are copied to many places, even to rows. */
function redactValue(value: unknown): unknown {
  if (typeof value === "string") return redactText(value);
  if (!isContainer(value)) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, redactValue(member)]));
  const pairs = getMapPairs(value);
  return (pairs === null ? value : ["map", pairs.map(redactPair)]).map(redactValue);
}

function isContainer(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** Replaces the secrets of the URLs in a text, and the details of a command's error. */
export function redactText(text: string): string {
  return redactUrls(redactCommandError(text));
}

/** Keeps only the kind of a command's error. Both output streams of the command can quote its arguments. */
function redactCommandError(text: string): string {
  const { prefix, error } = splitCommandError(text);
  if (prefix === "") return text;
  const kind = SAFE_ERROR_START.exec(error)?.[0];
  if (kind === error) return text;
  return kind === undefined ? `${prefix}${REDACTED}` : `${prefix}${kind}: ${REDACTED}`;
}

function removeSecretColumns(dump: DumpResult): DumpResult {
  if (!isDatabaseDump(dump)) return dump;
  const declared: OvsSchema["tables"] = extendSchema(SCHEMAS[dump.database]).tables;
  const tables = Object.entries(dump.tables).flatMap(([table, rows]) => {
    if (SERVER_CONFIG_TABLES.has(table)) return [];
    const isSecretColumn = (column: string) =>
      column !== "_uuid" &&
      declared[table]?.columns[column] === undefined &&
      (isSecretKey(table) || isSecretKey(column));
    const redactColumn = (column: string, datum: JsonValue) => {
      if (!isSecretColumn(column)) return datum;
      return isUnknownColumn(dump.database, table, column) ? maskDatum(datum) : REDACTED;
    };
    return [[table, rows.map((row) => redactRow(row, redactColumn))] as const];
  });
  return { ...dump, tables: Object.fromEntries(tables) };
}

function redactRow(row: JsonValue, redactColumn: (column: string, datum: JsonValue) => JsonValue): JsonValue {
  if (!isJsonObject(row)) return row;
  return Object.fromEntries(
    Object.entries(row).map(([column, datum]) => [column, redactColumn(column, datum)]),
  );
}

/** Hides a value in wire format, but keeps its type and whether it is the default, because a trace reads both. */
function maskDatum(datum: JsonValue): JsonValue {
  if (typeof datum === "string") return datum && REDACTED;
  if (typeof datum === "number" || typeof datum === "bigint") return datum ? 1 : 0;
  if (!Array.isArray(datum) || datum[0] === "uuid") return datum;
  const [tag = null, elements] = datum;
  const maskPair = (pair: JsonValue) => (Array.isArray(pair) ? pair.map(maskDatum) : pair);
  return [tag, Array.isArray(elements) ? elements.slice(0, 1).map(tag === "map" ? maskPair : maskDatum) : []];
}

function redactPair(pair: JsonValue): JsonValue {
  const [key, value] = Array.isArray(pair) ? pair : [];
  return typeof key === "string" && typeof value === "string" ? [key, redactMapValue(key, value)] : pair;
}

/** Returns the pairs of a map in wire format (RFC 7047 §5.1), or null if the datum is not a map. */
function getMapPairs(datum: JsonValue | undefined): readonly JsonValue[] | null {
  return Array.isArray(datum) && datum[0] === "map" && Array.isArray(datum[1]) ? datum[1] : null;
}
