// Counts the connections and requests of commands, and runs them over links with a high latency.
import { afterAll, beforeAll, expect, test } from "vitest";
import type { DistantAccess } from "#test/harness/icctl/distant-deployment";
import { DistantDeployment } from "#test/harness/icctl/distant-deployment";
import { startMonitor } from "#test/harness/icctl/monitor";
import { OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import type { WanLink } from "#test/harness/wan/wide-area-network";

let deployment: DistantDeployment;
let plain: DistantAccess;
let encrypted: DistantAccess;

beforeAll(async () => {
  deployment = await DistantDeployment.start();
  plain = await deployment.connect("tcp");
  encrypted = await deployment.connect("ssl");
}, WAIT_TIMEOUT_MS);
afterAll(() => deployment?.stop(), WAIT_TIMEOUT_MS);

async function expectSuccess({ env }: DistantAccess, line: string): Promise<string> {
  const { status, stdout, stderr } = await runProgram([...OVN_ICCTL_COMMAND, ...line.split(" ")], env);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

/** Returns the number of requests with a method on each connection of a link. */
function countRequests({ connections }: WanLink, method: string): number[] {
  return connections.map(({ sent }) => sent.split(`"method":"${method}"`).length - 1);
}

test("an idle monitor opens no connections", async () => {
  const { network, env } = plain;
  const monitor = await startMonitor(env, "--interval=1");
  await expectEventually(() => monitor.read("ovn_ic_zone_state"), {
    "az1 healthy": 1,
    "az2 healthy": 1,
    "az3 healthy": 1,
  });
  const countConnections = () => network.links.map(({ connections }) => connections.length);
  const connections = countConnections();
  const timestamps = new Set<string>();
  await waitUntil(async () => {
    timestamps.add(JSON.stringify(await monitor.read("ovn_ic_analysis_timestamp_seconds")));
    return timestamps.size > 3;
  }, "the monitor has probed the servers three times");
  expect(countConnections()).toEqual(connections);
});

test.each([
  "status",
  "status --switch ts-t1",
  "attach az1/vpc-new ts-t1 --yes",
  "gateway drain az1-gw1 --yes",
])("%s opens at most two connections per server, and requests at most one schema on each", async (line) => {
  const { network } = plain;
  network.resetCounters();
  await expectSuccess(plain, line);
  const schemas = network.links.map((link) => countRequests(link, "get_schema"));
  const details = `schema requests by server and connection: ${JSON.stringify(schemas)}`;
  expect(Math.max(...schemas.map(({ length }) => length)), details).toBeOneOf([1, 2]);
  expect(Math.max(...schemas.flat()), details).toBeLessThanOrEqual(1);
});

const selectMembers = (index: number) =>
  [encrypted.icNb, encrypted.icSb].flatMap((links) => links[index] ?? []);

test.each([
  ["every server", "all", () => encrypted.network.links],
  ["only the leader", "leader", () => selectMembers(0)],
  ["only a follower", "follower", () => selectMembers(1)],
])("status and attach succeed if %s is 400 ms away", async (_, tag, listDistantLinks) => {
  encrypted.network.setLatency(400, listDistantLinks());
  const status = await expectSuccess(encrypted, "status");
  expect(status.match(/has 3 of 3 configured members up/g), status).toHaveLength(2);
  expect(await expectSuccess(encrypted, `attach az2/vpc-t1 ts-t1 --tag ${tag} --yes`)).toContain(
    "1 to change",
  );
});
