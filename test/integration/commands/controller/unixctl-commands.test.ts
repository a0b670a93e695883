import { existsSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { DetachedDaemon, OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { waitForProcessExit } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;
let databases: NodeJS.ProcessEnv;

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"] });
  const zone = sandbox.azs.get("az1");
  databases = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb };
});
afterAll(() => sandbox?.stop());

const start = (...args: string[]) => DetachedDaemon.start(OVN_IC_COMMAND, { args, databases });

/** Waits until a line appears in the daemon's log. */
const waitForLogLine = (daemon: DetachedDaemon, line: string) =>
  waitUntil(() => daemon.log.includes(line), `the log says ${line}:\n${daemon.log.join("\n")}`);

const ACTIVE_LOG_LINE = "ovn_ic|INFO|ovn-ic lock acquired. This ovn-ic instance is now active.";

async function runAppctl(daemon: DetachedDaemon, ...words: string[]): Promise<string> {
  const { stdout, stderr, status } = await daemon.appctl(...words);
  expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
  return stdout;
}

test("the daemon registers the zone; a healthy run logs no warning", async () => {
  const daemon = await start();
  await waitForLogLine(daemon, "ovn_ic|INFO|Register AZ az1 to interconnection DB.");
  expect(await runAppctl(daemon, "status")).toBe("Status: active\n");
  for (const database of ["nb", "sb", "ic-nb", "ic-sb"]) {
    expect(await runAppctl(daemon, `${database}-connection-status`)).toBe("connected\n");
  }
  const { pid, log: path } = { pid: daemon.pid, log: join(daemon.directory, "ovn-ic.log") };
  expect(await runAppctl(daemon, "exit")).toBe("");
  await waitForProcessExit(pid);
  expect(existsSync(daemon.pidfile)).toBe(false);
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  expect(lines[0]).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z\|00001\|vlog\|INFO\|opened log file \//);
  expect(lines.filter((line) => !/^[^|]+\|\d{5,}\|[a-z_]+\|INFO\|/.test(line))).toEqual([]);
  const output = lines.map((line) => line.replace(/^[^|]*\|\d+\|/, ""));
  expect(output).toContain(ACTIVE_LOG_LINE);
  expect(output).toContain("ovn_ic|INFO|OVN ISB lock acquired. This ovn-ic instance is now active.");
});

test("debug logging shows each transaction and message", async () => {
  const daemon = await start();
  await waitForLogLine(daemon, ACTIVE_LOG_LINE);
  expect(await runAppctl(daemon, "vlog/set", "file:txn:dbg", "file:jsonrpc:dbg")).toBe("");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "logged"]);
  const logged = (module: string, text: string) =>
    waitUntil(
      () => daemon.log.some((line) => line.startsWith(`${module}|DBG|`) && line.includes(text)),
      `${module} logs ${text}:\n${daemon.log.join("\n")}`,
    );
  await logged("txn", ": OVN_Northbound: transaction ");
  await logged("jsonrpc", 'received notification, method="update3"');
  await sandbox.run("ovn-ic-nbctl", ["ts-del", "logged"]);
  await daemon.appctl("exit");
});

