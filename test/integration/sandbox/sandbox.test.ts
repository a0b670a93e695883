import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { formatError } from "#commands/shared/hints";
import type { Sandbox, SandboxOptions } from "#sandbox/index";
import { identifyProcess, startSandbox } from "#sandbox/index";
import { findInstallation } from "#sandbox/installation";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { ensureOvnRoot, findOvnProgram } from "#test/harness/programs/ovn-releases";
import { createTestDirectory, findProcessesUnder } from "../sandbox-helpers.ts";

async function start(options: SandboxOptions = {}): Promise<Sandbox> {
  const sandbox = await startSandbox(options);
  onTestFinished(() => sandbox.stop());
  return sandbox;
}

test("starts two zones with northd and OVN's ovn-ic, and stop leaves nothing behind", async () => {
  const sandbox = await start({
    routes: true,
    controllers: new Map([["az1", "c"] as const, ["az2", "c"] as const]),
  });
  expect(await sandbox.run("ovn-ic-sbctl", ["show"])).toBe("availability-zone az1\navailability-zone az2\n");
  for (const az of ["az1", "az2"]) {
    const global = await sandbox.run(
      "ovn-nbctl",
      ["--bare", "--columns=name,options", "list", "NB_Global"],
      az,
    );
    expect(global.split("\n")[0]).toBe(az);
    expect(global).toContain("ic-route-adv=true");
    expect(global).toContain("ic-route-learn=true");
    expect(await sandbox.run("ovn-appctl", ["-t", "ovn-northd", "status"], az)).toBe("Status: active\n");
  }
  const pids = [...sandbox.processes.values()].map((process) => process.pid);
  expect([...sandbox.processes.keys()].sort()).toEqual([
    "az1/nb",
    "az1/northd",
    "az1/ovn-ic",
    "az1/sb",
    "az2/nb",
    "az2/northd",
    "az2/ovn-ic",
    "az2/sb",
    "ic-nb",
    "ic-sb",
  ]);
  await sandbox.stop();
  expect(pids.map(identifyProcess)).toEqual(pids.map(() => undefined));
  expect(findProcessesUnder(sandbox.dir)).toEqual([]);
  expect(() => readdirSync(sandbox.dir)).toThrow("ENOENT");
});

test("defaults to no route options or controllers, uses the given zone names and initialises SB without northd", async () => {
  const sandbox = await start({ azs: ["eu-west.1"], northd: false });
  expect([...sandbox.processes.keys()].sort()).toEqual(["eu-west.1/nb", "eu-west.1/sb", "ic-nb", "ic-sb"]);
  expect(await sandbox.run("ovn-nbctl", ["get", "NB_Global", ".", "options"], "eu-west.1")).toBe("{}\n");
  expect(
    await sandbox.run("ovn-sbctl", ["--bare", "--columns=_uuid", "list", "SB_Global"], "eu-west.1"),
  ).not.toBe("");
  expect(sandbox.env.OVN_NB_DB_eu_west_1).toBe(sandbox.azs.get("eu-west.1")?.nb);
  await expect(sandbox.run("ovn-nbctl", ["show"], "us")).rejects.toThrow(
    'unknown zone "us": this sandbox has eu-west.1',
  );
});

test("concurrent sandboxes are isolated", async () => {
  const [first, second] = await Promise.all([start(), start()]);
  await first.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  expect(await second.run("ovn-ic-nbctl", ["ts-list"])).toBe("");
  await first.stop();
  expect(await second.run("ovn-nbctl", ["get", "NB_Global", ".", "name"], "az2")).toBe("az2\n");
});

test("a stopped sandbox's directory can be reused and keeps user files", async () => {
  const dir = createTestDirectory();
  await (await start({ dir, azs: ["az1"], northd: false })).stop();
  expect(readdirSync(dir)).toEqual([]);
  const sandbox = await start({ dir, azs: ["az1"], northd: false });
  writeFileSync(join(dir, "notes"), "mine");
  await sandbox.stop();
  expect(readdirSync(dir)).toEqual(["notes"]);
  await expect(startSandbox({ dir })).rejects.toThrow(`--dir ${dir}: directory is not empty`);
});

test("rejects a directory in use without disturbing its sandbox", async () => {
  const sandbox = await start({ azs: ["az1"], northd: false });
  await expect(startSandbox({ dir: sandbox.dir })).rejects.toMatchObject({
    message: `--dir ${sandbox.dir}: a sandbox is already running there`,
    hints: [`use another directory, or run ovn-icctl sandbox --stop ${sandbox.dir}`],
  });
  await sandbox.run("ovn-nbctl", ["show"], "az1");
  // If two sandboxes start in the same directory at the same time, exactly one succeeds.
  const dir = join(createTestDirectory(), "new");
  const tries = await Promise.allSettled([1, 2].map(() => start({ dir, azs: ["az1"], northd: false })));
  expect(tries.map((result) => result.status).sort()).toEqual(["fulfilled", "rejected"]);
});

