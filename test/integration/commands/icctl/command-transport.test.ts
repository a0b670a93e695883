// Databases that the config file reaches through a command.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { stringify } from "smol-toml";
import { expect, onTestFinished, test } from "vitest";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { waitForProcessExit } from "#test/harness/programs/process";
import { startSshd } from "#test/harness/programs/sshd";
import { waitUntil } from "#test/harness/wait";
import { listLearnedRoutes, startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

function writeConfig(config: object) {
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(file, stringify(config), { mode: 0o600 });
  const env = { ...process.env, OVN_IC_CONFIG: file };
  return { env, run: (line: string) => runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], env) };
}

async function startSshAccess() {
  const ssh = await startSshd();
  return (remote = "") => ({ command: [...ssh, "socat", "-", remote.replace("unix:", "UNIX-CONNECT:")] });
}

test("reads and changes a deployment through ssh", async () => {
  const [{ sandbox, settled }, viaSsh] = await Promise.all([startTwoZones(), startSshAccess()]);
  const zones = [...sandbox.azs].map(([name, { nb, sb }]) => [name, { nb: viaSsh(nb), sb: viaSsh(sb) }]);
  const ic = { nb: viaSsh(sandbox.icNb), sb: viaSsh(sandbox.icSb) };
  const { run } = writeConfig({ ic, zones: Object.fromEntries(zones) });
  await settled();
  expect((await run("nbctl ts-list")).stdout).toContain("ts1");
  expect((await run("sync --zone az1 --dry-run")).stdout).toContain("az1: in sync");
  const listeners = "--ic-nb-listen pssl:6655 --ic-sb-listen pssl:6656";
  const rbac = await run(`rbac enable ${listeners} --schema-dir ${createTempDirectory()} --yes`);
  expect(rbac.stderr).toContain("cannot verify pssl:6655: IC-NB is behind a command");
  expect(await run("az drain az1 --yes --force")).toMatchObject({ status: 0, stderr: "" });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
});

test("reports the standard error of a failed command, and omits it from a support bundle", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const viaSsh = await startSshAccess();
  const broken = viaSsh("unix:/s3cret");
  const { run } = writeConfig({
    ic: { nb: [broken, viaSsh(sandbox.icNb)], sb: sandbox.icSb },
    zones: { az1: { nb: broken } },
  });
  const file = join(createTempDirectory(), "bundle");
  const { stdout, stderr } = await run(`gather ${file}`);
  expect(stderr).toMatch(/NB of zone az1: .*exited with status 1: .*s3cret.*No such file or directory/);
  expect(stdout).toContain("2 databases");
  const bundle = gunzipSync(readFileSync(file)).toString();
  expect(bundle).toContain("command:ic.nb.2");
  expect(bundle).not.toMatch(/s3cret|socat/);
});

test("neither shell completion nor a remote in an option runs a command", async () => {
  const marker = join(createTempDirectory(), "marker");
  const touch = { command: ["touch", marker] };
  const { run } = writeConfig({ ic: { nb: touch, sb: touch }, zones: { az1: { nb: touch } } });
  expect((await run("completion-names zones-and-routers,switches,gateways")).stdout).toBe("az1\n");
  expect((await run("nbctl --db=command:ic.nb show")).stderr).toContain("no command is configured");
  expect(existsSync(marker)).toBe(false);
});

test.each([
  ["SIGINT", "sleep 600"],
  ["SIGKILL", "trap '' TERM; sleep 600"],
] as const)("%s ends a command that ignores its input: %s", async (signal, script) => {
  const pidfile = join(createTempDirectory(), "pid");
  writeFileSync(pidfile, "");
  const command = ["sh", "-c", `head -c1 >/dev/null; ${script} & echo $! >"$0"; wait`, pidfile];
  const { env } = writeConfig({ ic: { nb: { command } } });
  const [file = "", ...args] = [...OVN_ICCTL_COMMAND, "nbctl", "show"];
  const child = spawn(file, args, { env });
  onTestFinished(() => void child.kill());
  const readPid = () => Number(readFileSync(pidfile, "utf8"));
  await waitUntil(() => readPid() > 0, "the command has started");
  // Ctrl-C signals a process group, and must leave the connection usable.
  const getProcessGroup = (pid = 0) => readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[4];
  expect(getProcessGroup(readPid())).not.toBe(getProcessGroup(child.pid));
  child.kill(signal);
  expect(await once(child, "close")).toEqual([null, signal]);
  await waitForProcessExit(readPid());
});
