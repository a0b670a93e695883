// `ovn-icctl nbctl` and `sbctl` read the config file, and the replacements for OVN's programs do not.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getRestrictedAccess } from "#sandbox/directory";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

const SUCCESS = { status: 0, stderr: "" };
const failure = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });

test.each([
  ["nbctl", "icNb", "IC_NB_Global"],
  ["sbctl", "icSb", "IC_SB_Global"],
] as const)(
  "%s prefers options to the config file, and the config file to the environment",
  async (name, database, table) => {
    const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
    const env = {
      ...process.env,
      ...sandbox.env,
      OVN_IC_NB_DB: "unix:/from-env",
      OVN_IC_SB_DB: "unix:/from-env",
    };
    const run = (...args: string[]) => runProgram([...OVN_ICCTL_COMMAND, name, ...args, "list", table], env);
    expect(await run()).toMatchObject(SUCCESS);
    expect(await run("--db=unix:/from-option")).toMatchObject(failure("/from-option"));
    expect(await run("--config=/dev/null")).toMatchObject(failure("/from-env"));
    expect(await run("--config=/missing")).toMatchObject(failure("/missing: could not be read"));
    expect(await run("--config=/missing", `--db=${sandbox[database]}`)).toMatchObject(SUCCESS);
    expect(await run("--config=/missing", "--help")).toMatchObject(SUCCESS);

    const dropIn = programCommand(`ovn-ic-${name}`);
    expect(await runProgram([...dropIn, "show"], env)).toMatchObject(failure("/from-env"));
    expect(await runProgram([...dropIn, "--config=/dev/null", "show"], env)).toMatchObject(
      failure("unrecognized option"),
    );
  },
);

test("uses the TLS settings of the config file, unless an option overrides them", async () => {
  const sandbox = await startTestSandbox({ northd: false, rbac: true });
  const { icNb, tls } = getRestrictedAccess(sandbox.layout, "az2");
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(
    file,
    `[ic]\nnb = "${icNb}"\n[tls]\nprivate-key = "${tls.privateKey}"\ncertificate = "${tls.certificate}"\nca-cert = "${tls.caCert}"\n`,
  );
  const run = (...args: string[]) =>
    runProgram([...OVN_ICCTL_COMMAND, "nbctl", ...args, "--config", file, "ts-list"]);
  expect(await run()).toMatchObject(SUCCESS);
  expect(await run("--private-key=/missing.pem")).toMatchObject(failure("/missing.pem"));
});

test("applies the TLS settings of the config file to a remote from the environment", async () => {
  const sandbox = await startTestSandbox({ northd: false, rbac: true });
  const { icNb, tls } = getRestrictedAccess(sandbox.layout, "az2");
  const file = join(createTempDirectory(), "config.toml");
  writeFileSync(
    file,
    `[tls]\nprivate-key = "${tls.privateKey}"\ncertificate = "${tls.certificate}"\nca-cert = "${tls.caCert}"\n`,
  );
  const env = { ...process.env, OVN_IC_CONFIG: file, OVN_IC_NB_DB: icNb };
  expect(await runProgram([...OVN_ICCTL_COMMAND, "nbctl", "ts-list"], env)).toMatchObject(SUCCESS);
});
