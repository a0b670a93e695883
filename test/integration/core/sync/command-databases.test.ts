// How `ovn-icctl sync` finds its databases. The unit tests of `EndpointResolver` cover the order of precedence.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getDatabaseFile } from "#test/harness/databases/database-clients";
import { readTransactionLog } from "#test/harness/databases/transaction-log";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

const runSync = (environment: NodeJS.ProcessEnv, ...args: string[]) =>
  runProgram([...programCommand("ovn-icctl"), "sync", ...args], { PATH: process.env.PATH, ...environment });

test("without options, sync reconciles the only zone of the config file", async () => {
  const { env } = await startTestSandbox({ azs: ["az1"], northd: false });
  expect(await runSync({ OVN_IC_CONFIG: env.OVN_IC_CONFIG })).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^az1: /),
  });
});

test("with several zones in the config file, sync needs a zone or an NB", async () => {
  const { env, azs } = await startTestSandbox({ northd: false });
  const config = { OVN_IC_CONFIG: env.OVN_IC_CONFIG };
  expect(await runSync(config)).toEqual({
    status: 1,
    stdout: "",
    stderr:
      "ovn-icctl sync: several zones are configured, but none is selected: az1, az2\n" +
      `hint: the zones are listed in ${env.OVN_IC_CONFIG}\nhint: select one with --zone\n`,
  });
  const inAz2 = { status: 0, stdout: expect.stringMatching(/^az2: /) };
  expect(await runSync({ ...config, OVN_NB_DB: azs.get("az2")?.nb })).toMatchObject(inAz2);
  expect(await runSync(config, `--ovnnb-db=${azs.get("az2")?.nb}`)).toMatchObject(inAz2);
});

test("--zone selects the environment's zone by the name in its NB", async () => {
  const { env } = await startTestSandbox({ azs: ["az1"], northd: false });
  const environment = { ...env, OVN_IC_CONFIG: "/dev/null" };
  expect(await runSync(environment, "--zone=east")).toMatchObject({
    status: 1,
    stderr: 'ovn-icctl sync: unknown zone "east"\nhint: expected one of az1\n',
  });
  expect(await runSync(environment, "--zone=az1")).toMatchObject({ status: 0 });
});

test("the only zone of the config file is not the default if the local sockets belong to another zone", async () => {
  const { env, azs, icNb, icSb } = await startTestSandbox({ northd: false });
  const az2 = azs.get("az2");
  const config = join(createTempDirectory(), "config.toml");
  writeFileSync(
    config,
    `[ic]\nnb = "${icNb}"\nsb = "${icSb}"\n[zones.az2]\nnb = "${az2?.nb}"\nsb = "${az2?.sb}"\n`,
  );
  const onHostOfAz1 = { OVN_IC_CONFIG: config, OVN_RUNDIR: env["OVN_RUNDIR_az1"] };
  expect(await runSync(onHostOfAz1)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("the configured zone is az2, but the local sockets belong to az1"),
  });
  expect(await runSync(onHostOfAz1, "--zone=az2")).toMatchObject({ status: 0 });
});

test("sync with swapped IC remotes fails at once with 1", async () => {
  const { env, icNb, icSb } = await startTestSandbox({ azs: ["az1"], northd: false });
  expect(await runSync(env, `--ic-nb-db=${icSb}`, `--ic-sb-db=${icNb}`, "--timeout=0")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`IC-NB: ${icSb}, from the command line`),
  });
});

test("every transaction of sync to IC-SB names the zone", async () => {
  const { env, icSb } = await startTestSandbox({ azs: ["az1"], northd: false });
  await runSync(env);
  const comments = readTransactionLog(getDatabaseFile(icSb)).map(({ comment }) => comment);
  expect(new Set(comments.filter((text) => /^ovn-ic$/m.test(text)))).toEqual(new Set(["ovn-ic\nAZ az1"]));
});
