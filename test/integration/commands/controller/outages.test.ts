import { symlinkSync, writeFileSync } from "node:fs";
import type { Server } from "node:http";
import { createServer } from "node:http";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { makeCertificates } from "#client/test/fixtures/index";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import {
  buildDaemonEnv,
  createTempDirectory,
  DetachedDaemon,
  OVN_IC_COMMAND,
  runProgram,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"], northd: false });
});
afterAll(() => sandbox?.stop());

function getDatabaseEnv(): NodeJS.ProcessEnv {
  const az1 = sandbox.azs.get("az1");
  return { ...sandbox.env, OVN_NB_DB: az1?.nb, OVN_SB_DB: az1?.sb };
}

const warnings = (daemon: DetachedDaemon) =>
  daemon.log.filter((line) => /^[a-z_]+\|(WARN|ERR|EMER)\|/.test(line));

test("an unreachable database is logged once with its impact and appears in status", async () => {
  const directory = createTempDirectory();
  const socket = join(directory, "ic-sb.sock");
  const args = ["-vconsole:off", `--ic-sb-db=unix:${socket}`];
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args, databases: getDatabaseEnv() });
  await waitUntil(() => warnings(daemon).length > 0, "there is a warning");
  const output = /^ovn_ic\|WARN\|(OVN_IC_Southbound has been disconnected for \d+ s \(.*\)): (.*)$/.exec(
    warnings(daemon)[0] ?? "",
  );
  expect(output?.[1]).toContain(`(unix:${socket}: No such file or directory)`);
  expect(output?.[2]).toBe("synchronization and gateway failover are suspended");
  const { stdout } = await daemon.appctl("status");
  expect(stdout).toMatch(
    /^Status: active\nnot connected: OVN_IC_Southbound \(unix:.*: No such file or directory\)\n$/,
  );
  const attempts = () => daemon.log.filter((line) => line.includes(`${socket}: connecting...`)).length;
  symlinkSync(sandbox.icSb.replace("unix:", ""), socket);
  await waitUntil(
    () => daemon.log.some((line) => /^ovn_ic\|INFO\|OVN_IC_Southbound reconnected/.test(line)),
    "the database is reconnected",
  );
  expect(attempts()).toBeGreaterThan(2);
  expect(await daemon.appctl("status")).toMatchObject({ stdout: "Status: active\n" });
  expect(warnings(daemon)).toHaveLength(1);
});

test("status and a metric show that writes are suspended after an IC database is replaced", async () => {
  const nbctl = (...args: readonly string[]) => sandbox.run("ovn-nbctl", [...args], "az1");
  const mark = ["--", "set", "Logical_Switch", "ts1", "other_config:interconn-ts=ts1"];
  const diagnostic = ["--", "set", "NB_Global", ".", "external_ids:interconn-nb=another"];
  await nbctl("ls-add", "ts1", "--", "lsp-add", "ts1", "own", ...mark, ...diagnostic);
  const args = ["-vconsole:off", "--metrics-listen=0"];
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args, databases: getDatabaseEnv() });
  const status = async () => (await daemon.appctl("status")).stdout;
  await waitUntil(
    async () => /^Status: active\n.* lacks this zone's transit switch ts1: /.test(await status()),
    "the status reports the problem",
  );
  const address = /metrics at (\S+)$/m.exec(daemon.log.join("\n"))?.[1] ?? "";
  const metrics = await (await fetch(address)).text();
  expect(metrics).toContain('ovn_ic_findings{reason="ic-nb-recreated"} 1');
  await nbctl("remove", "NB_Global", ".", "external_ids", "interconn-nb");
  await waitUntil(async () => (await status()) === "Status: active\n", "the daemon is active again");
});

