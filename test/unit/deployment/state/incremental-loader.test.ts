import type { JsonValue } from "ovsdb-client-ts";
import { expect, it } from "vitest";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { loadDeploymentRows } from "#deployment/state/deployment-state";
import { IncrementalLoader } from "#deployment/state/incremental-loader";
import { parseSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { buildDeploymentDumps } from "./dump-fixtures.ts";

/** The JSON of these rows spans several parser batches. */
const ROUTES: readonly JsonValue[] = Array.from({ length: 8000 }, (_, n) => ({
  _uuid: ["uuid", `00000000-0000-4000-8000-${String(n).padStart(12, "0")}`],
  ip_prefix: `10.0.${n >> 8}.${n & 255}/32`,
  nexthop: "169.254.1.2",
  external_ids: ["map", [["nb-id", String(n)]]],
}));

function buildDumps(Route: readonly JsonValue[]): DeploymentDumps {
  const dumps = buildDeploymentDumps();
  if (!isDatabaseDump(dumps.icSb)) throw new Error("the fixture has no IC-SB");
  return { ...dumps, icSb: { ...dumps.icSb, tables: { ...dumps.icSb.tables, Route } } };
}

async function parseIncrementally(dumps: DeploymentDumps) {
  const loader = new IncrementalLoader();
  const snapshot = await parseSnapshot(await writeSnapshot(dumps, ""), loader.takeRows);
  return { loader, rest: snapshot.dumps };
}

const listRoutes = (dumps: DeploymentDumps, loader?: IncrementalLoader) => [
  ...loadDeploymentRows(dumps, loader).icSb.table("Route"),
];

it("loads a large table during parsing, with the same rows in the same order", async () => {
  const dumps = buildDumps(ROUTES);
  const { loader, rest } = await parseIncrementally(dumps);
  expect(listRoutes(rest).length).toBeLessThan(ROUTES.length / 2);
  expect(listRoutes(rest, loader)).toEqual(listRoutes(dumps));
});

it("reports an invalid row in the middle of a large table", async () => {
  const invalid = { _uuid: ["uuid", "00000000-0000-4000-8000-ffffffffffff"], ip_prefix: 7 };
  const { loader, rest } = await parseIncrementally(buildDumps(ROUTES.with(4000, invalid)));
  expect(() => listRoutes(rest, loader)).toThrow("column ip_prefix: 7 is not a value of type string");
});
