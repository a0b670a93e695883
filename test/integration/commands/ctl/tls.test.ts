// Tests the TLS options with the cases from packages/ovsdb-client-ts/test/transport.

import { existsSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Certificates, Server } from "#client/test/fixtures/index";
import { makeCertificates, makeTempDirectory, startStandalone } from "#client/test/fixtures/index";
import { expireWaits } from "#test/harness/expiring-waits";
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
    schema: "/usr/share/ovn/ovn-ic-nb.ovsschema",
    tls: pki,
    extraSchemas: ["ovn-ic-sb", "ovn-nb", "ovn-sb"].map((name) => `/usr/share/ovn/${name}.ovsschema`),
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
