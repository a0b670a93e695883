// The commands that read backups and copies of database files.
import { spawn } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Sandbox } from "#sandbox/index";
import { splitCommandLine } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { runOrThrow } from "#test/harness/programs/process";
import { setGateway, startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

const ZONE_FILES = ["az1/nb", "az1/sb", "az2/nb", "az2/sb"];
const ALL_FILES = ["ic/nb", "ic/sb", ...ZONE_FILES];

/** Runs `ovsdb-client backup` for each name, such as `az1/nb`, and returns the directory with the files. */
async function backUp(sandbox: Sandbox, names = ALL_FILES): Promise<string> {
  const { icNb, icSb, azs } = sandbox.layout;
  const directory = createTempDirectory();
  for (const servers of [{ name: "ic", nb: icNb, sb: icSb }, ...azs])
    for (const database of ["nb", "sb"] as const) {
      const name = `${servers.name}/${database}`;
      if (!names.includes(name)) continue;
      const file = join(directory, name);
      mkdirSync(dirname(file), { recursive: true });
      await runOrThrow(["sh", "-c", 'ovsdb-client backup "$0" >"$1"', servers[database], file]);
    }
  return directory;
}

async function startDeployment() {
  const zones = await startTwoZones();
  for (const n of [1, 2]) await setGateway(zones.sandbox, `az${n}`, `gw${n}`);
  await zones.settled();
  return { ...zones, run: (line: string) => runOvnIc(zones.sandbox, ...line.split(" ")) };
}

const containing = (text: string): unknown => expect.stringContaining(text);

test("backups and the files of running servers give the live results, with untested processes", async () => {
  const { sandbox, run } = await startDeployment();
  const backups = await backUp(sandbox);
  for (const directory of [backups, sandbox.layout.dir]) {
    for (const line of ["reachability", "route list", "trace az1/10.0.1.2 az2/10.0.2.2"]) {
      const { stdout, status } = await run(line);
      expect.soft(await run(`${line} --from ${directory}`), line).toMatchObject({ stdout, status });
    }
    expect
      .soft(await run(`snapshot diff ${directory}`))
      .toMatchObject({ stdout: "No differences.\n", status: 0 });
  }
  const { stdout, stderr, status } = await run(
    `status -v ${ALL_FILES.map((name) => `--from ${backups}/${name}`).join(" ")}`,
  );
  expect(status).toBe(0);
  expect(stdout).toMatch(/^Both zones are healthy/);
  expect(stdout.match(/(controller|ovn-northd|gateway gw\d) +not tested/g)).toHaveLength(6);
  expect(stderr).toMatch(/\/az2\/sb: SB of az2, last record 20\S+Z\n/);
  parseJsonOutput((await run(`status --json --from ${backups}`)).stdout);
  expect(parseJsonOutput((await run(`snapshot show ${backups}/az1/nb --json`)).stdout)).toMatchObject({
    databases: [
      { database: "icNb", reason: "not in these files" },
      { database: "icSb", reason: "not in these files" },
      { zone: "az1", database: "nb", lastRecordTime: expect.any(String), rows: { Logical_Router: 1 } },
      { zone: "az1", database: "sb", reason: "not in these files" },
    ],
  });
  expect(await run(`snapshot show ${backups} --table Logical_Flow`)).toMatchObject({ status: 1 });
});

test("an NB that was copied later shows a pending change, and the finding names that possibility", async () => {
  const { sandbox, nbctl, run } = await startDeployment();
  const backups = await backUp(sandbox);
  await nbctl("az1", "lr-route-add", "lr1", "10.99.0.0/16", "10.0.1.9");
  copyFileSync(join(await backUp(sandbox, ["az1/nb"]), "az1/nb"), join(backups, "az1/nb"));
  expect((await run(`doctor -v --from ${backups}`)).stdout).toMatch(
    /10\.99\.0\.0\/16.*copied at different times/,
  );
  await nbctl("az1", "lr-route-del", "lr1", "10.99.0.0/16", "--", "ls-add", "new");
  copyFileSync(join(await backUp(sandbox, ["az1/nb"]), "az1/nb"), join(backups, "az1/nb"));
  expect(parseJsonOutput((await run(`doctor --json --from ${backups}`)).stdout)).toMatchObject({
    findings: [{ code: "IC0209", severity: "warning" }],
  });
});

test("files without the IC databases show paths and port faults, and no outage of these databases", async () => {
  const { sandbox, nbctl, settled, run } = await startDeployment();
  const bundle = await backUp(sandbox, ZONE_FILES);
  const healthy = await run(`status --from ${bundle}`);
  expect(healthy.status).toBe(1);
  expect(healthy.stdout).toMatch(/^Status unknown: the IC databases are not in these files\./);
  expect(healthy.stdout).toContain(
    "Paths between zones: 2 reachable.\nPaths to peers: unknown without IC-SB.",
  );
  for (const line of ["status", "doctor", "topology", "route list", "gateway list"]) {
    const { stdout, stderr } = await run(`${line} --from ${bundle}`);
    expect.soft(stdout, line).toContain("not in these files");
    expect
      .soft(stdout + stderr, line)
      .not.toMatch(/\bdown\b|cannot read|not registered|without ports|No routes|Next:/);
  }

  await nbctl("az1", "lsp-set-enabled", "ts1-az1", "disabled");
  await settled();
  for (const names of [ZONE_FILES, ["az1/nb", "az1/sb"]]) {
    const { stdout } = await run(`doctor --json --from ${await backUp(sandbox, names)}`);
    expect(parseJsonOutput(stdout)).toMatchObject({ findings: [{ code: "IC0412", zone: "az1" }] });
  }
});

test("backups as a baseline show a loss, or name the zones whose paths they cannot compare", async () => {
  const { sandbox, nbctl, settled, run } = await startDeployment();
  const complete = [await backUp(sandbox), await backUp(sandbox, ZONE_FILES)];
  for (const baseline of complete)
    expect.soft(await run(`status --baseline ${baseline}`)).toMatchObject({ status: 0 });
  for (const names of [["az1/nb", "az1/sb"], ALL_FILES.slice(0, -1), ALL_FILES.slice(0, -2)])
    expect.soft(await run(`status --baseline ${await backUp(sandbox, names)}`), names.join()).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(
        /az2 +unknown +the paths to and from az2 cannot be compared: the baseline lacks its NB or SB/,
      ),
    });
  const ofOneZone = await backUp(sandbox, ["az1/nb", "az1/sb"]);
  expect.soft((await run(`doctor --baseline ${ofOneZone}`)).stdout).not.toContain("database servers");

  await nbctl("az1", "set", "Logical_Router", "lr1", "options:ic-route-deny-learn=10.0.2.0/24");
  await settled();
  const later = await backUp(sandbox, ZONE_FILES);
  for (const baseline of complete) {
    for (const line of ["doctor", `doctor --from ${later}`])
      expect
        .soft((await run(`${line} --baseline ${baseline}`)).stdout, line)
        .toContain("2 paths lost since the baseline (closed): Logical_Router lr1 was changed");
    expect
      .soft(await run(`snapshot diff ${baseline} ${later}`))
      .toMatchObject({ status: 2, stdout: containing("ic-route-deny-learn") });
  }
});