test("a paused daemon releases both locks and writes nothing until resumed", async () => {
  const first = await start();
  await waitForLogLine(first, ACTIVE_LOG_LINE);
  const second = await start();
  await waitUntil(
    async () => (await runAppctl(second, "ic-sb-connection-status")) === "connected\n",
    "the second is connected",
  );
  expect(await runAppctl(second, "status")).toBe("Status: standby\n");

  for (let i = 0; i < 2; i++) expect(await runAppctl(first, "pause")).toBe("");
  expect(await runAppctl(first, "is-paused")).toBe("true\n");
  expect(await runAppctl(first, "status")).toBe("Status: paused\n");
  await waitForLogLine(second, ACTIVE_LOG_LINE);
  await waitForLogLine(second, "ovn_ic|INFO|OVN ISB lock acquired. This ovn-ic instance is now active.");
  expect(await runAppctl(second, "pause")).toBe("");
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az2"], "az1");
  expect(first.log).toContain("ovn_ic|INFO|This ovn-ic instance is now paused.");

  // Both daemons are connected to the databases, but neither is active.
  await waitUntil(
    async () => (await runAppctl(second, "nb-connection-status")) === "connected\n",
    "the daemon is reading the databases",
  );
  expect(await sandbox.run("ovn-ic-sbctl", ["--bare", "--columns=name", "list", "Availability_Zone"])).toBe(
    "az1\n",
  );
  expect(await runAppctl(second, "resume")).toBe("");
  await sandbox.run("ovn-ic-sbctl", ["--timeout=20", "wait-until", "Availability_Zone", "az2"]);
  expect(await runAppctl(second, "is-paused")).toBe("false\n");
  expect(await runAppctl(first, "status")).toBe("Status: paused\n");
  expect(first.log.filter((line) => /lock lost|WARN|ERR|EMER/.test(line))).toEqual([]);
});

test("the control socket reports full passes, incremental runs and timings", async () => {
  // Hold the initial sync lock so that the daemon loads the routes late. This delays part of the daemon's
  // first pass.
  const ahead = await OvsdbClient.connect({ remotes: sandbox.icSb, database: "OVN_IC_Southbound" });
  onTestFinished(() => ahead.close());
  await ahead.lock("ovn_ic_dump").acquire();
  const daemon = await start();
  await waitForLogLine(daemon, ACTIVE_LOG_LINE);
  const stat = async (kind: string) =>
    Number(await runAppctl(daemon, "inc-engine/show-stats", "availability-zone", kind));
  await waitUntil(async () => (await stat("recompute")) > 0, "the first full pass is over");
  const before = await stat("recompute");
  expect(await runAppctl(daemon, "inc-engine/recompute")).toBe("");
  await waitUntil(async () => (await stat("recompute")) > before, "one more full pass");
  expect(await runAppctl(daemon, "inc-engine/show-stats", "availability-zone")).toMatch(
    /^Node: availability-zone\n- recompute: {9,}\d+\n- compute: {11,}\d+\n- cancel: {15}0\n$/,
  );
  expect(await runAppctl(daemon, "stopwatch/show", "availability-zone")).toMatch(
    /^Statistics for 'availability-zone'\n {2}Total samples: [1-9]/,
  );
  for (const action of ["disable", "enable"]) {
    await runAppctl(daemon, `inc-engine/${action}-stopwatch`);
    await runAppctl(daemon, "stopwatch/reset");
    const passes = await stat("recompute");
    await runAppctl(daemon, "inc-engine/recompute");
    await waitUntil(async () => (await stat("recompute")) > passes, "one more full pass");
    const sampled = await runAppctl(daemon, "--", "stopwatch/show", "--threshold", "0");
    expect(sampled.includes("'availability-zone'"), action).toBe(action === "enable");
  }
  expect(Number(await runAppctl(daemon, "coverage/read-counter", "scheduler_full_pass"))).toBeGreaterThan(1);
  expect(await runAppctl(daemon, "coverage/show")).toMatch(
    /^scheduler_full_pass {6,}\d+\.\d\/sec .* total: [1-9]/m,
  );
  expect(await runAppctl(daemon, "memory/show")).toMatch(/^rss-kB:\d+ heap-kB:\d+ items:\d+\n$/);
  expect(await runAppctl(daemon, "inc-engine/clear-stats")).toBe("");
  expect(await stat("recompute")).toBe(0);
});

