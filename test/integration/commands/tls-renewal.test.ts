// Tests that the long-running programs outlast a half-finished renewal. The client library's key-pair.test.ts has
// the kinds of invalid files.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeCertificates, startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { startSandbox } from "#sandbox/index";
import { startMonitor } from "#test/harness/icctl/monitor";
import {
  buildDaemonEnv,
  createTempDirectory,
  OVN_IC_COMMAND,
  OVN_ICCTL_COMMAND,
  runSuccessfully,
} from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

const WARNING = "using the last valid key and certificate";

/** Starts a zone without a controller, and an IC-NB with TLS. */
async function startDatabases() {
  const pki = await makeCertificates(createTempDirectory());
  const sandbox = await startSandbox({ azs: ["az1"], northd: false });
  onTestFinished(() => sandbox.stop());
  const icNb = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`, tls: pki });
  onTestFinished(() => icNb.stop());
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const databases = {
    OVN_NB_DB: nb,
    OVN_SB_DB: sb,
    OVN_IC_NB_DB: icNb.remotes.ssl,
    OVN_IC_SB_DB: sandbox.icSb,
  };
  const env = buildDaemonEnv(pki.dir, databases);
  const caCert = join(pki.dir, "trusted.pem");
  copyFileSync(pki.ca, caCert);
  const args = ["-p", pki.clientKey, "-c", pki.clientCert, "-C", caCert];
  const addSwitch = (name: string) =>
    runSuccessfully(["ovn-ic-nbctl", `--db=${icNb.remotes.unix}`, "ts-add", name]);
  return { pki, icNb, env, caCert, args, addSwitch };
}

test.each([
  ["the daemon", [...OVN_IC_COMMAND, "--unixctl=none"]],
  ["sync --watch", [...OVN_ICCTL_COMMAND, "sync", "--watch"]],
])(
  "%s warns, reconnects with the old pair, and stops trusting a removed CA",
  async (_, [file = "", ...words]) => {
    const { pki, icNb, env, caCert, args, addSwitch } = await startDatabases();
    const child = spawn(file, [...words, ...args], { env, stdio: ["ignore", "ignore", "pipe"] });
    const closed = once(child, "close");
    onTestFinished(async () => {
      child.kill("SIGKILL");
      await closed;
    });
    let log = "";
    child.stderr.setEncoding("utf8").on("data", (text) => {
      log += text;
    });
    const waitForCopy = async (name: string) => {
      await addSwitch(name);
      const list = () => runSuccessfully(["ovn-nbctl", "ls-list"], env);
      await waitUntil(async () => (await list()).includes(`(${name})`), `the zone has the switch ${name}`);
    };
    await waitForCopy("before");
    copyFileSync(pki.otherClientKey, pki.clientKey);
    await icNb.restart();
    await waitForCopy("after");
    await waitUntil(() => log.includes(WARNING), "there is a warning");

    copyFileSync(pki.otherCa, caCert);
    await icNb.restart();
    await waitUntil(() => log.includes(caCert), "the server is rejected");
  },
);

test("the monitor warns, reconnects with the old pair, and reports the certificate of that pair", async () => {
  const { pki, icNb, env, args, addSwitch } = await startDatabases();
  const monitor = await startMonitor(env, "--interval=0.2", ...args);
  const listSubjects = async () =>
    Object.keys(await monitor.read("ovn_ic_certificate_expiry_timestamp_seconds")).join();
  expect(await listSubjects()).toContain("CN=client");
  copyFileSync(pki.otherClientCert, pki.clientCert);
  await waitUntil(() => monitor.readLog().includes(WARNING), "there is a warning");
  await icNb.restart();
  await addSwitch("after-renewal");
  const readTopology = async () => (await monitor.request("/api/v1/topology")).text();
  await waitUntil(async () => (await readTopology()).includes("after-renewal"), "the monitor has the switch");
  expect(await listSubjects()).toContain("CN=client");

  copyFileSync(pki.otherClientKey, pki.clientKey);
  await waitUntil(async () => (await listSubjects()).includes("CN=other-client"), "the new pair is reported");
});
