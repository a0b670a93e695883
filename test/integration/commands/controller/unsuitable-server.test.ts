// Uses a relay as IC-SB. The daemon can connect to a relay but can never use it. A cluster follower's local
// socket has the same limitation.

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startProxy, startRelay } from "#client/test/fixtures/index";
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { DetachedDaemon, OVN_IC_COMMAND } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";

let sandbox: Sandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ azs: ["az1"] });
});
afterAll(() => sandbox?.stop());

test("on a relay, the daemon stays idle, logs OVN's message, backs off and stops logging", async () => {
  const zone = sandbox.azs.get("az1");
  const source = { remote: sandbox.env.OVN_IC_SB_DB ?? "", database: "OVN_IC_Southbound" };
  const relay = await startRelay({ of: source });
  onTestFinished(() => relay.stop());
  const proxy = await startProxy({ target: relay.remote });
  onTestFinished(() => proxy.stop());
  const databases = {
    ...sandbox.env,
    OVN_NB_DB: zone?.nb,
    OVN_SB_DB: zone?.sb,
    OVN_IC_SB_DB: proxy.remote,
  };
  const daemon = await DetachedDaemon.start(OVN_IC_COMMAND, { databases });
  const suppressed = `reconnect|INFO|${proxy.remote}: continuing to reconnect in the background but suppressing further logging`;
  await waitUntil(() => daemon.log.includes(suppressed), `${suppressed}:\n${daemon.log.join("\n")}`);
  const output = daemon.log.filter((line) => line.includes(proxy.remote));
  expect(output).toContain(
    `ovsdb_cs|INFO|${proxy.remote}: relay database server cannot be a leader; trying another server`,
  );
  expect(output.length).toBeLessThan(30);
  const { connections } = proxy;
  await waitUntil(() => proxy.connections > connections, "the daemon reconnects");
  await waitUntil(() => proxy.connections > connections + 1, "the daemon reconnects again");
  expect(daemon.log.filter((line) => line.includes(proxy.remote))).toEqual(output);
  const { stdout } = await daemon.appctl("ic-sb-connection-status");
  expect(stdout).toBe("not connected\n");
});
