// Repeatedly kills the leader of a three-member cluster while clients run commands and retry failures.
//
// The schema has no index on transit switch names, so a command applied twice leaves a duplicate row.
//
// OVSDB_TEST_FULL=1 kills 20 leaders instead of 5.

import { execFile } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { Cluster } from "#client/test/fixtures/index";
import {
  ovsdbClient,
  startCancelingProxy,
  startCluster,
  startProxy,
  startStandalone,
  transact,
} from "#client/test/fixtures/index";
import { icNb } from "#core/schema/ic-nb";
import { programCommand } from "#test/harness/programs/built-programs";
import { waitUntil } from "#test/harness/wait";
import { nbctl, nbctlInHost } from "./programs.ts";

const SHELLS = 4;
const full = process.env.OVSDB_TEST_FULL === "1";
const KILLS = full ? 20 : 5;
const LINES_PER_BATCH = 100;

const { Transit_Switch } = icNb.tables;
const schema = { ...icNb, tables: { ...icNb.tables, Transit_Switch: { ...Transit_Switch, indexes: [] } } };

/** The final result of a command line. The command line creates or refers to the row named `id`. */
interface ReportedOutcome {
  readonly id: string;
  readonly kind: CommandKind;
  readonly outcome: "done" | "there, uuid unknown" | "unknown";
}

type CommandKind = "create" | "ts-add" | "add";

const ARGS_BY_KIND: Readonly<Record<CommandKind, (id: string) => string[]>> = {
  create: (id) => ["create", "Transit_Switch", `name=${id}`],
  "ts-add": (id) => ["ts-add", id],
  add: (id) => ["add", "Transit_Switch", "common", "external_ids", `${id}=1`],
};

interface Progress {
  over: boolean;
  done: number;
  failures: number;
  readonly told: ReportedOutcome[];
}

const CONNECT_FAILED_PATTERN = /^ovn-ic-nbctl: \S+: database connection failed \([^)]*\)\n$/;
const CONNECTION_LOST_MESSAGE = "ovn-ic-nbctl: connection lost during commit: ";

/** Retries a command line until its outcome is known. */
async function retryUntilDone(
  cluster: Cluster,
  id: string,
  kind: CommandKind,
  progress: Progress,
): Promise<void> {
  for (;;) {
    const { status, stdout, stderr, signal } = await nbctl(cluster.remotes, ...ARGS_BY_KIND[kind](id));
    expect(signal).toBeNull();
    if (status === 0) {
      expect({ id, stderr, stdout }).toEqual({
        id,
        stderr: "",
        stdout: kind === "create" ? expect.stringMatching(/^[0-9a-f-]{36}\n$/) : "",
      });
      progress.done += 1;
      progress.told.push({ id, kind, outcome: "done" });
      return;
    }
    progress.failures += 1;
    if (stderr.startsWith(CONNECTION_LOST_MESSAGE)) {
      const outcome = stderr.includes("the transaction was applied, but the new UUIDs are unknown")
        ? "there, uuid unknown"
        : "unknown";
      progress.told.push({ id, kind, outcome });
      return;
    }
    expect(stderr, `${ARGS_BY_KIND[kind](id).join(" ")}`).toMatch(CONNECT_FAILED_PATTERN);
    await delay(50);
  }
}

async function runCommandLoop(cluster: Cluster, number: number, progress: Progress): Promise<void> {
  const kinds: readonly CommandKind[] = ["create", "ts-add", "add"];
  for (let count = 0; !progress.over; count++) {
    const kind = kinds[count % kinds.length] ?? "add";
    await retryUntilDone(cluster, `shell${number}-${count}`, kind, progress);
  }
}

