// Plans moves onto gateways that have recorded faults. In az1, gw1 is active for tenant 1, and gw3 for tenant 2.
import { describe, expect, test } from "vitest";
import { applyTunnelMutes } from "#analysis/doctor/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { listGateways } from "#analysis/status/gateways";
import type { RecordedTunnel } from "#core/model/gateways/tunnel-record";
import { DeploymentState } from "#deployment/state/deployment-state";
import { attachRouter } from "#operations/attach/attach-router";
import { drainGateway } from "#operations/gateway/drain";
import type { ChangeResult } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine } from "#test/harness/analysis/fixture-mutations";
import { cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { down, NOW, record, up } from "#test/unit/analysis/doctor/cases/tunnels";
import { addTenant, buildTenantFixture } from "#test/unit/analysis/doctor/tenant-fixture";
import { addBfdPeer } from "#test/unit/deployment/gateway-mutations";

const createDeployment = cacheDeployments(useRuleDeployments());
const DRY_RUN = { dryRun: true, force: true };

/** The tunnel to gw2 that each gateway of az1 records, or `cut-off` if the gateway reaches no hypervisor. */
type Records = Readonly<Record<string, RecordedTunnel | "cut-off">>;

const addStandby =
  (port: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az1.nb", "Gateway_Chassis", { name: `${port}-gw3`, chassis_name: "gw3", priority: 0 })
      .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port, `${port}-gw3`] });

function buildState(records: Records, time = NOW): DeploymentState {
  const written = Object.entries(records).map(([name, entry]) =>
    entry === "cut-off"
      ? record(name, [up("gw2")], { time, bfd: { sessions: 1, up: 0 } })
      : record(name, [entry], { time }),
  );
  const mutate = combine(addStandby("lr1-ts1"), addBfdPeer, ...written);
  return new DeploymentState(mutate(buildTenantFixture(2, [2])).dumps);
}

async function openSession(records: Records) {
  const deployment = await createDeployment();
  deployment.state = buildState(records, Date.now());
  return deployment.openSession();
}

function listRefusals({ plan }: ChangeResult) {
  return plan.errors.filter(({ code }) => code === "IC0112" || code === "IC0114");
}

function listSuggestedDrains(state: DeploymentState): string[] {
  const fixes = diagnoseDeployment(state).findings.flatMap(({ fix }) => fix);
  return fixes.flatMap(({ argv }) => (argv[2] === "drain" ? argv.slice(3) : []));
}

const getPortState = (state: DeploymentState) =>
  listGateways(state).ports.find(({ name }) => name === "lr1-ts1")?.state;

const mute = (state: DeploymentState, id: string) =>
  applyTunnelMutes(state, [{ code: id.slice(0, id.indexOf(":")), row: null, until: null, ids: [id] }]);

describe.each<[string, Records, string]>([
  ["reaches no hypervisor", { gw3: "cut-off" }, "IC0114:gw3"],
  ["has a tunnel that is down", { gw3: down("gw2") }, "IC0112:gw2/gw3"],
])("a standby that %s", (_, records, id) => {
  test("refuses a drain, unless its finding is waived or muted", async () => {
    const session = await openSession(records);
    expect(diagnoseDeployment(buildState(records)).findings.map((finding) => finding.id)).toContain(id);
    expect(listRefusals(await drainGateway(session, "gw1", DRY_RUN))).toMatchObject([
      { waiver: id, text: expect.stringMatching(/repair 0 paths and break 2 paths/) },
    ]);
    for (const options of [{ allow: [id] }, { mutedFindings: [id] }])
      expect(listRefusals(await drainGateway(session, "gw1", { ...DRY_RUN, ...options }))).toEqual([]);
  });

  test("refuses the move of one tenant's port by attach", async () => {
    const spec = {
      zone: "az1",
      router: "lr1",
      transit: "ts1",
      gateways: [{ chassis: "gw3", priority: 5 }],
    };
    const result = await attachRouter(await openSession(records), spec, DRY_RUN);
    expect(listRefusals(result)).toMatchObject([{ waiver: id }]);
  });

  test("provides no failover, unless its finding is muted", () => {
    const state = buildState(records);
    expect([state, mute(state, id)].map(getPortState)).toEqual(["no-failover", "redundant"]);
  });
});

test.each<[string, Records, string]>([
  ["has no record", {}, "redundant"],
  ["drops only large packets", { gw3: { ...up("gw2"), dropsLargePackets: true } }, "redundant"],
  ["works, whereas the active gateway does not", { gw1: "cut-off", gw3: up("gw2") }, "down"],
  ["has failed like the active gateway", { gw1: "cut-off", gw3: "cut-off" }, "down"],
])("a drain is accepted if the standby %s", async (_, records, state) => {
  const result = await drainGateway(await openSession(records), "gw1", DRY_RUN);
  expect(result.plan.paths).toMatchObject([{ effect: "moved" }]);
  expect(listRefusals(result)).toEqual([]);
  expect(getPortState(buildState(records))).toBe(state);
});

/** Adds tenant 3, which `gateway` of az1 connects to gw4 of az2. */
function buildThreeTenants(gateway: string) {
  const fixture = buildTenantFixture(2, [2]);
  const encap = { _uuid: "gw4", type: "geneve", ip: "10.255.2.4" };
  for (const [sb, key] of [
    ["az1.sb", "is-remote"],
    ["az2.sb", "is-interconn"],
  ] as const)
    fixture
      .add(sb, "Encap", { ...encap, chassis_name: "gw4" })
      .add(sb, "Chassis", { name: "gw4", encaps: ["gw4"], other_config: { [key]: "true" } });
  fixture
    .add("ic.sb", "Encap", { ...encap, gateway_name: "gw4" })
    .add("ic.sb", "Gateway", { name: "gw4", availability_zone: "az2", encaps: ["gw4"] });
  addTenant(fixture, 3, { 1: gateway, 2: "gw4" });
  return fixture
    .add("az1.nb", "Gateway_Chassis", { name: "t3-lr1-ts3", chassis_name: gateway, priority: 1 })
    .set("az1.nb", "Logical_Router_Port", "t3-lr1-ts3", { gateway_chassis: ["t3-lr1-ts3"] });
}

test("a drain that would break the paths to another gateway is not suggested, unless that fault is muted", () => {
  // Tenant 1 moves from gw1 to gw3, and so does tenant 3, which gw1 still connects to gw4 of az2.
  const fixture = buildThreeTenants("gw1");
  const records = [
    record("gw1", [down("gw2", "no-route")]),
    record("gw3", [], { bfd: { sessions: 1, up: 0 } }),
  ];
  combine(addStandby("lr1-ts1"), addStandby("t3-lr1-ts3"), addBfdPeer, ...records)(fixture);
  const state = new DeploymentState(fixture.dumps);
  expect(listSuggestedDrains(state)).toEqual([]);
  expect(listSuggestedDrains(mute(state, "IC0114:gw3"))).toEqual(["gw1"]);
});

test("a standby provides failover if only its tunnel to another tenant's gateway is down", () => {
  const mutate = combine(
    addStandby("lr1-ts1"),
    addBfdPeer,
    record("gw3", [up("gw2"), down("gw4", "no-route")]),
  );
  const state = new DeploymentState(mutate(buildThreeTenants("gw3")).dumps);
  expect(diagnoseDeployment(state).findings.map(({ code }) => code)).toContain("IC0112");
  expect(getPortState(state)).toBe("redundant");
});
