// Databases that the config file reaches through a command.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { stringify } from "smol-toml";
import { expect, onTestFinished, test } from "vitest";
import { sampleCases } from "#test/harness/combinations";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { waitForProcessExit } from "#test/harness/programs/process";
import { startSshd } from "#test/harness/programs/sshd";
import { waitUntil } from "#test/harness/wait";
import { shareSandbox } from "#test/harness/zones/shared-sandbox";
import { listLearnedRoutes, startTwoZones } from "#test/harness/zones/zones";

const getEmptyZone = shareSandbox({ azs: ["az1"], northd: false });

function writeConfig(config: object) {
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(file, stringify(config), { mode: 0o600 });
  const env = { ...process.env, OVN_IC_CONFIG: file };
  return { env, run: (line: string) => runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], env) };
}

async function startSshAccess(mode?: "daemon") {
  const ssh = await startSshd(mode);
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
  expect(rbac.stderr).toContain("cannot verify pssl:6655: IC-NB is reached through a command");
  expect(await run("az drain az1 --yes --force")).toMatchObject({ status: 0, stderr: "" });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
});

test("reports the standard error of a failed command, and omits it from a support bundle", async () => {
  const sandbox = await getEmptyZone();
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

const MARKER = "EXAMPLE-MARKER";

/** A command for each kind of failure. All of them have the marker as an argument. */
const FAILING_COMMANDS = Object.entries({
  "exits with an error": ["sh", "-c", 'printf "first\\n\\"%s\\"; last\\n" "$0" >&2; exit 1'],
  "exits with status 0": ["sh", "-c", 'echo "$0" >&2'],
  "is killed": ["sh", "-c", 'echo "$0" >&2; kill $$'],
  "prints text": ["sh", "-c", 'echo "$0"; cat >/dev/null'],
  "prints invalid JSON": ["sh", "-c", 'echo "{$0}"; cat >/dev/null'],
  "prints an invalid request": ["sh", "-c", 'echo "{\\"method\\":\\"$0\\"}"; cat >/dev/null'],
  "cannot be run": [`/nonexistent/ssh ${MARKER}`],
  hangs: ["sh", "-c", 'echo "$0" >&2; cat >/dev/null'],
});

test.each(FAILING_COMMANDS)(
  "a support bundle omits the arguments of a command that %s",
  async (kind, argv) => {
    const sandbox = await getEmptyZone();
    const failing = { command: [...argv, MARKER] };
    const { icNb, icSb } = sandbox;
    const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
    const working = { command: ["socat", "-", icNb.replace("unix:", "UNIX-CONNECT:")] };
    const configs = [
      { ic: { nb: failing, sb: icSb }, zones: { az1: { nb, sb } } },
      { ic: { nb: icNb, sb: failing }, zones: { az1: { nb, sb } } },
      { ic: { nb: icNb, sb: icSb }, zones: { az1: { nb: failing, sb } } },
      { ic: { nb: icNb, sb: icSb }, zones: { az1: { nb, sb: failing } } },
      {
        ic: { nb: [failing, working], sb: [failing, failing] },
        zones: { "az 1": { nb, sb: [failing, failing] } },
      },
    ];
    // The kinds of failure take turns, so that a sample still has every configuration.
    const turn = FAILING_COMMANDS.findIndex(([name]) => name === kind);
    const bundles = sampleCases(configs, configs.length, turn).map(async (config) => {
      const file = join(createTempDirectory(), "bundle");
      await writeConfig(config).run(`gather ${file} --timeout ${kind === "hangs" ? 10 : 60}`);
      return gunzipSync(readFileSync(file)).toString();
    });
    for (const bundle of await Promise.all(bundles)) {
      expect(bundle).toMatch(/command:(ic|zones)\.[^:]+: /);
      expect(bundle).not.toContain(MARKER);
    }
  },
);

test("reads 12 zones through one sshd with the default MaxStartups", async () => {
  const sandbox = await getEmptyZone();
  const viaSsh = await startSshAccess("daemon");
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const zones = Array.from({ length: 12 }, (_, i) => [`az${i + 1}`, { nb: viaSsh(nb), sb: viaSsh(sb) }]);
  const ic = { nb: viaSsh(sandbox.icNb), sb: viaSsh(sandbox.icSb) };
  const file = join(createTempDirectory(), "bundle");
  const result = await writeConfig({ ic, zones: Object.fromEntries(zones) }).run(`gather ${file}`);
  expect(result).toMatchObject({ status: 0, stderr: "" });
  // A dropped control connection would appear only in the probe results.
  expect(gunzipSync(readFileSync(file)).toString()).not.toContain("the command exited");
});

test("zones that are queued behind a hanging host for longer than the timeout are read and probed", async () => {
  const [{ sandbox, settled }, viaSsh] = await Promise.all([startTwoZones(), startSshAccess("daemon")]);
  const host = createServer((socket) => socket.on("error", () => {}).resume());
  await once(host.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void host.close());
  const hanging = {
    command: ["ssh", "-F/dev/null", `-p${(host.address() as AddressInfo).port}`, "127.0.0.1"],
  };
  // The healthy zones wait 10 s for their control connections, and 20 s for their data connections.
  const zones = [
    ...Array.from({ length: 8 }, (_, i) => [`hanging${i}`, { nb: hanging, sb: hanging }]),
    ...[...sandbox.azs].map(([name, { nb, sb }]) => [name, { nb: viaSsh(nb), sb: viaSsh(sb) }]),
  ];
  const { run } = writeConfig({
    ic: { nb: sandbox.icNb, sb: sandbox.icSb },
    zones: Object.fromEntries(zones),
  });
  await settled();
  const { stdout, stderr } = await run("status -v --timeout 15");
  expect(stdout.match(/^az[12] +databases +healthy/gm)).toHaveLength(2);
  expect(stdout.match(/^az[12] +controller +working/gm)).toHaveLength(2);
  expect(stdout + stderr).not.toContain("command:zones.az");
}, 120_000);

test("a host key that is rejected for all databases is printed once on each stream", async () => {
  const sandbox = await getEmptyZone();
  const [ssh = "", ...args] = await startSshd();
  const rejected = { command: [ssh, "-oUserKnownHostsFile=/dev/null", "-oBatchMode=yes", ...args] };
  const zones = { az1: { nb: rejected, sb: [rejected, rejected] }, az2: { nb: rejected, sb: rejected } };
  const { run } = writeConfig({ ic: { nb: rejected, sb: sandbox.icSb }, zones });
  const count = (text: string) => text.split("Host key verification failed").length - 1;
  for (const line of ["status", "doctor", "route list", `gather ${join(createTempDirectory(), "bundle")}`]) {
    const { stdout, stderr } = await run(line);
    expect(count(stderr), line).toBe(1);
    expect(count(stdout), line).toBeLessThanOrEqual(1);
  }
});

test("a refusal for 30 zones with the same error prints the error once", async () => {
  const { sandbox, settled } = await startTwoZones();
  const failing = { command: ["sh", "-c", "echo login rejected >&2; exit 255"] };
  const zones = [
    ...[...sandbox.azs].map(([name, { nb, sb }]) => [name, { nb, sb }]),
    ...Array.from({ length: 30 }, (_, i) => [`remote${i}`, { nb: failing, sb: failing }]),
  ];
  const { run } = writeConfig({
    ic: { nb: sandbox.icNb, sb: sandbox.icSb },
    zones: Object.fromEntries(zones),
  });
  await settled();
  const { stdout, stderr } = await run("az drain az1 --dry-run");
  expect((stdout + stderr).match(/login rejected/g)).toHaveLength(1);
  expect(stdout + stderr).toContain("same error as above");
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