test("the inc-engine commands accept the engine that list-engines prints, and no other", async () => {
  const daemon = await start();
  expect(await runAppctl(daemon, "inc-engine/list-engines")).toBe("ovn-ic-i-p\n");
  for (const [command, ...args] of [
    ["recompute"],
    ["clear-stats"],
    ["compute-log-timeout", "500"],
    ["show-stats", "availability-zone", "cancel"],
    ["list-stopwatches"],
    ["disable-stopwatch", "availability-zone"],
    ["enable-stopwatch"],
  ]) {
    const run = (...option: string[]) => daemon.appctl("--", `inc-engine/${command}`, ...option, ...args);
    expect(await run("--engine=ovn-ic-i-p"), command).toEqual({ ...(await run()), status: 0 });
    expect(await run("--engine=other"), command).toMatchObject({ status: 2 });
  }
});

test("SIGHUP reopens the log, SIGUSR1, SIGUSR2 and SIGPIPE are ignored, and SIGTERM exits cleanly", async () => {
  const daemon = await start();
  await waitForLogLine(daemon, ACTIVE_LOG_LINE);
  const { pid } = daemon;
  renameSync(join(daemon.directory, "ovn-ic.log"), join(daemon.directory, "old.log"));
  for (const signal of ["SIGUSR1", "SIGUSR2", "SIGPIPE", "SIGHUP"] as const) process.kill(pid, signal);
  await waitUntil(() => existsSync(join(daemon.directory, "ovn-ic.log")), "there is a new log");
  expect(await runAppctl(daemon, "status")).toBe("Status: active\n");
  process.kill(pid, "SIGTERM");
  await waitForProcessExit(pid);
  expect(existsSync(daemon.pidfile)).toBe(false);
  expect(daemon.log.join()).not.toContain("lock lost");
});

test("log lines about rows with long names are truncated and rate limited", async () => {
  const long = (n: number) => `gw-${"x".repeat(20_000)}${n}${"x".repeat(20_000)}`;
  for (let n = 0; n < 3; n++) {
    await sandbox.run("ovn-sbctl", ["chassis-add", long(n), "geneve", `192.0.2.${n + 1}`], "az1");
    await sandbox.run(
      "ovn-ic-sbctl",
      joinCtlCommands(
        `--id=@zone create Availability_Zone name=other${n}`,
        `--id=@encap create Encap type=geneve ip=192.0.2.${n + 11}`,
        `create Gateway name=${long(n)} availability_zone=@zone encaps=@encap`,
      ),
    );
  }
  const daemon = await start();
  await waitForLogLine(daemon, ACTIVE_LOG_LINE);
  await waitUntil(() => daemon.log.some((line) => line.includes("|WARN|")), "a warning is logged");
  // All three rows are processed in the same pass.
  const passes = async () => Number(await runAppctl(daemon, "coverage/read-counter", "scheduler_full_pass"));
  const before = await passes();
  expect(await runAppctl(daemon, "inc-engine/recompute")).toBe("");
  await waitUntil(async () => (await passes()) > before, "one more full pass");
  const warnings = daemon.log.filter((line) => line.includes("|WARN|"));
  expect(warnings.map((line) => line.replace(/x+/g, "x"))).toEqual([
    expect.stringMatching(
      /^ovn_ic\|WARN\|local chassis gw-x… \(\d+ more characters\) …x has the same name as/,
    ),
  ]);
  for (const line of daemon.log) expect(line.length).toBeLessThan(1200);
  for (let n = 0; n < 3; n++) {
    await sandbox.run("ovn-sbctl", ["chassis-del", long(n)], "az1");
    await sandbox.run("ovn-ic-sbctl", ["destroy", "Gateway", long(n)]);
  }
});

test("--log-format=json writes one object per line", async () => {
  const daemon = await start("--log-format=json");
  const lines = () => readFileSync(join(daemon.directory, "ovn-ic.log"), "utf8").trimEnd().split("\n");
  await waitUntil(() => lines().some((line) => line.includes("is now active")), "the daemon is active");
  for (const line of lines())
    expect(Object.keys(JSON.parse(line))).toEqual(["time", "number", "module", "level", "text"]);
});