/** Runs a batch to completion, even if lines fail. */
function nbctlBatch(remotes: string, input: string): Promise<{ stdout: string; stderr: string }> {
  const [file, ...words] = programCommand("ovn-ic-nbctl");
  const args = [...words, `--db=${remotes}`, "--batch=-", "--keep-going"];
  const options = { encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" } as const;
  return new Promise((resolve, reject) => {
    const child = execFile(file, args, options, (error, stdout, stderr) => {
      if (error?.killed === true) reject(error);
      else resolve({ stdout, stderr });
    });
    child.stdin?.end(input);
  });
}

/**
 * Runs one batch after another, so that a transaction is almost always in flight. Retries any lines that
 * fail.
 */
async function runBatchLoop(cluster: Cluster, number: number, progress: Progress): Promise<void> {
  let next = 0;
  let ids: string[] = [];
  while (!progress.over || ids.length > 0) {
    while (!progress.over && ids.length < LINES_PER_BATCH) ids.push(`batch${number}-${next++}`);
    const input = ids.map((id) => `ts-add ${id}\n`).join("");
    const { stderr, stdout } = await nbctlBatch(cluster.remotes, input);
    expect(stdout).toBe("");
    const failed = new Map<string, string>();
    for (const line of stderr.split("\n").filter((text) => text !== "")) {
      const [, at, message] = /^ovn-ic-nbctl: <stdin>:(\d+): (.*)$/.exec(line) ?? [];
      const id = ids[Number(at) - 1];
      if (id === undefined || message === undefined) throw new Error(`unexpected: ${line}`);
      failed.set(id, `ovn-ic-nbctl: ${message}\n`);
    }
    const again: string[] = [];
    for (const id of ids) {
      const message = failed.get(id);
      if (message === undefined) progress.done += 1;
      else progress.failures += 1;
      if (message === undefined) progress.told.push({ id, kind: "ts-add", outcome: "done" });
      else if (message.startsWith(CONNECTION_LOST_MESSAGE))
        progress.told.push({ id, kind: "ts-add", outcome: "unknown" });
      else {
        expect(message).toMatch(CONNECT_FAILED_PATTERN);
        again.push(id);
      }
    }
    if (again.length === ids.length) await delay(50);
    ids = again;
  }
}

/**
 * Kills the cluster leader, waits until commands succeed on the remaining servers, and restarts the killed
 * server.
 */
async function replaceLeader(cluster: Cluster, progress: Progress): Promise<void> {
  const before = progress.done;
  const leader = await cluster.leader();
  await leader.kill("SIGKILL");
  await waitUntil(
    () => progress.done >= before + SHELLS + 2,
    "commands succeed after the leader is killed",
    30_000,
  );
  await leader.restart();
  await ovsdbClient("wait", leader.remote, cluster.database, "connected");
}

async function readContents(cluster: Cluster): Promise<{ names: string[]; keys: string[] }> {
  const { remote } = await cluster.leader();
  const select = { op: "select", table: "Transit_Switch", where: [], columns: ["name", "external_ids"] };
  const [result] = await transact(remote, cluster.database, select);
  const text = JSON.stringify(result);
  return {
    names: [...text.matchAll(/"name":"([^"]+)"/g)].map(([, name = ""]) => name),
    keys: [...text.matchAll(/\["([^"]+)","1"\]/g)].map(([, key = ""]) => key),
  };
}

test(
  `each line commits exactly once while ${KILLS} leaders are killed`,
  async () => {
    const cluster = await startCluster({ schema, electionTimer: 200 });
    onTestFinished(() => cluster.stop());
    await nbctl(cluster.remotes, "ts-add", "common");
    const progress: Progress = { over: false, done: 0, failures: 0, told: [] };
    const shells = Array.from({ length: SHELLS }, (_, number) => runCommandLoop(cluster, number, progress));
    for (let number = 0; number < 2; number++) shells.push(runBatchLoop(cluster, number, progress));
    const kill = async () => {
      for (let count = 0; count < KILLS; count++) await replaceLeader(cluster, progress);
    };
    await Promise.race([kill(), Promise.all(shells)]).finally(() => {
      progress.over = true;
    });
    await Promise.all(shells);

    const { names, keys } = await readContents(cluster);
    const there = (reported: ReportedOutcome) =>
      (reported.kind === "add" ? keys : names).filter((id) => id === reported.id).length;
    const counts = { done: 0, "there, uuid unknown": 0, unknown: 0 };
    for (const reported of progress.told) {
      counts[reported.outcome] += 1;
      if (reported.outcome === "unknown") expect(there(reported), reported.id).toBeLessThanOrEqual(1);
      else expect({ ...reported, there: there(reported) }).toEqual({ ...reported, there: 1 });
    }
    expect(new Set(names).size, "no name is there twice").toBe(names.length);
    console.log(`${KILLS} leaders killed: ${JSON.stringify(counts)}, ${progress.failures} failures`);
  },
  full ? 900_000 : 120_000,
);

/** Starts a server behind a proxy that disconnects just before or after the first transaction. */
async function cutAtCommit(how: "cutWhen" | "cutBefore" = "cutWhen") {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  await nbctlInHost(server.remote, "ts-add", "common");
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  const cut = proxy[how](
    ({ from, text }) => from === "client" && text.includes('"transact"') && text.includes('"comment"'),
  );
  return { server, proxy, cut };
}

const lost = "ovn-ic-nbctl: connection lost during commit: ";

test.each([
  [["ts-add", "ts1"], ""],
  [["ts-add", "ts1", "--", "set", "Transit_Switch", "ts1", "external_ids:a=b"], ""],
  [["ts-del", "common"], ""],
  [["add", "Transit_Switch", "common", "external_ids", "a=b"], ""],
  [["set", "Transit_Switch", "common", "other_config:a=b"], ""],
  [
    ["create", "Transit_Switch", "name=ts1"],
    `${lost}the transaction was applied, but the new UUIDs are unknown\n`,
  ],
])("%j is applied once if its reply is lost", async (line, stderr) => {
  const { server, proxy, cut } = await cutAtCommit();
  const ended = await nbctl(proxy.remote, ...line);
  await cut;
  expect(ended).toMatchObject({ stdout: "", stderr, status: stderr === "" ? 0 : 1 });
  const { stdout } = await nbctlInHost(
    server.remote,
    "--columns=name,external_ids,other_config",
    "list",
    "Transit_Switch",
  );
  const direct = await startStandalone({ schema });
  onTestFinished(() => direct.stop());
  await nbctlInHost(direct.remote, "ts-add", "common");
  await nbctlInHost(direct.remote, ...line);
  const rows = (text: string) => text.trim().split("\n\n").sort();
  const expected = await nbctlInHost(
    direct.remote,
    "--columns=name,external_ids,other_config",
    "list",
    "Transit_Switch",
  );
  expect(rows(stdout)).toEqual(rows(expected.stdout));
});

test.each(["cutWhen", "cutBefore"] as const)(
  "--all destroy of a large table succeeds after %s",
  async (how) => {
    const { server, proxy, cut } = await cutAtCommit(how);
    await nbctlInHost(
      server.remote,
      ...Array.from({ length: 300 }, (_, n) => ["--", "ts-add", `ts${n}`]).flat(),
    );
    const ended = await nbctlInHost(proxy.remote, "--all", "destroy", "Transit_Switch");
    await cut;
    expect(ended).toMatchObject({ stderr: "", status: 0 });
    expect((await nbctlInHost(server.remote, "ts-list")).stdout).toBe("");
  },
);

test.each([true, false])("a canceled transaction is applied once (committed: %s)", async (commits) => {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const proxy = await startCancelingProxy({ target: server.remote, containing: '"insert"', commits });
  onTestFinished(() => proxy.stop());
  expect(await nbctl(proxy.remote, "ts-add", "ts1")).toMatchObject({ stderr: "", status: 0 });
  const { stdout } = await nbctlInHost(server.remote, "--bare", "--columns=name", "list", "Transit_Switch");
  expect([proxy.hasCanceled(), stdout]).toEqual([true, "ts1\n"]);
});

test("a transaction that never reached the server is sent on the next connection", async () => {
  const { server, proxy, cut } = await cutAtCommit("cutBefore");
  const ended = nbctl(proxy.remote, "create", "Transit_Switch", "name=ts1");
  await cut;
  expect(await ended).toMatchObject({
    stdout: expect.stringMatching(/^[0-9a-f-]{36}\n$/),
    stderr: "",
    status: 0,
  });
  const { stdout } = await nbctlInHost(
    server.remote,
    "--bare",
    "--columns=name",
    "find",
    "Transit_Switch",
    "name=ts1",
  );
  expect(stdout).toBe("ts1\n");
});

test("an undeterminable outcome is reported instead of hanging", async () => {
  const { server, proxy, cut } = await cutAtCommit();
  const ended = nbctl(proxy.remote, "ts-add", "ts1");
  await cut;
  await server.kill("SIGKILL");
  const { status, stderr } = await ended;
  expect({ status, stderr }).toEqual({
    status: 1,
    stderr: `${lost}the transaction may or may not have been applied\n`,
  });
});
