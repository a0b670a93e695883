/**
 * Fuzzes database rows. Every query must handle any valid row. Rows that violate the schema must either be
 * rejected or cause no harm.
 *
 * `OVSDB_TEST_SEED` selects the generated deployments, and `OVSDB_TEST_WORLDS` sets the number of deployments.
 */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { ProtocolError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { compareDeployments } from "#analysis/events/index";
import { explainRoute, listRoutes } from "#analysis/explain/index";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { findTraceEndpoints, tracePacket } from "#analysis/trace/index";
import { DATABASE_NAMES } from "#core/model/index";
import type { DatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState as Insight } from "#deployment/state/deployment-state";
import { toDatabaseDump } from "#test/harness/deployment/dumps";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { SEED } from "#test/harness/random";
import { generateInitialRows } from "#test/unit/core/sync/reconcilers/random/initial-state";
import { RandomSource } from "#test/unit/core/sync/reconcilers/random/random-source";

const SEED_COUNT = Number(process.env.OVSDB_TEST_WORLDS ?? 5);
/** Number of values to mutate in each deployment. */
const CHANGES = 25;

const TEXTS = [
  "",
  " ",
  "__proto__",
  "constructor",
  "\u001b[31m\u0000\n",
  "\ud800",
  "10.0.0.0/33",
  "0.0.0.0/0",
  "::/0",
  "::ffff:10.0.0.1/120",
  "fe80::1%eth0/64",
  "02:00:00:00:00:01 10.0.0.1/24 10.0.0.1/24",
  "999999999999999999999",
  "-1",
  "true,false,",
  "x".repeat(5000),
];
const NUMBERS: readonly JsonValue[] = [0, -1, 65_536, 16_777_216, 9_223_372_036_854_775_807n];
const DANGLING_UUID = ["uuid", "00000000-0000-4000-8000-00000000dead"];
/** Values that are invalid for most or all columns. */
const MALFORMED_VALUES: readonly JsonValue[] = [
  null,
  {},
  [],
  ["set"],
  ["map", [["a"]]],
  ["uuid", "x"],
  true,
  1.5,
];

/** Returns a different value of the same type, in OVSDB wire format. */
function mutateValue(chance: RandomSource, value: JsonValue | undefined): JsonValue {
  if (typeof value === "string") return chance.pickOne(TEXTS);
  if (typeof value === "number" || typeof value === "bigint") return chance.pickOne(NUMBERS);
  if (typeof value === "boolean") return !value;
  if (!Array.isArray(value)) return value ?? null;
  const [kind, members] = value;
  if (kind === "uuid") return DANGLING_UUID;
  if (!Array.isArray(members)) return value;
  if (kind === "set") return ["set", members.length === 0 ? [] : members.slice(1)];
  const pairs = members.flatMap((pair) => (Array.isArray(pair) ? [pair] : []));
  return ["map", [...pairs.map(([key]) => [key ?? "", chance.pickOne(TEXTS)]), ["__proto__", "x"]]];
}

function mutateDump(chance: RandomSource, dump: DatabaseDump, malformed: boolean): DatabaseDump {
  const [table, rows] = chance.pickOne(Object.entries(dump.tables));
  const at = rows.length === 0 ? -1 : chance.below(rows.length);
  const row = rows[at];
  if (!isJsonObject(row)) return dump;
  const column = chance.pickOne(Object.keys(row).filter((name) => name !== "_uuid"));
  const value = malformed ? chance.pickOne(MALFORMED_VALUES) : mutateValue(chance, row[column]);
  const now: JsonObject = { ...row, [column]: value };
  return { ...dump, tables: { ...dump.tables, [table]: rows.with(at, now) } };
}

function randomDumps(chance: RandomSource, malformed: boolean): DeploymentDumps {
  const { nb, sb, icNb, icSb } = new MemoryZone(generateInitialRows(chance)).databases;
  const captures = {
    nb: toDatabaseDump(nb),
    sb: toDatabaseDump(sb),
    icNb: toDatabaseDump(icNb),
    icSb: toDatabaseDump(icSb),
  };
  for (let i = 0; i < CHANGES; i++) {
    const database = chance.pickOne(DATABASE_NAMES);
    captures[database] = mutateDump(chance, captures[database], malformed && i === 0);
  }
  const { nb: ownNb, sb: ownSb, ...ic } = captures;
  return { ...ic, zones: [{ name: "az1", nb: ownNb, sb: ownSb }] };
}

/** Runs every query on a deployment. */
function runAllDiagnostics(world: Insight): void {
  expect(computeStatus(world).zones.length).toBeGreaterThan(0);
  for (const text of ["10.2.0.0/24", "10.2.0.9", "::/0", "nonsense"])
    expect(explainRoute(world, { text, from: null, to: null }).query).toBe(text);
  expect(listRoutes(world)).toBeInstanceOf(Array);
  expect(runChecks(world, DOCTOR_CHECKS).checks.length).toBe(DOCTOR_CHECKS.length);
  expect(compareDeployments(world, world).differences).toEqual([]);
  expect(buildTopology(world, runChecks(world, DOCTOR_CHECKS)).zones.length).toBe(
    computeStatus(world).zones.length,
  );
  const ends = [...listRouters(world), "10.2.0.9", "nonsense"].flatMap((text) =>
    findTraceEndpoints(world, text),
  );
  for (const from of ends)
    for (const to of ends) {
      const found = tracePacket(world, from, to, null);
      if (found !== null) expect(found.forward.paths.length + found.return.paths.length).toBeGreaterThan(0);
    }
}

function* listRouters({ loadedZones }: Insight): Generator<string> {
  for (const { view } of loadedZones.values()) for (const { name } of view.nb.Logical_Router) yield name;
}

const seeds = Array.from({ length: SEED_COUNT }, (_, i) => SEED * 1000 + i);

test.each(seeds)("handles arbitrary strings, numbers and references (seed %i)", (seed) => {
  runAllDiagnostics(new Insight(randomDumps(new RandomSource(seed), false)));
});

test.each(seeds)("rejects or tolerates values that violate the schema (seed %i)", (seed) => {
  const dumps = randomDumps(new RandomSource(seed), true);
  let world: Insight;
  try {
    world = new Insight(dumps);
  } catch (error) {
    expect(error).toBeInstanceOf(ProtocolError);
    return;
  }
  runAllDiagnostics(world);
});
