import { dirname, join } from "node:path";
import { ConnectionError, OvsdbClient } from "ovsdb-client-ts";
import { expect, onTestFinished, test } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { connect, createController, SCHEMAS, simulateZone, syncZone } from "#core/index";
import { waitUntil } from "#test/harness/wait";
import { startTestSandbox, startTwoSyncedZones } from "#test/harness/zones/zones";

const listNames = (rows: readonly { readonly name: string }[]) => rows.map(({ name }) => name).sort();

test("select returns typed rows of the IC databases and of the selected zone", async () => {
  const { env: environment } = await startTwoSyncedZones();
  await using ic = await connect({ environment, zone: "az2" });
  expect(listNames(await ic.select("icSb", "Availability_Zone"))).toEqual(["az1", "az2"]);
  expect(listNames(await ic.select("icSb", "Gateway"))).toEqual(["gw1", "gw2"]);
  expect(await ic.select("icSb", "Route", [["nexthop", "==", "169.254.100.1"]])).toMatchObject([
    { ip_prefix: "10.0.1.1/24", transit_switch: "ts1" },
  ]);
  expect(listNames(await ic.select("nb", "NB_Global"))).toEqual(["az2"]);
  // @ts-expect-error: the table is in IC-SB
  await expect(ic.select("icNb", "Route")).rejects.toMatchObject({ code: "not-found" });

  await using withoutZone = await connect({ environment });
  await expect(withoutZone.select("nb", "NB_Global")).rejects.toMatchObject({ code: "invalid-argument" });
});

test("a transit switch is added and deleted by name, and a repeated call fails unless it is allowed", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await using ic = await connect({ environment: sandbox.env });
  await ic.addTransitSwitch("ts1");
  await ic.addTransitSwitch("ts2");
  await expect(ic.addTransitSwitch("ts1")).rejects.toMatchObject({ code: "already-exists" });
  await ic.addTransitSwitch("ts1", { mayExist: true });
  await ic.deleteTransitSwitch("ts1");
  await expect(ic.deleteTransitSwitch("ts1")).rejects.toMatchObject({ code: "unknown-transit-switch" });
  await ic.deleteTransitSwitch("ts1", { ifExists: true });
  await expect(ic.addTransitSwitch("")).rejects.toMatchObject({ code: "invalid-argument" });
  expect(await sandbox.run("ovn-ic-nbctl", ["ts-list"])).toMatch(/^\S+ \(ts2\)\n$/);
});

test("of several concurrent calls for one name, one succeeds and the others get the code for a repeated call", async () => {
  const { env: environment } = await startTestSandbox({ azs: ["az1"], northd: false });
  await using ic = await connect({ environment });
  const race = async (call: () => Promise<void>) => {
    const results = await Promise.allSettled([call(), call(), call()]);
    return results.map((result) => (result.status === "fulfilled" ? "ok" : result.reason.code)).sort();
  };
  expect(await race(() => ic.addTransitSwitch("ts1"))).toEqual(["already-exists", "already-exists", "ok"]);
  const unknown = "unknown-transit-switch";
  expect(await race(() => ic.deleteTransitSwitch("ts1"))).toEqual(["ok", unknown, unknown]);
});

test("connect names an unreachable IC database", async () => {
  const { env: environment } = await startTestSandbox({ azs: ["az1"], northd: false });
  await expect(connect({ environment, remotes: { icSb: "unix:/nonexistent" } })).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringMatching(/^cannot connect to IC-SB: .*unix:\/nonexistent/),
  });
});

test("calls fail during an outage, succeed after it, and fail after close", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const ic = await connect({ environment: sandbox.env });
  const server = sandbox.processes.get("ic-nb");
  await server?.stop();
  await expect(ic.select("icNb", "Transit_Switch")).rejects.toMatchObject({ code: "unreachable" });
  await server?.start();
  await ic.addTransitSwitch("ts1");
  await ic.close();
  await expect(ic.select("icNb", "Transit_Switch")).rejects.toMatchObject({ code: "closed" });
});

