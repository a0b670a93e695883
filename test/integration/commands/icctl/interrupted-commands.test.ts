// If a command is killed at any point and then run again, it must reach the same state as an uninterrupted
// run.
//
// OVSDB_TEST_KILLS sets how many times each command is killed. With larger values, the test also prints a
// summary table.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { afterAll, expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { normalizeContents } from "#test/harness/databases/normalize";
import { createTempDirectory, OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { createRandom, SEED } from "#test/harness/random";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { settle, startTwoSyncedZones, startTwoZones, syncOnce } from "#test/harness/zones/zones";

const KILLS = Number(process.env.OVSDB_TEST_KILLS ?? 2);
const random = createRandom(SEED);

const table: {
  readonly command: string;
  /** The number of runs that were killed before they exited. */
  killed: number;
  /** The number of runs that wrote to a database before they were killed. These runs were then repeated. */
  halfway: number;
  /** The number of runs whose final state differed from the final state of an uninterrupted run. */
  lost: number;
}[] = [];
afterAll(() => {
  if (KILLS > 2) console.table(table);
});

interface InterruptionCase {
  readonly sandbox: Sandbox;
  readonly args: readonly string[];
  /** Restores the initial state. */
  readonly undo: () => Promise<unknown>;
  /** Waits until the controllers are idle. */
  readonly settled?: () => Promise<void>;
}

/** Kills a command repeatedly at different points and compares the final states. */
async function killAndRerun({
  sandbox,
  args,
  undo,
  settled = async () => {},
}: InterruptionCase): Promise<void> {
  const env = { ...process.env, ...sandbox.env };
  const databases = new DatabaseClients(getSandboxRemotes(sandbox));
  const rows = async () => normalizeContents(await databases.dumpContents());
  const finish = async () => {
    expect(await runProgram([...OVN_IC_COMMAND, ...args], env)).toMatchObject({ status: 0 });
    await settled();
    return rows();
  };
  const row = { command: args.slice(0, 2).join(" "), killed: 0, halfway: 0, lost: 0 };
  table.push(row);
  const before = await rows();
  const began = performance.now();
  const undisturbed = await finish();
  const duration = performance.now() - began;
  expect(undisturbed).not.toEqual(before);
  const finishAgain = async () => {
    const end = await finish();
    if (!isDeepStrictEqual(end, undisturbed)) row.lost++;
    expect(end).toEqual(undisturbed);
  };
  await undo();
  await settled();
  while (row.killed < KILLS) {
    const [program = "", ...words] = [...OVN_IC_COMMAND, ...args];
    const child = spawn(program, words, { env, stdio: "ignore" });
    const ended = once(child, "exit");
    // This delay determines when the command is killed.
    await delay(random() * duration);
    child.kill("SIGKILL");
    const [, signal] = await ended;
    if (signal === "SIGKILL") row.killed++;
    await settled();
    // If the killed command wrote nothing, the databases do not need to be reset.
    if (isDeepStrictEqual(await rows(), before)) continue;
    row.halfway++;
    await finishAgain();
    await undo();
    await settled();
  }
  await finishAgain();
  await databases.close();
}

test(
  "az drain",
  async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    const undo = () =>
      nbctl(
        "az2",
        ...joinCtlCommands(
          "remove NB_Global . options ovn-ic-drained",
          "set NB_Global . options:ic-route-adv=true",
        ),
      );
    await killAndRerun({ sandbox, settled, undo, args: ["az", "drain", "az2", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "az rename",
  async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    const undo = () => nbctl("az2", "set", "NB_Global", ".", "name=az2");
    await killAndRerun({ sandbox, settled, undo, args: ["az", "rename", "az2", "new name", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "az decommission",
  async () => {
    const { sandbox, az1, az2 } = await startTwoZones();
    await az2.close();
    const settled = () => settle(sandbox, az1);
    const undo = () => syncOnce(sandbox, "az2");
    await killAndRerun({ sandbox, settled, undo, args: ["az", "decommission", "az2", "--force", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "az adopt",
  async () => {
    const { sandbox, az1, az2, nbctl } = await startTwoZones();
    await az2.close();
    await nbctl("az2", "set", "NB_Global", ".", "name=rome");
    const sbctl = (...lines: string[]) => sandbox.run("ovn-ic-sbctl", joinCtlCommands(...lines));
    // Simulate a renamed zone that has already registered under its new name, while its old Availability_Zone
    // row still exists.
    const register = "create Availability_Zone name=rome";
    await sbctl(register);
    const settled = () => settle(sandbox, az1);
    const undo = () => sbctl("set Availability_Zone rome name=az2", register);
    await killAndRerun({ sandbox, settled, undo, args: ["az", "adopt", "az2", "rome", "--force", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "attach",
  async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    await settled();
    const undo = async () => {
      await nbctl(
        "az1",
        ...joinCtlCommands("--if-exists lrp-del lrp-lr1-ts2", "--if-exists lsp-del lsp-ts2-az1-lr1"),
      );
      await sandbox.run("ovn-ic-nbctl", ["clear", "Transit_Switch", "ts2", "external_ids"]);
    };
    await killAndRerun({ sandbox, settled, undo, args: ["attach", "az1/lr1", "ts2", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "detach",
  async () => {
    const { sandbox, settled } = await startTwoZones();
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    const env = { ...process.env, ...sandbox.env };
    const undo = () => runProgram([...OVN_IC_COMMAND, "attach", "az1/lr1", "ts2", "--yes"], env);
    await undo();
    await settled();
    await killAndRerun({ sandbox, settled, undo, args: ["detach", "az1/lr1", "ts2", "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

const MANIFEST = `version: 1
transit_switches: { ts2: , ts3: { other_config: { subnet: 169.254.3.0/24 } } }
zones:
  az1: { routers: { lr1: { transit_switches: { ts2: { networks: [169.254.2.1/24] } } } } }
  az2: { routers: { lr1: { transit_switches: { ts2: { networks: [169.254.2.2/24], switch_port: two } } } } }
`;

test(
  "apply",
  async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    for (const n of [1, 2]) await claimGatewayPorts(sandbox, `az${n}`, `gw${n}`);
    const file = join(createTempDirectory(), "ic.yaml");
    writeFileSync(file, MANIFEST);
    const undo = async () => {
      await nbctl("az1", "--if-exists", "lrp-del", "lrp-lr1-ts2");
      await nbctl("az2", "--if-exists", "lrp-del", "lrp-lr1-ts2");
      await sandbox.run("ovn-ic-nbctl", joinCtlCommands("--if-exists ts-del ts2", "--if-exists ts-del ts3"));
    };
    await killAndRerun({ sandbox, settled, undo, args: ["apply", file, "--yes"] });
  },
  SLOW_TEST_TIMEOUT_MS,
);

test(
  "snapshot restore",
  async () => {
    const sandbox = await startTwoSyncedZones({ schemas: writeNewestSchemas() });
    const file = join(createTempDirectory(), "a.snap");
    const env = { ...process.env, ...sandbox.env };
    expect(await runProgram([...OVN_IC_COMMAND, "snapshot", "save", file], env)).toMatchObject({ status: 0 });
    const databases = new DatabaseClients(getSandboxRemotes(sandbox));
    const undo = async () => {
      const empty = (table: string) => ({ op: "delete", table, where: [] });
      await databases.transact("ic.nb", [empty("Transit_Switch")]);
      const tables = ["Gateway", "Port_Binding", "Route", "Datapath_Binding", "Availability_Zone"];
      await databases.transact("ic.sb", tables.map(empty));
    };
    const whole = normalizeContents(await databases.dumpContents());
    await undo();
    await killAndRerun({ sandbox, undo, args: ["snapshot", "restore", file, "--yes"] });
    expect(normalizeContents(await databases.dumpContents())).toEqual(whole);
    await databases.close();
  },
  SLOW_TEST_TIMEOUT_MS,
);
