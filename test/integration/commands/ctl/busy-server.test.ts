import { OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { startStandalone } from "#client/test/fixtures/index";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { waitUntil } from "#test/harness/wait";
import { nbctl, startCtl } from "./programs.ts";

test("wait-until over TCP outlasts a silence that ends an ordinary connection", async () => {
  const server = await startStandalone({ schema: `${OVN_DATA_DIR}/ovn-ic-nb.ovsschema`, tcp: true });
  onTestFinished(() => server.stop());
  const { tcp = "" } = server.remotes;
  const waiting = startCtl(
    "ovn-ic-nbctl",
    tcp,
    "-vjsonrpc:console:dbg",
    "wait-until",
    "Transit_Switch",
    "ts1",
  );
  let log = "";
  waiting.process.stderr?.on("data", (text: string) => {
    log += text;
  });
  await waitUntil(() => log.includes("Transit_Switch"), "the program is connected");
  // This client has a longer probe interval than the default, so it disconnects after a program with the default.
  await using client = await OvsdbClient.connect({
    remotes: tcp,
    database: "OVN_IC_Northbound",
    probeInterval: 6000,
    retry: false,
  });
  await server.kill("SIGSTOP");
  await client.session.closed;
  await server.kill("SIGCONT");
  await nbctl(server.remote, "ts-add", "ts1");
  expect(await waiting.ended).toMatchObject({ status: 0 });
});