test("zones without datapaths are paired regardless of file names, and other files are skipped", async () => {
  const sandbox = await startTestSandbox();
  for (const zone of ["az1", "az2"]) await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
  const [backups, directory] = [await backUp(sandbox), createTempDirectory()];
  for (const [name, source] of Object.entries({ a: "az1/nb", b: "az2/sb", c: "az2/nb", d: "az1/sb" }))
    copyFileSync(join(backups, source), join(directory, name));
  writeFileSync(join(directory, "schema"), '{"name":"Other","tables":{}}');
  await runOrThrow(["ovsdb-tool", "create", join(directory, "other.db"), join(directory, "schema")]);
  symlinkSync(directory, join(directory, "loop"));
  symlinkSync("missing", join(directory, "dangling"));
  const { stdout, stderr } = await runOvnIc(sandbox, "snapshot", "show", directory);
  expect(stdout.match(/\/\w: \w+ of az\d/g)).toEqual([
    "/a: NB of az1",
    "/d: SB of az1",
    "/c: NB of az2",
    "/b: SB of az2",
  ]);
  expect(stderr).toBe("");
});

test("older, empty and damaged files are skipped, and a backup in place of a damaged file is incomplete", async () => {
  const { sandbox, nbctl, settled, run } = await startDeployment();
  const older = await backUp(sandbox);
  await nbctl("az1", "lr-route-add", "lr1", "10.99.0.0/16", "10.0.1.9");
  await settled();
  const directory = await backUp(sandbox);
  const nb = join(directory, "az1/nb.db");
  renameSync(join(directory, "az1/nb"), nb);
  // The copies have later modification times than the current files.
  const copies = { "az1/nb": `${nb}.backup1`, "az2/sb": `${directory}/a`, "ic/sb": `${directory}/z` };
  for (const [name, copy] of Object.entries(copies)) copyFileSync(join(older, name), copy);
  const schemaRecord = readFileSync(nb, "utf8").split("\n", 2).join("\n");
  writeFileSync(`${nb}.backup2`, `${schemaRecord}\n`);
  await runOrThrow(["ovsdb-tool", "join-cluster", `${nb}.joining`, "OVN_Northbound", "unix:a", "unix:b"]);

  const { stdout, stderr, status } = await run(`snapshot diff ${directory}`);
  expect({ stdout, status }).toEqual({ stdout: "No differences.\n", status: 0 });
  for (const file of [...Object.values(copies), `${nb}.backup2`, `${nb}.joining`])
    expect.soft(stderr).toMatch(new RegExp(`${file}[: ].*; skipped\n`));
  expect(stderr).toMatch(/skipped\novn-icctl: note: the files date from \S+ to \S+\n$/);

  const reason = `using the backup ${nb}.backup1, because ${nb} cannot be read`;
  for (const content of [`${schemaRecord}\ndamage\n`, "the end of a large file"]) {
    writeFileSync(nb, content);
    for (const line of ["reachability --from", "status --baseline"]) {
      const result = await run(`${line} ${directory}`);
      expect.soft(result.stdout, line).toMatch(new RegExp(`^Results are incomplete: ${reason}`));
      expect.soft(result.status, line).toBe(1);
    }
  }
  const json = await run(`status --json --from ${directory}`);
  expect(parseJsonOutput(json.stdout)).toMatchObject({ incompleteReasons: [reason] });
});

