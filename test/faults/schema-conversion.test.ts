/** Tests online schema conversion while the controllers are running. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, it } from "vitest";
import { runProgram } from "#client/src/testing/programs";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import type { FaultDatabaseId } from "../harness/faults/fault-deployment.ts";
import { FaultTestbed } from "../harness/faults/fault-testbed.ts";
import { scaleRounds } from "../harness/faults/rounds.ts";
import { writeNewestSchemas } from "../harness/schemas/newest.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";

const SCHEMA_DIRECTORY = join(import.meta.dirname, "../harness/schemas");
const RELEASES = readdirSync(SCHEMA_DIRECTORY).filter((file) => file.endsWith(".json"));

let testbed: FaultTestbed;
let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "ovn-ic-schemas-"));
  for (const release of RELEASES) {
    const { icNb, icSb }: { icNb: object; icSb: object } = JSON.parse(
      readFileSync(join(SCHEMA_DIRECTORY, release), "utf8"),
    );
    writeFileSync(join(directory, `ic.nb-${release}`), JSON.stringify(icNb));
    writeFileSync(join(directory, `ic.sb-${release}`), JSON.stringify(icSb));
  }
  testbed = await FaultTestbed.open();
});
afterAll(async () => {
  await testbed?.close();
  rmSync(directory, { recursive: true });
});

it("converges after the IC databases are converted to other releases and back", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  await testbed.injectFault("database converted", scaleRounds(6, 60), async (round) => {
    const database = round % 2 === 0 ? "ic.sb" : "ic.nb";
    // Convert to the newest schema often, so that the conversions both add and remove schema features.
    const release = round % 4 < 2 ? "26.09.0.json" : testbed.pick(RELEASES);
    await convertDatabase(database, join(directory, `${database}-${release}`));
  });
});

it("converges after a zone's databases are converted to a newer release and back", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const newest = writeNewestSchemas();
  await testbed.injectFault("zone's database converted", scaleRounds(4, 40), async (round) => {
    const database = round % 2 === 0 ? "az1.nb" : "az1.sb";
    const file = `ovn-${database.slice(-2)}.ovsschema`;
    await convertDatabase(database, join(round % 4 < 2 ? newest : OVN_DATA_DIR, file));
  });
});

function convertDatabase(database: FaultDatabaseId, schema: string): Promise<void> {
  return testbed.applyToBoth(async (deployment) => {
    await runProgram("ovsdb-client", ["convert", deployment.remote(database), schema]);
  });
}