test.each([
  [{ azs: ["a/b"] }, '--zone a/b: invalid or reserved zone name: use letters, digits, "_", "." and "-"'],
  [{ azs: ["ic"] }, "--zone ic: invalid or reserved zone name"],
  [{ azs: [".."] }, "--zone ..: invalid or reserved zone name"],
  [{ azs: ["a", "a"] }, "--zone a: specified more than once"],
  [
    { azs: ["a.b", "a-b"] },
    "--zone a-b: shell variable suffix _a_b conflicts with zone a.b; rename one of the zones",
  ],
  [{ azs: [] }, "a sandbox requires at least one zone"],
  [{ controllers: new Map([["az3", "c"]]) }, '--controller az3=c: unknown zone "az3"'],
  [{ controllers: new Map([["az1", "builtin"]]) }, "ovnIc"],
  [{ ovnRoot: "/nonexistent" }, "--ovn-root /nonexistent: no such directory"],
  [{ schemas: "/nonexistent" }, "--schema-dir /nonexistent: no such directory"],
  [{ dir: `/tmp/${"x".repeat(90)}` }, "path is 15 bytes too long for unix sockets"],
  [{ dir: "/tmp/a,b" }, "OVSDB remotes cannot contain commas"],
  [{ dir: "/proc/nowhere" }, "--dir /proc/nowhere: no such file or directory"],
] satisfies [SandboxOptions, string][])(
  "what cannot be is refused with the reason: %j",
  async (options, message) => {
    await expect(startSandbox(options)).rejects.toThrow(message);
  },
);

test("lists all missing programs and schemas with their Debian packages", async () => {
  const ovnRoot = createTestDirectory();
  await expect(
    startSandbox({ ovnRoot, controllers: new Map([["az1", "c"]]) }).catch(formatError),
  ).resolves.toMatch(
    new RegExp(
      [
        `^not found in ${ovnRoot}: ovsdb-server, ovsdb-tool, .*ovn-northd, ovn-ic, .*ovn-ic-sb.ovsschema`,
        "\nhint: on Debian, run apt-get install .*openvswitch-common ovn-common ovn-central ovn-ic ovn-ic-db",
      ].join(".*"),
    ),
  );
});

test("a failed start stops its processes and reports the cause", async () => {
  const [dir, schemas] = [createTestDirectory(), createTestDirectory()];
  for (const name of ["ovn-nb", "ovn-ic-nb", "ovn-ic-sb"]) {
    symlinkSync(join(OVN_DATA_DIR, `${name}.ovsschema`), join(schemas, `${name}.ovsschema`));
  }
  writeFileSync(join(schemas, "ovn-sb.ovsschema"), '{"name": "OVN_Southbound"}');
  await expect(startSandbox({ dir, schemas })).rejects.toThrow(/^az\d\/sb exited.*database schema/s);
  expect(findProcessesUnder(dir)).toEqual([]);
  expect(readdirSync(dir)).toEqual([]);
});

test("startup can be aborted at any point", async () => {
  for (const milliseconds of [0, 20, 50, 80, 120]) {
    const dir = createTestDirectory();
    const started = startSandbox({ dir, signal: AbortSignal.timeout(milliseconds) });
    await started.then(
      (sandbox) => sandbox.stop(),
      (error: unknown) => expect(error).toMatchObject({ name: "TimeoutError" }),
    );
    expect(findProcessesUnder(dir)).toEqual([]);
    expect(readdirSync(dir)).toEqual([]);
  }
});

test("starting many zones emits no listener leak warning", async () => {
  const warnings: Error[] = [];
  const onWarning = (warning: Error) => void warnings.push(warning);
  process.on("warning", onWarning);
  try {
    const sandbox = await startSandbox({ azs: ["a", "b", "c", "d", "e", "f", "g"] });
    await sandbox.stop();
  } finally {
    process.off("warning", onWarning);
  }
  expect(warnings).toEqual([]);
});