test("files of two deployments are an error, unless one is the backup of a recreated database", async () => {
  const first = await startTestSandbox({ azs: ["az1"] });
  const second = await startTestSandbox({ azs: ["az1"] });
  await first.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await second.run("ovn-ic-nbctl", ["init"]);
  const [older, newer] = [await backUp(first), await backUp(second)];
  for (const name of ["ic/nb", "az1/nb"]) {
    const files = [join(older, name), join(newer, name)];
    expect
      .soft(await runOvnIc(first, "status", ...files.map((file) => `--from=${file}`)))
      .toMatchObject({ status: 1, stdout: "", stderr: containing(`: ${files.join(" and ")}\n`) });
  }
  renameSync(join(newer, "ic/nb"), join(newer, "nb.db"));
  renameSync(join(older, "ic/nb"), join(newer, "nb.db.backup1"));
  expect((await runOvnIc(first, "snapshot", "show", newer)).stdout).toContain("/nb.db: IC-NB");
});

test("the file with the highest Raft index is used among those of one cluster", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const directory = createTempDirectory();
  const [behind, ahead] = [join(directory, "a.db"), join(directory, "b.db")];
  const source = join(await backUp(sandbox, ["ic/nb"]), "ic/nb");
  await runOrThrow(["ovsdb-tool", "create-cluster", ahead, source, `unix:${directory}/raft`]);
  const initial = readFileSync(ahead);
  // An election adds a log entry that has no time.
  const server = spawn("ovsdb-server", [ahead, `--unixctl=${directory}/ctl`], { stdio: "ignore" });
  onTestFinished(() => void server.kill());
  await expect.poll(() => readFileSync(ahead, "utf8")).toContain("commit_index");
  writeFileSync(behind, initial);
  expect((await runOvnIc(sandbox, "snapshot", "show", directory)).stdout).toContain(`${ahead}: IC-NB`);
});

test("ports without gateway chassis work if the other zone binds them, and a wrong copy is that zone's fault", async () => {
  const sandbox = await startTestSandbox();
  const nbctl = (zone: string, ...lines: string[]) =>
    sandbox.run("ovn-nbctl", splitCommandLine(`--wait=sb ${lines.join(" -- ")}`), zone);
  const sbctl = (zone: string, line: string) => sandbox.run("ovn-sbctl", splitCommandLine(line), zone);
  for (const n of [1, 2]) {
    const [zone, m] = [`az${n}`, 3 - n];
    await sbctl(
      zone,
      `chassis-add c${n} geneve 198.51.100.${n} -- set Chassis c${n} other_config:is-interconn=true`,
    );
    await sbctl(
      zone,
      `chassis-add c${m} geneve 198.51.100.${m} -- set Chassis c${m} other_config:is-remote=true`,
    );
    await nbctl(
      zone,
      "lr-add lr -- ls-add pods -- ls-add ts",
      "set Logical_Switch ts other_config:interconn-ts=ts other_config:requested-tnl-key=16711683",
      `lrp-add lr lr-pods 0a:00:00:00:0${n}:01 10.0.${n}.1/24 -- lsp-add pods pods-lr`,
      "set Logical_Switch_Port pods-lr type=router addresses=router options:router-port=lr-pods",
      `lsp-add pods pod${n} -- lsp-set-addresses pod${n} '0a:00:00:00:0${n}:02 10.0.${n}.2'`,
      `lrp-add lr lr-ts 0a:00:00:00:64:0${n} 100.88.0.${n}/16 -- lsp-add ts ts${n} -- lsp-add ts ts${m}`,
      `set Logical_Switch_Port ts${n} type=router addresses=router options:router-port=lr-ts options:requested-tnl-key=${n}`,
      `set Logical_Switch_Port ts${m} type=remote options:requested-chassis=c${m} options:requested-tnl-key=${m}`,
      `lsp-set-addresses ts${m} '0a:00:00:00:64:0${m} 100.88.0.${m}/16'`,
      `lr-route-add lr 10.0.${m}.0/24 100.88.0.${m}`,
    );
    await sbctl(zone, `lsp-bind pod${n} c${n} -- --may-exist lsp-bind ts${m} c${m}`);
  }
  const getStatus = async () =>
    (await runOvnIc(sandbox, "status", "--from", await backUp(sandbox, ZONE_FILES))).stdout;
  expect(await getStatus()).toMatch(/^Status unknown.*2 reachable/s);

  await nbctl("az1", "lsp-set-addresses ts2 '0a:00:00:00:64:09 100.88.0.2/16'");
  const withWrongMac = await getStatus();
  expect(withWrongMac).toMatch(/^az1 has failed.*zone az1 has 0a:00:00:00:64:09/s);
  expect(withWrongMac).not.toContain("ovn-icctl sync");

  await nbctl("az1", "lsp-set-addresses ts2 '0a:00:00:00:64:02 100.88.0.2/16'");
  await sbctl("az1", "chassis-del c2");
  expect(await getStatus()).toMatch(/^az1 has failed/);

  await nbctl("az1", "remove Logical_Switch_Port ts2 options requested-chassis");
  expect((await runOvnIc(sandbox, "doctor", "--from", await backUp(sandbox, ZONE_FILES))).stdout).toMatch(
    /az2: .*no gateway chassis/,
  );
});