test("a replica reports a row that is added after its server restarts, and its iterator ends at close", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await using ic = await connect({ environment: sandbox.env });
  const replica = await (await ic.getOvsdbClient("icNb")).replica({ Transit_Switch: {} }).synced();
  const batches = replica.changes();
  const first = batches.next();
  const server = sandbox.processes.get("ic-nb");
  await server?.stop();
  await waitUntil(() => !replica.complete, "the replica reports the outage");
  await expect(ic.getOvsdbClient("icNb")).rejects.toMatchObject({ code: "unreachable" });
  await server?.start();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  expect((await first).value?.[0]?.new).toMatchObject({ name: "ts1" });
  await ic.close();
  expect(await batches.next()).toEqual({ done: true, value: undefined });
});

test("the iterator of a replica throws when a client that does not reconnect loses its server", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  await using client = await OvsdbClient.connect({
    remotes: sandbox.icNb,
    schema: SCHEMAS.icNb,
    retry: false,
  });
  const replica = await client.replica({ Transit_Switch: {} }).synced();
  const failure = expect(replica.changes().next()).rejects.toBeInstanceOf(ConnectionError);
  await sandbox.processes.get("ic-nb")?.stop();
  await failure;
});

test("a local server that has removed its socket is unreachable, not misconfigured", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const directory = dirname(sandbox.icNb.replace("unix:", ""));
  await using ic = await connect({ config: "/dev/null", environment: { OVN_RUNDIR: directory } });
  await sandbox.processes.get("ic-nb")?.stop();
  await expect(ic.select("icNb", "Transit_Switch")).rejects.toMatchObject({ code: "unreachable" });
});

test("a change whose reply is lost has an unknown outcome", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const proxy = await startProxy({ target: sandbox.icNb });
  onTestFinished(() => proxy.stop());
  await using ic = await connect({ environment: sandbox.env, remotes: { icNb: proxy.remote } });
  void proxy.cutWhen(({ from, text }) => from === "client" && text.includes('"insert"'));
  await expect(ic.addTransitSwitch("ts1")).rejects.toMatchObject({ code: "outcome-unknown" });
});

test("a half-open connection times out, and a later call replaces it", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const proxy = await startProxy({ target: sandbox.icNb });
  onTestFinished(() => proxy.stop());
  await using ic = await connect({
    environment: sandbox.env,
    remotes: { icNb: proxy.remote },
    timeout: 3000,
  });
  const { session } = await ic.connectTo("icNb");
  proxy.stall();
  await expect(ic.addTransitSwitch("ts1")).rejects.toMatchObject({
    code: "timeout",
    message: expect.stringMatching(/^cannot change IC-NB: .*replica not in sync/),
  });
  await waitUntil(() => session.state === "closed", "the client has dropped the connection");
  proxy.resume();
  await ic.addTransitSwitch("ts1");
});

test("a write that RBAC prohibits fails with permission-denied", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false, rbac: true });
  const port = /pssl:(\d+)/.exec(await sandbox.run("ovn-ic-nbctl", ["get-connection"]))?.[1];
  const locate = (file: string) => join(sandbox.layout.icDir, "..", file);
  await using ic = await connect({
    environment: sandbox.env,
    remotes: { icNb: `ssl:127.0.0.1:${port}` },
    tls: {
      privateKey: locate("az1/key.pem"),
      certificate: locate("az1/cert.pem"),
      caCert: locate("ic/ca-cert.pem"),
    },
  });
  await expect(ic.addTransitSwitch("ts1")).rejects.toMatchObject({ code: "permission-denied" });
});

test("a misplaced option is rejected instead of selecting the configured databases", async () => {
  const { env: environment } = await startTestSandbox({ azs: ["az1"], northd: false });
  await using ic = await connect({ environment });
  const icNb = "unix:/nonexistent";
  const calls = [
    // @ts-expect-error: the remotes belong in `remotes`
    () => connect({ environment, icNb }),
    // @ts-expect-error: the name of the database is misspelled
    () => connect({ environment, remotes: { icnb: icNb } }),
    // @ts-expect-error: `remotes` is an object
    async () => createController({ environment, remotes: icNb }),
    // @ts-expect-error: the dry run is `simulateZone`
    () => syncZone({ environment, dryRun: true }),
    // @ts-expect-error: the zone is an option
    () => simulateZone("az1"),
    // @ts-expect-error: the conditions are an array
    () => ic.select("icNb", "Transit_Switch", { name: "ts1" }),
  ];
  for (const call of calls)
    await expect(call(), String(call)).rejects.toMatchObject({ code: "invalid-argument" });
});
