// How the programs find the databases of a host if no option, config file or variable names them.

import { chmodSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeCertificates, startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { connect } from "#core/index";
import { resetDatabase } from "#test/harness/databases/reset";
import { installProgram, programCommand, programShellCommand } from "#test/harness/programs/built-programs";
import {
  createTempDirectory,
  OVN_ICCTL_COMMAND,
  runProgram,
  runSuccessfully,
} from "#test/harness/programs/ic-daemon";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

/** Creates the environment of a host whose ovn-ic-db-params.conf has the given text. */
function createHost(params: string, runDirectory = createTempDirectory()) {
  const directory = createTempDirectory();
  const file = join(directory, "ovn/ovn-ic-db-params.conf");
  mkdirSync(join(directory, "ovn"));
  writeFileSync(file, params);
  const env = {
    PATH: process.env.PATH,
    OVN_IC_CONFIG: "/dev/null",
    OVN_SYSCONFDIR: directory,
    OVN_RUNDIR: runDirectory,
  };
  const run = (args: readonly string[], variables = {}) =>
    runProgram([...OVN_ICCTL_COMMAND, ...args], { ...env, ...variables });
  return { file, env, run };
}

test("ovn-icctl uses the controller's remotes, and names the file first if they are foreign or missing", async () => {
  const sandbox = await startTwoSyncedZones();
  const marker = join(sandbox.dir, "executed");
  const params = `-vconsole:off --future-option $(touch ${marker})\n--ic-nb-db ${sandbox.icNb} -i${sandbox.icSb}\n`;
  const { file, run } = createHost(params, sandbox.azs.get("az1")?.dir);
  expect(await run(["sync"])).toMatchObject({ status: 0 });
  expect((await run(["status"])).stdout).toContain("IC databases: 1 transit switch");
  expect((await run(["nbctl", "ts-list"])).stdout).toContain("(ts1)");
  expect(existsSync(marker)).toBe(false);

  const firstStep = `\nNext: check the remotes:\n  IC-NB: ${sandbox.icNb}, from ${file}\n`;
  await resetDatabase(sandbox, "nb");
  for (const command of ["status", "doctor"]) expect((await run([command])).stdout).toContain(firstStep);
  await sandbox.processes.get("ic-nb")?.stop();
  for (const command of ["status", "doctor"]) expect((await run([command])).stdout).toContain(firstStep);
  expect((await run(["az", "drain", "--dry-run", "az1"])).stderr).toContain(`which come from ${file}`);
});

test("the file's TLS settings apply only to its remotes, and only ovn-icctl outside a sandbox reads it", async () => {
  const pki = await makeCertificates(createTempDirectory());
  const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`, tls: pki });
  onTestFinished(() => server.stop());
  const { env, run } = createHost(
    `--ic-nb-db=${server.remotes.ssl} -p ${pki.clientKey} -c ${pki.clientCert} -C ${pki.ca}`,
  );
  expect(await run(["nbctl", "show"])).toMatchObject({ status: 0 });
  expect((await run(["nbctl", "show"], { OVN_IC_NB_DB: server.remotes.ssl })).stderr).toContain(
    "a private key must be configured",
  );
  const socket = `${env.OVN_RUNDIR}/ovn_ic_nb_db.sock`;
  expect((await run(["nbctl", "show"], { OVN_IC_SANDBOX: "/sandbox" })).stderr).toContain(socket);
  expect((await runProgram([...programCommand("ovn-ic-nbctl"), "show"], env)).stderr).toContain(socket);
  const select = async () => {
    await using ic = await connect({ environment: env });
    await ic.select("icNb", "Transit_Switch");
  };
  await expect(select()).rejects.toThrow(socket);
});

test("status names the file if it has swapped the zone's NB and SB", async () => {
  const { icNb, icSb, azs } = await startTestSandbox({ azs: ["az1"], northd: false });
  const { nb, sb } = azs.get("az1") ?? {};
  const { file, run } = createHost(`--ic-nb-db=${icNb} --ic-sb-db=${icSb} --ovnnb-db=${sb} --ovnsb-db=${nb}`);
  expect((await run(["status"])).stdout).toContain(`Next: check the remotes:\n  NB: ${sb}, from ${file}\n`);
});

test("an invalid remote in the file is an error that names the file", async () => {
  const { file, run } = createHost("--ic-nb-db=$REMOTES");
  expect(await run(["status"])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`${file}: remote "$REMOTES"`),
  });
});

test("sync with a complete config file works although the controller's file is invalid", async () => {
  const { env } = await startTestSandbox({ azs: ["az1"], northd: false });
  const { run } = createHost("--ovnnb-db=$REMOTES");
  expect(await run(["sync"], { OVN_IC_CONFIG: env.OVN_IC_CONFIG })).toMatchObject({ status: 0 });
});

test("a socket of another user leads to a hint about its owner, and not to a restore", async () => {
  const { icNb, icSb } = await startTestSandbox({ azs: ["az1"], northd: false });
  const home = createTempDirectory();
  chmodSync(home, 0o755);
  const program = [
    "setpriv",
    "--reuid=65534",
    "--regid=65534",
    "--clear-groups",
    ...installProgram("ovn-icctl", home),
  ];
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    OVN_RUNDIR: home,
    OVN_IC_NB_DB: icNb,
    OVN_IC_SB_DB: icSb,
  };
  for (const args of [
    ["status"],
    ["doctor"],
    ["sync", `--ovnnb-db=${icNb}`, "--timeout=0"],
    ["az", "drain", "--dry-run", "az1"],
  ]) {
    const { stdout, stderr } = await runProgram([...program, ...args], env);
    expect(stdout + stderr).toContain("as the owner of the socket");
    expect(stdout + stderr).not.toMatch(/restor/i);
  }
});

test("the programs use the directories under /usr/local only while /var/run/ovn does not exist", async () => {
  const { icNb } = await startTestSandbox({ azs: ["az1"], northd: false });
  const layer = createTempDirectory();
  const script = `
    mkdir -p ${layer}/var/run/ovn ${layer}/etc/ovn
    ln -s ${icNb.replace("unix:", "")} ${layer}/var/run/ovn/ovn_ic_nb_db.sock
    echo --ic-sb-db=unix:other.sock >${layer}/etc/ovn/ovn-ic-db-params.conf
    mount -t tmpfs none /run
    mount -t overlay none -o lowerdir=${layer}:/usr/local /usr/local
    unset OVN_SYSCONFDIR
    ${programShellCommand("ovn-ic-nbctl")} ts-add ts1
    ${programShellCommand("ovn-icctl")} sbctl --config=/dev/null show 2>&1 | grep /usr/local/var/run/ovn/other.sock
    mkdir /run/ovn
    ${programShellCommand("ovn-ic-nbctl")} show 2>&1 | grep unix:/var/run/ovn/ovn_ic_nb_db.sock`;
  await runSuccessfully(["unshare", "--mount", "sh", "-ec", script]);
});
