import { expect, test } from "vitest";
import { nb } from "#core/schema/nb";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import type { DeploymentRows } from "#deployment/state/deployment-state";
import { iterateDumps, loadDeploymentRows } from "#deployment/state/deployment-state";
import { IncrementalLoader } from "#deployment/state/incremental-loader";
import { startTestSandbox, writeDatabase } from "#test/harness/zones/zones";

const ROWS_PER_TABLE = 5000;

test("a large reply that is decoded as it arrives yields the same rows as a complete reply", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const remotes = sandbox.azs.get("az1")?.nb ?? "";
  await writeDatabase(nb, remotes, (transaction) => {
    for (let i = 0; i < ROWS_PER_TABLE; i++)
      for (const table of ["Logical_Switch", "Logical_Router"] as const)
        transaction.insert(table, { name: `${table}-${i}` });
  });
  const endpoints = {
    icNb: { remotes: sandbox.icNb, tls: {} },
    icSb: { remotes: sandbox.icSb, tls: {} },
    zones: [{ name: "az1", nb: { remotes, tls: {} }, sb: null }],
  };
  const options = { timeout: 30_000, liveness: "none" } as const;
  const loader = new IncrementalLoader();
  const partial = await dumpDeployment(endpoints, { ...options, loader });
  const left = [...iterateDumps(partial)].flatMap(([, { tables }]) => Object.values(tables).flat());
  expect(left.length).toBeLessThan(ROWS_PER_TABLE);

  const listRows = ({ zones }: DeploymentRows) =>
    zones.flatMap((zone) => [...zone.nb.table("Logical_Switch"), ...zone.nb.table("Logical_Router")]);
  const rows = listRows(loadDeploymentRows(partial, loader));
  expect(rows).toHaveLength(2 * ROWS_PER_TABLE);
  expect(Object.fromEntries(rows.map((row) => [row._uuid, row]))).toEqual(
    Object.fromEntries(
      listRows(loadDeploymentRows(await dumpDeployment(endpoints, options))).map((row) => [row._uuid, row]),
    ),
  );
});
