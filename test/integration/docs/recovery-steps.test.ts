// The guides' steps that recreate transit switches, when IC-SB has lost as much as IC-NB.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { backUpDatabase, resetDatabase } from "#test/harness/databases/reset";
import { EXAMPLE_PATTERN } from "#test/harness/guide-examples";
import { ROOT } from "#test/harness/programs/built-programs";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { runOrThrow } from "#test/harness/programs/process";
import {
  addRouter,
  attachToSwitch,
  listLearnedRoutes,
  selectRows,
  startTestSandbox,
  syncOnce,
} from "#test/harness/zones/zones";

const ZONES = ["az1", "az2"];

/** Returns the first `sh` block of a guide that matches a pattern. */
function readBlock(page: string, pattern: RegExp): string {
  const blocks = Array.from(
    readFileSync(join(ROOT, page), "utf8").matchAll(EXAMPLE_PATTERN),
    ({ groups }) => groups?.["commands"] ?? "",
  );
  const block = blocks.find((commands) => pattern.test(commands));
  if (block === undefined) throw new Error(`${page} has no block that matches ${pattern}`);
  return block;
}

function runInShell({ env }: Sandbox, commands: string): Promise<string> {
  return runOrThrow(["bash", "-euc", commands], { ...env, TMPDIR: createTempDirectory() });
}

/** Runs the script of "Completing a new cluster" on the sandbox's sockets, and returns the lines that it prints. */
async function printCommands(sandbox: Sandbox): Promise<string[]> {
  const script = readBlock("docs/recovery.md", /read_zone/)
    .replace(/^nb=.*/m, `nb=${sandbox.icNb}`)
    .replace(/^keys=.*/m, "keys=")
    .replace(/read_zone (az\d) \S+/g, (_, zone: string) => {
      const remote = sandbox.azs.get(zone)?.nb;
      return remote === undefined ? "true" : `read_zone ${zone} ${remote}`;
    });
  return (await runInShell(sandbox, script)).split("\n").filter((line) => line !== "");
}

async function syncZones(sandbox: Sandbox): Promise<void> {
  for (const zone of [...ZONES, "az1"]) await syncOnce(sandbox, zone);
}

/** Starts two registered zones without a transit switch. */
async function startZones(): Promise<Sandbox> {
  const sandbox = await startTestSandbox();
  await Promise.all(ZONES.map((zone, index) => addRouter(sandbox, zone, index + 1)));
  await syncZones(sandbox);
  return sandbox;
}

async function addTenant(sandbox: Sandbox): Promise<void> {
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  for (const zone of ZONES) await syncOnce(sandbox, zone);
  await Promise.all(ZONES.map((zone, index) => attachToSwitch(sandbox, zone, index + 1)));
  await syncZones(sandbox);
}

function readZones(sandbox: Sandbox) {
  return Promise.all(
    ZONES.map(async (zone) => ({
      ports: await selectRows(sandbox, `${zone}.nb`, "Logical_Switch_Port", "name,enabled,external_ids"),
      routes: await listLearnedRoutes(sandbox, zone),
    })),
  );
}

async function resetBothDatabases(sandbox: Sandbox, initialize: boolean): Promise<void> {
  await Promise.all([resetDatabase(sandbox, "nb", initialize), resetDatabase(sandbox, "sb", initialize)]);
}

async function completeCluster(sandbox: Sandbox): Promise<void> {
  await runInShell(sandbox, (await printCommands(sandbox)).join("\n"));
  expect(await printCommands(sandbox)).toEqual([]);
}

/** Saves the state before the tenant exists, and returns the steps from the loss to the restart of the controllers. */
type Procedure = (sandbox: Sandbox) => Promise<() => Promise<unknown>>;