test("a registered port without gateway chassis is up if the other zone pins it to a gateway", async () => {
  const { sandbox, nbctl, settled, run } = await startDeployment();
  await nbctl("az1", "set", "Logical_Switch_Port", "ts1-az2", "options:requested-chassis=gw2");
  await nbctl("az2", "lrp-del-gateway-chassis", "lr1-ts1", "gw2");
  await settled();
  const backups = await backUp(sandbox);
  for (const line of ["status", "gateway list"])
    expect.soft(await run(`${line} --from ${backups}`), line).toMatchObject({ status: 0 });
});

test("a cut last record is a warning, and earlier damage is an error with its offset", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  for (const name of ["first", "last"]) await sandbox.run("ovn-ic-nbctl", ["ts-add", name]);
  const file = join(createTempDirectory(), "copy.db");
  copyFileSync(join(sandbox.layout.icDir, "ovn_ic_nb_db.db"), file);
  const text = readFileSync(file, "latin1");
  const show = () => runOvnIc(sandbox, "snapshot", "show", file, "--table=Transit_Switch");

  truncateSync(file, statSync(file).size - 10);
  const cut = await show();
  expect(JSON.parse(cut.stdout)).toMatchObject({ row: { name: "first" } });
  expect(cut.stderr).toContain(
    `warning: ${file}: the last record, at offset ${text.lastIndexOf("OVSDB JSON")},`,
  );

  writeFileSync(file, text.replace('"first"', '"frist"'), "latin1");
  const offset = text.lastIndexOf("OVSDB JSON", text.indexOf('"first"'));
  expect(await show()).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringMatching(`${file}.*offset ${offset}\\b`),
  });
});

test("a cut backup counts as absent, and not as a database that was reset", async () => {
  const { sandbox, run } = await startDeployment();
  const backups = await backUp(sandbox);
  const file = join(backups, "ic/sb");
  truncateSync(file, statSync(file).size - 10);
  expect(await run(`status --from ${backups}`)).toMatchObject({
    stdout: containing("Status unknown: the IC-SB database is not in these files."),
    stderr: containing("is incomplete; skipped"),
  });
});

test("an archive, two baselines, an empty directory, mixed formats and the restore of a backup are rejected", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const backups = await backUp(sandbox);
  await run(`snapshot save ${backups}/a.snap`);
  await runOrThrow(["tar", "-czf", `${backups}/ic.tgz`, "-C", backups, "ic"]);
  const messages = {
    [`status --from ${backups}/ic.tgz`]: "unpack it first",
    [`doctor --baseline ${backups}/az1/nb --baseline ${backups}/az1/sb`]: "only one baseline is allowed",
    [`snapshot restore ${backups}/ic/nb`]: "ovsdb-client restore",
    [`status --from ${createTempDirectory()}`]: "contains no readable NB, SB, IC-NB or IC-SB database",
    [`status --from ${backups} --from ${backups}/a.snap`]: "cannot combine the snapshot",
    [`status --from ${backups} --from ${backups}/missing`]: "missing: could not be read",
  };
  for (const [line, message] of Object.entries(messages))
    expect.soft(await run(line), line).toMatchObject({ status: 1, stdout: "", stderr: containing(message) });
});
