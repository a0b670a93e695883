import { dirname } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { connect } from "#core/index";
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