test.each<[string, Procedure]>([
  [
    "the surviving server",
    async (sandbox) => {
      const restores = [backUpDatabase(sandbox, "nb"), backUpDatabase(sandbox, "sb")];
      return async () => {
        await Promise.all(restores.map((restore) => restore()));
        await completeCluster(sandbox);
      };
    },
  ],
  [
    "the snapshot",
    async (sandbox) => {
      const file = join(createTempDirectory(), "old.snap");
      await runOvnIc(sandbox, "snapshot", "save", file);
      return async () => {
        await resetBothDatabases(sandbox, false);
        const { status, stdout, stderr } = await runOvnIc(sandbox, "snapshot", "restore", file, "--yes");
        expect([0, 4, 6], stdout + stderr).toContain(status);
        await completeCluster(sandbox);
      };
    },
  ],
  [
    "an empty pair of databases",
    async (sandbox) => async () => {
      await resetBothDatabases(sandbox, true);
      await runInShell(sandbox, readBlock("docs/troubleshooting.md", /^ovn-ic-nbctl ts-add/));
    },
  ],
])("a tenant that %s lacks keeps its ports and routes", async (_, prepare) => {
  const sandbox = await startZones();
  const recover = await prepare(sandbox);
  await addTenant(sandbox);
  const before = await readZones(sandbox);
  expect(before.map(({ routes }) => routes.length)).toEqual([1, 1]);
  await recover();
  await syncZones(sandbox);
  expect(await readZones(sandbox)).toEqual(before);
});

test("the script prints a command for each missing switch whose records agree", async () => {
  const sandbox = await startTestSandbox();
  const icNbctl = (...args: string[]) => sandbox.run("ovn-ic-nbctl", args);
  const listSwitches = () => selectRows(sandbox, "ic.nb", "Transit_Switch", "name,_uuid");
  const quoted = `it's "$(a)", b`;
  await icNbctl(...[quoted, "reused", "replaced", "unrecorded"].flatMap((name) => ["--", "ts-add", name]));
  for (const zone of ZONES) await syncOnce(sandbox, zone);
  await icNbctl("ts-del", "reused", "--", "ts-add", "reused");
  await syncOnce(sandbox, "az2");
  // OVN's controller writes no record.
  const clearRecord = (zone: string, name: string) =>
    sandbox.run("ovn-nbctl", ["clear", "Logical_Switch", name, "external_ids"], zone);
  await Promise.all([clearRecord("az2", quoted), ...ZONES.map((zone) => clearRecord(zone, "unrecorded"))]);
  const recorded = (await listSwitches()).find(([name]) => name === quoted);
  await icNbctl("--all", "destroy", "Transit_Switch");
  await icNbctl("ts-add", "replaced");

  const lines = await printCommands(sandbox);
  const comments = lines.filter((line) => line.startsWith("#")).sort();
  expect(comments).toEqual([
    expect.stringMatching(/ replaced\b.* IC-NB=/),
    expect.stringMatching(/ reused\b.* az1=.* az2=/),
  ]);
  await runInShell(sandbox, lines.join("\n"));
  expect(await listSwitches()).toEqual([
    recorded,
    ["replaced", expect.anything()],
    ["unrecorded", expect.anything()],
  ]);
});

test("a zone that missed the reuse of a name withdraws its port, although IC-SB is as old as its copy", async () => {
  const sandbox = await startZones();
  await addTenant(sandbox);
  const restores = [backUpDatabase(sandbox, "nb"), backUpDatabase(sandbox, "sb")];
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1", "--", "ts-add", "ts1"]);
  const uuid = (await sandbox.run("ovn-ic-nbctl", ["get", "Transit_Switch", "ts1", "_uuid"])).trim();
  await Promise.all(restores.map((restore) => restore()));
  const [, commands = ""] =
    /^sb=.*\n([^`]*)/m.exec(readFileSync(join(ROOT, "docs/recovery.md"), "utf8")) ?? [];
  const variables = `name=ts1 uuid=${uuid} ic="ovn-ic-nbctl --db=${sandbox.icNb}" sb="ovn-ic-sbctl --db=${sandbox.icSb}"`;
  await runInShell(sandbox, `${variables}\n${commands}`);
  await syncOnce(sandbox, "az1");
  const enabled = await sandbox.run("ovn-nbctl", ["get", "Logical_Switch_Port", "ts1-az1", "enabled"], "az1");
  expect(enabled.trim()).toBe("false");
});
