// Tests `--ssl-groups` against servers that accept only one key exchange group.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { makeCertificates, startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { IS_NATIVE, programCommand, ROOT } from "#test/harness/programs/built-programs";
import {
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import { waitUntil } from "#test/harness/wait";

/** Starts a server for both IC databases. Open vSwitch has no option for the group, but OpenSSL has a setting. */
async function startServer(group: string) {
  const pki = await makeCertificates(createTempDirectory());
  const settings = join(pki.dir, "openssl.cnf");
  writeFileSync(
    settings,
    `openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n[c]\nGroups = ${group}\n`,
  );
  vi.stubEnv("OPENSSL_CONF", settings);
  const server = await startStandalone({
    schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`,
    extraSchemas: [`${OVN_DATA_DIR}/ovn-ic-sb.ovsschema`],
    tls: pki,
  }).finally(() => vi.unstubAllEnvs());
  onTestFinished(() => server.stop());
  const files = ["-p", pki.clientKey, "-c", pki.clientCert, "-C", pki.ca];
  return { dir: pki.dir, remote: server.remotes.ssl ?? "", files };
}

const NBCTL = programCommand("ovn-ic-nbctl");

test("each program offers the listed groups, and no other", async () => {
  const { dir, remote, files } = await startServer("P-521");
  const config = join(dir, "config.toml");
  const icctl = [
    ...programCommand("ovn-icctl"),
    "az",
    "list",
    `--ic-nb-db=${remote}`,
    `--ic-sb-db=${remote}`,
    ...files,
  ];
  const generator = [
    process.execPath,
    join(ROOT, "packages/ovsdb-client-ts/dist/generate/main.js"),
    "generate",
    remote,
  ];
  for (const groups of ["P-521", "X25519:P-256"]) {
    const option = `--ssl-groups=${groups}`;
    writeFileSync(config, `tls.ssl-groups = "${groups}"\n`);
    for (const command of [
      [...NBCTL, `--db=${remote}`, ...files, option, "show"],
      [...programCommand("ovn-ic-sbctl"), `--db=${remote}`, ...files, option, "show"],
      [...icctl, option],
      [...icctl, `--config=${config}`],
      [...generator, "--database=OVN_IC_Northbound", ...files, option],
    ]) {
      const { status, stderr } = await runProgram(command);
      expect(status === 0, `${command.join(" ")}\n${stderr}`).toBe(groups === "P-521");
    }
  }
  const args = [`--ic-nb-db=${remote}`, ...files, "--ssl-groups=P-521"];
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args });
  const isConnected = async () => (await daemon.appctl("ic-nb-connection-status")).stdout === "connected\n";
  await waitUntil(isConnected, "the daemon is connected");
});

test("one available group is enough, in any spelling", async () => {
  const { remote, files } = await startServer("P-256");
  for (const groups of [
    "X25519MLKEM768:X448:no-such-group:P-256",
    "secp256r1",
    "p-256:prime256v1",
    "?*X25519MLKEM768 / *P-256",
    "",
  ]) {
    const result = await runProgram([...NBCTL, `--db=${remote}`, ...files, `--ssl-groups=${groups}`, "show"]);
    expect(result, groups).toMatchObject({ status: 0, stderr: "" });
  }
  // Both runtimes offer P-256 by default.
  const other = await runProgram([...NBCTL, `--db=${remote}`, ...files, "--ssl-groups=P-384", "show"]);
  expect(other).toMatchObject({ status: 1 });
});

test.runIf(IS_NATIVE)("the executable connects with kube-ovn's group", async () => {
  // The group needs OpenSSL 3.5.
  vi.stubEnv("PATH", `${join(ensureOvnRoot("sid"), "wrappers/bin")}:${process.env.PATH}`);
  const { remote, files } = await startServer("X25519MLKEM768");
  const run = (groups: string) =>
    runProgram([...NBCTL, `--db=${remote}`, ...files, `--ssl-groups=${groups}`, "show"]);
  expect(await run("X25519MLKEM768")).toMatchObject({ status: 0 });
  expect(await run("X25519")).toMatchObject({ status: 1 });
});

// Later releases of Node.js can have more groups.
const lacksMlKem = process.versions.openssl.startsWith("3.0.");

test.each([
  ["no-such-group", "check the names"],
  ["auto", "check the names"],
  ["P-256:-P-256", "cannot be removed"],
  ...(IS_NATIVE ? [["x448:ffdhe2048", "the Node.js build, which has X448 and ffdhe2048"]] : []),
  ...(!IS_NATIVE && lacksMlKem
    ? [["X25519MLKEM768", "the standalone executable (Bun), which has X25519MLKEM768"]]
    : []),
])("the daemon does not start with --ssl-groups=%s", async (groups, advice) => {
  const { clientKey, clientCert, ca } = await makeCertificates(createTempDirectory());
  const args = ["--ic-nb-db=ssl:127.0.0.1:1", "-p", clientKey, "-c", clientCert, "-C", ca];
  expect(await runProgram([...OVN_IC_COMMAND, ...args, `--ssl-groups=${groups}`])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(advice),
  });
});