test("a server that exits is reported and keeps its data on restart", async () => {
  const ended: string[] = [];
  const sandbox = await start({ azs: ["az1"], onUnexpectedExit: (process) => ended.push(process.name) });
  await sandbox.run("ovn-nbctl", ["ls-add", "ls1"], "az1");
  const nb = sandbox.processes.get("az1/nb");
  if (nb === undefined) throw new Error("there is no az1/nb");
  process.kill(nb.pid, "SIGKILL");
  await nb.ended;
  expect(ended).toEqual(["az1/nb"]);
  await nb.start();
  await sandbox.run("ovn-nbctl", ["--timeout=20", "--wait=sb", "ls-add", "ls2"], "az1");
  expect(
    await sandbox.run("ovn-sbctl", ["--bare", "--columns=_uuid", "list", "Datapath_Binding"], "az1"),
  ).toMatch(/^\S+\n\n\S+\n$/);
});

test("controllers start and stop individually, and a zone's second controller is standby", async () => {
  const sandbox = await start({ azs: ["az1"] });
  const first = await sandbox.startController("az1", "c");
  const second = await sandbox.startController("az1", "c");
  expect([first.name, second.name]).toEqual(["az1/ovn-ic", "az1/ovn-ic-2"]);
  await first.stop();
  expect([first.up, second.up]).toEqual([false, true]);
});

test("a controller that exits immediately fails with its own error message", async () => {
  const script = join(createTestDirectory(), "ovn-ic.cjs");
  writeFileSync(script, 'console.error("called with", process.argv.slice(2).join(" ")); process.exit(1);');
  const sandbox = await start({ azs: ["az1"], northd: false, ovnIc: [process.execPath, script] });
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  await expect(sandbox.startController("az1", "builtin")).rejects.toThrow(
    `called with --ovnnb-db=${nb} --ovnsb-db=${sb} --ic-nb-db=${sandbox.icNb} --ic-sb-db=${sandbox.icSb}`,
  );
});

test("an installation prefix comes first on PATH, except for programs that this project provides", async () => {
  const ovnRoot = createTestDirectory();
  for (const dir of ["bin", "sbin", "share"]) mkdirSync(join(ovnRoot, dir));
  symlinkSync(OVN_DATA_DIR, join(ovnRoot, "share/ovn"));
  for (const name of ["ovsdb-tool", "ovn-nbctl", "ovn-sbctl", "ovn-ic-nbctl", "ovn-ic-sbctl"] as const) {
    symlinkSync(findOvnProgram(name), join(ovnRoot, "bin", name));
  }
  symlinkSync(findOvnProgram("ovsdb-server"), join(ovnRoot, "sbin/ovsdb-server"));
  const sandbox = await start({ ovnRoot, azs: ["az1"], northd: false });
  const bin = join(sandbox.dir, "bin");
  expect(sandbox.env.PATH?.startsWith(`${bin}:`)).toBe(true);
  expect(readdirSync(bin).sort()).toEqual(["ovn-nbctl", "ovn-sbctl", "ovsdb-server", "ovsdb-tool"]);
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toBe("");
  await expect(sandbox.run("ovn-trace", [])).rejects.toThrow("not found in this OVN installation: ovn-trace");
});

test("takes the schemas from the prefix of the ovn-northd in PATH", () => {
  const prefix = join(ensureOvnRoot("25.03.0"), "usr");
  vi.stubEnv("PATH", join(prefix, "bin"));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(findInstallation().schemas.get("ovn-nb.ovsschema")).toBe(join(prefix, "share/ovn/ovn-nb.ovsschema"));
});

test("finds OVN's ovn-ic when this project's script or executable shadows it", () => {
  const ovnRoot = createTestDirectory();
  const upstreamProgram = join(ovnRoot, "bin/ovn-ic.distrib");
  const ownProgram = join(ovnRoot, "bin/ovn-ic");
  mkdirSync(join(ovnRoot, "bin"));
  const found = () => findInstallation(ovnRoot).programs.get("ovn-ic");
  symlinkSync(join(BIN_DIRECTORY, "ovn-ic"), ownProgram);
  expect(found()).toBeUndefined();
  symlinkSync(findOvnProgram("ovn-ic"), upstreamProgram);
  expect(found()).toBe(upstreamProgram);
});

test("runs programs from another system root with its loader and their original names", async () => {
  const ovnRoot = ensureOvnRoot("23.03.1");
  const sandbox = await start({ ovnRoot, azs: ["az1"], controllers: new Map([["az1", "c"]]) });
  const nb = sandbox.processes.get("az1/nb");
  expect(findProcessesUnder(sandbox.dir).find(({ pid }) => pid === nb?.pid)?.command).toContain("ld-linux");
  expect(await sandbox.run("ovn-nbctl", ["--version"])).toMatch(/^ovn-nbctl \d/);
  expect(await sandbox.run("ovn-ic-sbctl", ["show"])).toBe("availability-zone az1\n");
  await sandbox.stop();
  expect(findProcessesUnder(sandbox.dir)).toEqual([]);
});
