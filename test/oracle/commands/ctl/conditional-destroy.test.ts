// Tests conditional deletion (`get … -- wait-until … -- destroy …`) with a concurrent writer. A row may be
// destroyed only if it still has the values that the command printed. OVSDB_TEST_ROWS sets the number of rows
// (default 20).

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startStandalone } from "#client/test/fixtures/index";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import type { IcDatabaseKind } from "./fixture.ts";
import { databases } from "./fixture.ts";
import { hostedRunner } from "./hosted-runner.ts";
import type { CtlOutput } from "./implementation.ts";
import { createUpstreamRunner } from "./implementation.ts";
import { findRelease } from "./release.ts";
import { RpcConnection } from "./rpc.ts";

const ROWS = Number(process.env.OVSDB_TEST_ROWS ?? 20);

/**
 * A table name and a column name for each database. The table has an external_ids column. The specified
 * column stores the name of each row.
 */
const tables = {
  nb: { table: "Transit_Switch", name: "name", more: {} },
  sb: { table: "Datapath_Binding", name: "transit_switch", more: { tunnel_key: 1 } },
} as const;

type Run = (words: readonly string[]) => Promise<CtlOutput>;
type RunnerFactory = (which: IcDatabaseKind, environment: Readonly<Record<string, string>>) => Promise<Run>;

const upstream =
  (release: OvnRelease): RunnerFactory =>
  async (which, environment) => {
    const run = createUpstreamRunner(await findRelease(release, makeTempDirectory()));
    return (words) => run(which, words, environment);
  };

const direct: RunnerFactory = async (which, environment) => (words) =>
  hostedRunner(which, words, environment);

const batch: RunnerFactory = async (which, environment) => {
  const file = join(makeTempDirectory(), "lines");
  return (words) => {
    writeFileSync(file, words.join(" "));
    return hostedRunner(which, ["--batch", file], environment);
  };
};

test.each([
  { who: "OVN 23.03.1", which: "nb", release: "23.03.1", contender: upstream("23.03.1") },
  { who: "OVN sid", which: "nb", release: "sid", contender: upstream("sid") },
  { who: "ovn-ic-nbctl", which: "nb", release: "23.03.1", contender: direct },
  { who: "ovn-ic-sbctl", which: "sb", release: "23.03.1", contender: direct },
  { who: "ovn-ic-nbctl --batch", which: "nb", release: "23.03.1", contender: batch },
] as const)(
  "$who: destroys a row only in the state that it printed",
  async ({ which, release, contender: implementation }) => {
    const { database, schema, variable } = databases[which];
    const directory = makeTempDirectory();
    const files = await findRelease(release, directory);
    const server = await startStandalone({ schema: files.schema(schema) });
    onTestFinished(() => server.stop());
    const environment = { PATH: process.env.PATH ?? "", OVN_RUNDIR: directory, [variable]: server.remote };
    const run = await implementation(which, environment);
    const { table, name, more } = tables[which];
    const words = `get ${table} U ${name} external_ids -- wait-until ${table} U external_ids:o=A -- destroy ${table} U`;
    const rpc = new RpcConnection(server.remote);
    onTestFinished(() => rpc.close());
    const wrong: string[] = [];
    for (let row = 0; row < ROWS; row++) {
      const insert = { op: "insert", table, row: { [name]: "U", external_ids: owner("B"), ...more } };
      await rpc.transact(database, [insert]);
      // Check the exit status right away, because the concurrent writer would never stop if the command
      // failed.
      const printed = run(words.split(" ")).then(({ stdout, stderr, status }) => {
        expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
        return stdout;
      });
      const [stdout, last] = await Promise.all([printed, flipOwner(rpc, database, table, name)]);
      if (stdout !== `U\n{o=${last}}\n`)
        wrong.push(`printed ${JSON.stringify(stdout)}, destroyed with o=${last}`);
    }
    expect(wrong, `${wrong.length} of ${ROWS}`).toEqual([]);
  },
  INSTALL_TIMEOUT_MS,
);

function owner(value: string) {
  return ["map", [["o", value]]];
}

/** Toggles the external_ids key `o` until the row is deleted, and returns the key's last value. */
async function flipOwner(rpc: RpcConnection, database: string, table: string, name: string): Promise<string> {
  for (let last = "B"; ; ) {
    const next = last === "A" ? "B" : "A";
    const row = { external_ids: owner(next) };
    const [result] = await rpc.transact(database, [{ op: "update", table, where: [[name, "==", "U"]], row }]);
    if (JSON.stringify(result) === '{"count":0}') return last;
    last = next;
  }
}
