import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { DAEMON_OPTIONS } from "#commands/controller/options";
import { installProgram } from "#test/harness/programs/built-programs";
import { receiveDatagrams } from "#test/harness/programs/datagrams";
import {
  buildDaemonEnv,
  createTempDirectory,
  OVN_IC_COMMAND,
  ROOT,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox } from "#test/harness/zones/zones";

const contrib = join(ROOT, "contrib");

/** Receives notifications as systemd does. */
async function listenForNotifications(
  directory: string,
): Promise<{ socket: string; messages: () => string[] }> {
  const socket = join(directory, "notify");
  return { socket, messages: await receiveDatagrams(socket) };
}

async function waitForExit(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
}

/** Starts the daemon in the foreground, as a systemd unit does. */
function start(command: readonly string[], directory: string, env: NodeJS.ProcessEnv): ChildProcess {
  const [file = "", ...args] = [...command, "-vconsole:off", "--pidfile"];
  const child = spawn(file, args, { env: { ...buildDaemonEnv(directory), ...env }, stdio: "inherit" });
  onTestFinished(() => waitForExit(child));
  return child;
}

test("the daemon sends ready, watchdog and stopping notifications to systemd", async () => {
  const directory = createTempDirectory();
  const { socket, messages } = await listenForNotifications(directory);
  const child = start(OVN_IC_COMMAND, directory, { NOTIFY_SOCKET: socket, WATCHDOG_USEC: "100000" });
  await waitUntil(
    () => messages().filter((message) => message === "WATCHDOG=1").length > 2,
    "watchdog notifications arrive",
  );
  expect(messages()).toContain("READY=1 STATUS=standby");
  expect(existsSync(join(directory, "ovn-ic.pid"))).toBe(true);

  child.kill("SIGTERM");
  await waitUntil(() => messages().includes("STOPPING=1"), "STOPPING=1 has arrived");
});

test("the daemon with a frozen NB reports to systemd that it is ready only at the timeout", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const directory = createTempDirectory();
  const { socket, messages } = await listenForNotifications(directory);
  const log = join(directory, "daemon.log");
  const server = sandbox.processes.get("az1/nb");
  server?.kill("SIGSTOP");
  onTestFinished(() => void server?.kill("SIGCONT"));
  const command = [...OVN_IC_COMMAND, "-vconsole:off", `--log-file=${log}`];
  start(command, directory, { ...buildDaemonEnv(directory, sandbox.env), NOTIFY_SOCKET: socket });
  await waitUntil(() => messages().some((message) => message.includes("READY=1")), "the daemon is ready");
  expect(readFileSync(log, "utf8")).toContain("transit switches not synchronized after 2 s");
});

test("the daemon falls back to systemd-notify without koffi", async () => {
  const directory = createTempDirectory();
  const { socket, messages } = await listenForNotifications(directory);
  start(installProgram("ovn-ic", directory), directory, { NOTIFY_SOCKET: socket });
  await waitUntil(
    () => messages().some((message) => message.includes("READY=1 STATUS=standby")),
    "the daemon is ready",
  );
});

test("the systemd unit is valid and restricts the service", async () => {
  const directory = createTempDirectory();
  const unit = readFileSync(join(contrib, "systemd/ovn-ic.service"), "utf8");
  const file = join(directory, "ovn-ic.service");
  writeFileSync(file, unit.replace("/usr/local/bin/ovn-ic", join(ROOT, "bin/ovn-ic")));
  const analyze = (...words: string[]) => runProgram(["systemd-analyze", "--no-pager", ...words, file]);
  expect(await analyze("verify", "--man=no")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await analyze("security", "--offline=yes", "--threshold=18")).toMatchObject({ status: 0 });
  for (const line of [
    "NotifyAccess=main",
    "PrivateMounts=yes",
    "SystemCallFilter=@system-service",
    "SystemCallFilter=~@privileged @resources",
  ])
    expect(unit.split("\n")).toContain(line);
  expect(unit).toMatch(/^MemoryMax=\d+G$/m);
  expect(unit).toMatch(/^TasksMax=\d+$/m);
  const words = /^ExecStart=\S+ (.*) \$OVN_IC_OPTS$/m.exec(unit)?.[1]?.split(" ") ?? [];
  expect(words).toContain("--pidfile");
  checkOptions(words.filter((word) => word.startsWith("--")));
});

/** Returns the settings of a unit's sandbox, which end its `[Service]` section. */
function readRestrictions(name: string): string[] {
  const [service = ""] = readFileSync(join(contrib, "systemd", name), "utf8").split("[Install]");
  return service.slice(service.indexOf("CapabilityBoundingSet=")).match(/^\w+=.*$/gm) ?? [];
}

test.each([
  ["ovn-ic-sync.service", null],
  ["ovn-ic-monitor.service", null],
  ["ovn-ic-gateway-ping.service", "RestrictAddressFamilies=AF_NETLINK"],
])("%s is valid and has the restrictions of the daemon's unit", async (name, exception) => {
  const analyze = (...words: string[]) =>
    runProgram(["systemd-analyze", "--no-pager", ...words, join(contrib, "systemd", name)]);
  expect(await analyze("verify", "--man=no")).toEqual({ stdout: "", stderr: "", status: 0 });
  expect(await analyze("security", "--offline=yes", "--threshold=18")).toMatchObject({ status: 0 });
  expect(readRestrictions(name).filter((line) => line !== exception)).toEqual(
    readRestrictions("ovn-ic.service"),
  );
});

test("the monitor's unit allows the guide's ssh setup, with twice the resources that the guide has measured", () => {
  const unit = readFileSync(join(contrib, "systemd/ovn-ic-monitor.service"), "utf8");
  const [, guide = ""] = readFileSync(join(ROOT, "docs/production.md"), "utf8").split(
    /^## (?=Databases behind ssh)/m,
  );
  const [section = ""] = guide.split(/^## /m);
  const rows = [...section.matchAll(/\| ([\d,]+)(?: GiB)? \| `(\w+=(\d+)G?)` \|/g)];
  expect(rows).toHaveLength(3);
  for (const [, used = "", setting, limit] of rows) {
    expect(unit.split("\n")).toContain(setting);
    expect(Number(limit), setting).toBeGreaterThan(2 * Number(used.replace(",", "")));
  }
  // ProtectHome hides the default locations of these files.
  for (const option of ["IdentityFile", "UserKnownHostsFile"])
    expect(section).toContain(`${option} /etc/ovn/`);
  expect(section.match(/(?<=\.command = \["ssh", )"-F", "\/etc\/ovn\//g)).toHaveLength(2);
});

function checkOptions(words: readonly string[]): void {
  const known = DAEMON_OPTIONS.map(({ name }) => `--${name}`);
  expect(
    words.map((word) => word.split("=")[0]).filter((name) => name !== undefined && !known.includes(name)),
  ).toEqual([]);
}

test("GitHub workflows verify package signatures and pin their actions", () => {
  const workflow: Workflow = parse(readFileSync(join(ROOT, ".github/workflows/supply-chain.yml"), "utf8"));
  const steps = Object.values(workflow.jobs).flatMap((job) => job.steps);
  expect(steps.map(({ run }) => run)).toContain("npm audit signatures");
  for (const { uses } of steps) if (uses !== undefined) expect(uses).toMatch(/^[^@]+@[0-9a-f]{40}$/);
  expect(workflow.permissions).toEqual({ contents: "read" });
});

interface Workflow {
  readonly permissions: object;
  readonly jobs: Readonly<
    Record<string, { readonly steps: readonly { readonly run?: string; readonly uses?: string }[] }>
  >;
}
