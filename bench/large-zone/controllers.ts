/** The cost of starting a controller in a zone that has already converged. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { ovsdbClient } from "#client/src/testing/programs";
import { SCHEMA_FILES, toDatabaseName } from "#test/harness/databases/names";
import { insert } from "#test/harness/databases/transact";
import type { ControllerVariant } from "../sync/controller-process.ts";
import { ControllerProcess } from "../sync/controller-process.ts";
import type { Cost, CostSeries } from "./cost.ts";
import { measureCost, measureSeries } from "./cost.ts";
import type { LargeZone } from "./deployment.ts";
import { SETUP_TIMEOUT_MS, waitUntilIdle } from "./deployment.ts";

/**
 * Measures the controllers of this package in turn, and then OVN's, which may rewrite their rows. Stops az1's
 * controller and ovn-northd permanently; ovn-northd would recompute the whole zone during each run.
 */
export async function measureControllers(
  zone: LargeZone,
  variants: readonly ControllerVariant[],
  upstream: ControllerVariant,
  runs: number,
): Promise<CostSeries[]> {
  await Promise.all(["az1/ovn-ic", "az1/northd"].map((name) => zone.getProcess(name).stop()));
  for (const database of ["ic.nb", "ic.sb"] as const) {
    const schema = join(upstream.schemas, `${SCHEMA_FILES[toDatabaseName(database)]}.ovsschema`);
    await ovsdbClient("convert", zone.databases.remote(database), schema);
  }
  await waitUntilIdle([...zone.sandbox.processes.values()].filter(({ up }) => up));
  const measure = (variant: ControllerVariant) => measureStart(zone, variant);
  return [
    ...(await measureSeries(variants, runs, measure)),
    ...(await measureSeries([upstream], runs, measure)),
  ];
}

/** Times a controller until it has copied a new transit switch to NB. The other values end when it is idle. */
async function measureStart(zone: LargeZone, variant: ControllerVariant): Promise<Cost> {
  const { databases } = zone;
  const name = `ts-${randomUUID()}`;
  await databases.transact("ic.nb", [insert("Transit_Switch", "added", { name })]);
  const waitForCopy = {
    op: "wait",
    table: "Logical_Switch",
    where: [["name", "==", name]],
    columns: ["name"],
    until: "==",
    rows: [{ name }],
    timeout: SETUP_TIMEOUT_MS,
  };
  return measureCost(zone, async () => {
    const startedAt = performance.now();
    const controller = new ControllerProcess(variant, {
      nb: { remote: databases.remote("az1.nb") },
      sb: { remote: databases.remote("az1.sb") },
      icNb: { remote: databases.remote("ic.nb") },
      icSb: { remote: databases.remote("ic.sb") },
    });
    try {
      await Promise.race([databases.transact("az1.nb", [waitForCopy]), controller.ended]);
      const seconds = (performance.now() - startedAt) / 1000;
      await controller.waitUntilIdle();
      return { seconds, cpuSeconds: controller.cpu / 1000, memory: controller.memory.peak };
    } finally {
      await controller.stop("SIGKILL");
    }
  });
}
