// Tests the TLS options with the cases from packages/ovsdb-client-ts/test/transport.

import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Certificates, Server } from "#client/test/fixtures/index";
import { makeCertificates, makeTempDirectory, startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { expireWaits } from "#test/harness/expiring-waits";
import { IS_NATIVE, programCommand } from "#test/harness/programs/built-programs";
import { OVN_IC_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { builtProgramRunner } from "#test/oracle/commands/ctl/implementation";

let dir: string;
let pki: Certificates;
let server: Server;
let remote: string;
let clientTlsOptions: readonly string[];

beforeAll(async () => {
  dir = makeTempDirectory();
  pki = await makeCertificates(dir);
  server = await startStandalone({
    schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`,
    tls: pki,
    extraSchemas: ["ovn-ic-sb", "ovn-nb", "ovn-sb"].map((name) => `${OVN_DATA_DIR}/${name}.ovsschema`),
  });
  remote = server.remotes.ssl ?? "";
  clientTlsOptions = ["-p", pki.clientKey, "-c", pki.clientCert];
});

afterAll(async () => {
  await server.stop();
  rmSync(dir, { recursive: true });
});

/** Runs the `show` command. NODE_EXTRA_CA_CERTS adds the test CA to the CAs that are trusted by default. */
function runCtl(which: "nb" | "sb", ...args: string[]) {
  const environment = { PATH: process.env.PATH ?? "", NODE_EXTRA_CA_CERTS: pki.ca };
  return builtProgramRunner(which, [`--db=${remote}`, ...clientTlsOptions, ...args, "show"], environment);
}

const SUCCESS = { stdout: "", stderr: "", status: 0 };
const connectionFailure = (which: "nb" | "sb", reason: string) => ({
  stdout: "",
  status: 1,
  stderr: `ovn-ic-${which}ctl: ${remote}: database connection failed (${reason})\n`,
});

test.each(["nb", "sb"] as const)(
  "ovn-ic-%sctl: an empty CA file trusts no CA, including the public ones",
  async (which) => {
    const empty = join(dir, "empty.pem");
    writeFileSync(empty, "");
    expect(await runCtl(which, "-C", pki.ca)).toEqual(SUCCESS);
    const reason = `the CA certificate file ${empty} contains no certificate`;
    expect(await runCtl(which, "-C", empty)).toEqual(connectionFailure(which, reason));
    expect(await runCtl(which, `--bootstrap-ca-cert=${empty}`)).toEqual(connectionFailure(which, reason));
  },
);

test("--bootstrap-ca-cert rejects a dangling symlink", async () => {
  const link = join(dir, "dangling.pem");
  symlinkSync(join(dir, "nowhere.pem"), link);
  expect(await runCtl("nb", `--bootstrap-ca-cert=${link}`)).toEqual(
    connectionFailure("nb", `cannot read the CA certificate file ${link}: No such file or directory`),
  );
  expect(existsSync(link)).toBe(false);
});

const HOSTNAME_MISMATCH_MESSAGE =
  "the server's certificate is not trusted: the certificate is valid for IP Address:127.0.0.1, DNS:localhost, not db.example.org";

test.each(["nb", "sb"] as const)("ovn-ic-%sctl: --ssl-check-name", async (which) => {
  const name = "--ssl-server-name=db.example.org";
  expect(await runCtl(which, "-C", pki.ca, name)).toEqual(SUCCESS);
  expect(await runCtl(which, "-C", pki.ca, "--ssl-check-name")).toEqual(SUCCESS);
  expect(await runCtl(which, "-C", pki.ca, "--ssl-check-name", "--ssl-server-name=localhost")).toEqual(
    SUCCESS,
  );
  expect(await runCtl(which, "-C", pki.ca, "--ssl-check-name", name)).toEqual({
    ...connectionFailure(which, ""),
    stderr: expect.stringContaining(`database connection failed (${HOSTNAME_MISMATCH_MESSAGE}`),
  });
});

test.each([
  ["ovn-ic sync", ["sync", "--once"], ["--ic-nb-db", "--ic-sb-db", "--ovnnb-db", "--ovnsb-db"]],
] as const)("%s: --ssl-check-name", async (_, words, databases) => {
  const remotes = databases.map((option) => `${option}=${remote}`);
  const run = (...more: string[]) =>
    expireWaits(/^sync: .*certificate/, () =>
      runProgram([
        ...OVN_IC_COMMAND,
        ...words,
        ...remotes,
        ...clientTlsOptions,
        "-C",
        pki.ca,
        "--ssl-check-name",
        ...more,
      ]),
    );
  expect((await run("--ssl-server-name=localhost")).stderr).not.toContain("certificate");
  const { stderr, status } = await run("--ssl-server-name=db.example.org");
  expect(stderr).toContain(HOSTNAME_MISMATCH_MESSAGE);
  expect(status).not.toBe(0);
});

// The values of ovsdb-server(1) in Open vSwitch 3.1 and 4.0, and of this package's manual pages.
test.each([
  "--ssl-protocols=TLSv1,TLSv1.1,TLSv1.2",
  "--ssl-protocols=TLSv1.2 TLSv1.3",
  "--ssl-protocols=TLSv1.2-TLSv1.3",
  "--ssl-protocols=TLSv1.2+",
  "--ssl-ciphersuites=TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256",
  "--ssl-server-name=localhost",
  "--ca-cert=none",
])("%s connects", async (option) => {
  expect(await runCtl("nb", "-C", pki.ca, option)).toMatchObject({ status: 0 });
});

test("--bootstrap-ca-cert with an existing file connects", async () => {
  expect(await runCtl("nb", `--bootstrap-ca-cert=${pki.ca}`)).toEqual(SUCCESS);
});

test.each([
  "DEFAULT:@SECLEVEL=2",
  "DEFAULT@SECLEVEL=1",
  "@SECLEVEL=0:HIGH",
  "HIGH:!aNULL:!MD5",
  "HIGH,!aNULL !MD5",
])("--ssl-ciphers=%s connects with TLS 1.2", async (ciphers) => {
  expect(await runCtl("nb", "-C", pki.ca, "--ssl-protocols=TLSv1.2", `--ssl-ciphers=${ciphers}`)).toEqual(
    SUCCESS,
  );
});

test("security level 3 connects in the Node.js build, and the executable rejects it", async () => {
  const reason =
    'invalid ssl-ciphers "DEFAULT:@SECLEVEL=3": only the Node.js build supports security levels above 2';
  expect(await runCtl("nb", "-C", pki.ca, "--ssl-ciphers=DEFAULT:@SECLEVEL=3")).toEqual(
    IS_NATIVE ? connectionFailure("nb", reason) : SUCCESS,
  );
});

test.each([
  ["ssl-ciphers", "no-such-cipher"],
  ["ssl-ciphers", "@SECLEVEL=2"],
  ["ssl-ciphers", "DEFAULT:@SECLEVEL=9"],
  ["ssl-ciphersuites", "TLS_NO_SUCH_SUITE"],
])("the daemon does not start with --%s=%s, and names the option", async (option, value) => {
  const args = [`--ic-nb-db=${remote}`, ...clientTlsOptions, "-C", pki.ca, `--${option}=${value}`];
  expect(await runProgram([...OVN_IC_COMMAND, ...args])).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`invalid ${option} "${value}"`),
  });
});

test.each([
  ["ovn-ic", ["-v"], []],
  ["ovn-ic-nbctl", ["-v"], ["ts-add", "ts1"]],
  ["ovn-icctl", ["sync", "--json"], []],
] as const)(
  "%s does not print a key that is given in place of its file name",
  async (program, before, after) => {
    const key = readFileSync(pki.clientKey, "utf8");
    for (const option of [[`--private-key=${key}`], ["-p", key], ["-c", "-p", key], [`--config=${key}`]]) {
      const { stdout, stderr, status } = await runProgram([
        ...programCommand(program),
        ...before,
        ...option,
        ...after,
      ]);
      expect(status).toBe(1);
      expect(stdout + stderr).toMatch(/expected a file name|requires a value/);
      expect(stdout + stderr).not.toContain(key.split("\n")[1]);
    }
  },
);

test("the server logs no error after a command has exited", async () => {
  await using quiet = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`, tls: pki });
  const command = [
    ...programCommand("ovn-ic-nbctl"),
    `--db=${quiet.remotes.ssl}`,
    ...clientTlsOptions,
    "-C",
    pki.ca,
  ];
  // The fixture's own test of the port is not a TLS client.
  await expect
    .poll(() => readFileSync(quiet.log, "utf8"), { timeout: 20_000 })
    .toContain("connection dropped");
  const start = readFileSync(quiet.log, "utf8").length;
  // Each command makes the server notice the end of the previous connection.
  for (const args of [["ts-add", "ts1"], ["ts-list"], ["ts-list"], ["ts-list"]])
    expect(await runProgram([...command, ...args])).toEqual({ ...SUCCESS, stdout: expect.any(String) });
  expect(readFileSync(quiet.log, "utf8").slice(start)).not.toMatch(/(stream_ssl|jsonrpc|reconnect)\|WARN/);
});