/** Runs both the daemon and the `sync` command. The daemon runs in the background if `detach` is true. */
async function runDaemonAndSync(args: readonly string[], detach: boolean) {
  const env = buildDaemonEnv(createTempDirectory(), getDatabaseEnv());
  const forms = [detach ? ["--detach"] : [], ["sync"]];
  return Promise.all(
    forms.map(async (form) => {
      const ended = await runProgram([...OVN_IC_COMMAND, ...form, ...args], env);
      return { ...ended, name: form[0] === "sync" ? "ovn-icctl sync" : "ovn-ic" };
    }),
  );
}

test("invalid TLS files cause an error at startup", async () => {
  const { ca, clientKey, clientCert, otherClientKey } = await makeCertificates(createTempDirectory());
  const garbage = join(createTempDirectory(), "garbage.pem");
  writeFileSync(garbage, "no PEM\n");
  const remote = "ssl:127.0.0.1:1";
  const files = (key: string, certificate: string, authority: string) => [
    "-p",
    key,
    "-c",
    certificate,
    "-C",
    authority,
  ];
  const wrong: [string[], string][] = [
    [
      files("/nix/key", clientCert, ca),
      "cannot read the private key file /nix/key: No such file or directory",
    ],
    [
      files(clientKey, "/nix/cert", ca),
      "cannot read the certificate file /nix/cert: No such file or directory",
    ],
    [
      files(clientKey, clientCert, "/nix/ca"),
      "cannot read the CA certificate file /nix/ca: No such file or directory",
    ],
    [files(garbage, clientCert, ca), `the private key file ${garbage} contains no usable key`],
    [files(clientKey, garbage, ca), `the certificate file ${garbage} contains no certificate`],
    [files(clientKey, clientCert, garbage), `the CA certificate file ${garbage} contains no certificate`],
    [
      files(otherClientKey, clientCert, ca),
      `the private key ${otherClientKey} does not match the certificate ${clientCert}`,
    ],
    [[], "a private key must be configured to use TLS"],
  ];
  for (const [index, [tls, message]] of wrong.entries()) {
    for (const { name, ...ended } of await runDaemonAndSync(
      [...tls, `--ovnsb-db=${remote}`],
      index % 2 === 0,
    ))
      expect(ended).toEqual({ stdout: "", stderr: `${name}: ${remote}: ${message}\n`, status: 1 });
  }
  // The key and certificate files need not exist unless a remote uses TLS.
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { args: ["-vconsole:off", "-p", "/nix/key"] });
  expect(daemon.startResult).toMatchObject({ status: 0 });
});

/** Starts a server that does not implement OVSDB. */
async function startHttpPeer(): Promise<string> {
  const server: Server = createServer((_, response) => response.end("hello\n"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const address = server.address();
  return `tcp:127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
}

test("a non-OVSDB peer is reported in one line", async () => {
  const remote = await startHttpPeer();
  const output = `${remote}: the peer does not speak OVSDB: `;
  const env = buildDaemonEnv(createTempDirectory(), getDatabaseEnv());
  for (const form of [["sync"], ["sync", "--dry-run"], ["sync", "--timeout=0"]]) {
    const { stdout, stderr, status } = await runProgram(
      [...OVN_IC_COMMAND, ...form, `--ic-sb-db=${remote}`],
      env,
    );
    expect({ stdout, status }).toEqual({ stdout: "", status: 1 });
    expect(stderr).toMatch(
      /^ovn-icctl sync: not connected: OVN_IC_Southbound \(tcp:.*\); nothing was written\nhint: check the remotes:\n( {2}.*, from .*\n){4}$/,
    );
    expect(stderr).toContain(output);
  }
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, {
    args: ["-vconsole:off"],
    databases: { ...getDatabaseEnv(), OVN_IC_SB_DB: remote },
  });
  await waitUntil(() => warnings(daemon).length > 0, "there is a warning");
  expect(warnings(daemon)[0]).toMatch(/^ovn_ic\|WARN\|OVN_IC_Southbound has been disconnected/);
  expect(warnings(daemon)[0]).toContain(output);
  expect(daemon.log.filter((line) => /^\s+at /.test(line))).toEqual([]);
});
