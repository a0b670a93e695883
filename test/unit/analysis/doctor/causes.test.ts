import { expect, test } from "vitest";
import {
  applyMutes,
  DOCTOR_CHECKS,
  groupByCause,
  runChecks,
  selectWithEffects,
} from "#analysis/doctor/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { computeStatus } from "#analysis/status/status";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { STOPPED, UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addChassis, setEncapType } from "#test/unit/deployment/gateway-mutations";
import { buildTenantFixture, getTenantNames, releasePort } from "./tenant-fixture.ts";

const ALL = [1, 2, 3, 4, 5, 6];
const ON_GW3 = [5, 6];

const forTenants =
  (
    tenants: number[],
    mutate: (fixture: DeploymentFixture, names: ReturnType<typeof getTenantNames>) => unknown,
  ): FixtureMutation =>
  (fixture) =>
    tenants.map((tenant) => mutate(fixture, getTenantNames(tenant, 1)));
const release =
  (tenants: number[]): FixtureMutation =>
  (fixture) =>
    tenants.map((tenant) => releasePort(fixture, tenant));
const disable = (tenants: number[]) =>
  forTenants(tenants, (fixture, { port }) =>
    fixture.set("az1.nb", "Logical_Router_Port", port, { enabled: false }),
  );
const stopGateways =
  (...names: string[]): FixtureMutation =>
  (fixture) =>
    fixture.setLiveness("az1", { gateways: names.map((name) => ({ name, liveness: UNRESPONSIVE })) });
const unregister =
  (name: string): FixtureMutation =>
  (fixture) => {
    fixture.drop("ic.sb", "Gateway", name).drop("ic.sb", "Encap", name);
    fixture.drop("az2.sb", "Chassis", name).drop("az2.sb", "Encap", name);
  };
const deleteChassis =
  (name: string): FixtureMutation =>
  (fixture) =>
    unregister(name)(fixture.drop("az1.sb", "Chassis", name).drop("az1.sb", "Encap", name));
const loseGw3: FixtureMutation = (fixture) => {
  unregister("gw3")(fixture);
  forTenants(ON_GW3, (target, { switchPort }) =>
    target.set("az2.sb", "Port_Binding", switchPort, { chassis: null }),
  )(fixture);
};
const demoteGw3: FixtureMutation = (fixture) =>
  fixture.set("az1.sb", "Chassis", "gw3", { other_config: { "is-interconn": "false" } });
const stopController: FixtureMutation = (fixture) => fixture.stopController("az1");
const filterRoutes =
  (options: object): FixtureMutation =>
  (fixture) => {
    fixture.set("az1.nb", "NB_Global", "az1", { options }).drop("az1.nb", "Logical_Router_Static_Route");
    forTenants(ALL, (target, { router }) =>
      target.set("az1.nb", "Logical_Router", router, { static_routes: [] }),
    )(fixture);
  };
const changeMacs = forTenants(ALL, (fixture, { port }) =>
  fixture.set("az1.nb", "Logical_Router_Port", port, { mac: "aa:aa:aa:aa:bb:01" }),
);
const changeKeys = forTenants(ALL, (fixture, { transit }) =>
  fixture.set("az1.sb", "Datapath_Binding", transit, { tunnel_key: 100 + Number(transit.slice(2)) }),
);
const requirePaths = forTenants(ALL, (fixture, { transit, router }) => {
  const assertion = { from: `az2/${router.replace("lr1", "lr2")}`, to: `az1/${router}`, expect: "reachable" };
  const ids = { "ovn-ic-assertions-test": JSON.stringify([assertion]) };
  fixture.set("ic.nb", "Transit_Switch", transit, { external_ids: ids });
});

/** Builds the deployment with the databases of `zones`. The other zones are peers. */
function build(mutations: FixtureMutation[], zones = ["az1", "az2"]): DeploymentState {
  const fixture = buildTenantFixture(ALL.length, ON_GW3);
  for (const mutate of mutations) mutate(fixture);
  const { liveness, ...dumps } = fixture.dumps;
  const read = dumps.zones.filter(({ name }) => zones.includes(name ?? ""));
  return new DeploymentState({ ...dumps, zones: read, ...(read.length === 2 && liveness && { liveness }) });
}

const listFaults = (deployment: DeploymentState) =>
  diagnoseDeployment(deployment).findings.filter(({ severity }) => severity !== "note");

test.each<[string, FixtureMutation[], string[], string]>([
  ["no fault", [], [], "healthy"],
  ["no claim of any port", [release(ALL)], ["IC0404"], "failed"],
  ["no claim of any port of one gateway", [release(ON_GW3)], ["IC0404"], "failed"],
  ["no claim of some ports of a gateway", [release([1, 2])], ["IC0404"], "healthy"],
  ["no claim by a gateway, and of one other port", [release([1, ...ON_GW3])], ["IC0404", "IC0404"], "failed"],
  ["no claim, and one disabled port", [release(ALL), disable([1])], ["IC0404", "IC0412"], "failed"],
  ["no claim, with assertions", [release(ALL), requirePaths], ["IC0404", "IC0651"], "failed"],
  ["an unresponsive gateway", [release(ON_GW3), stopGateways("gw3")], ["IC0108"], "failed"],
  ["two unresponsive gateways", [release(ALL), stopGateways("gw1", "gw3")], ["IC0108", "IC0108"], "failed"],
  ["a deleted gateway", [release(ON_GW3), deleteChassis("gw3")], ["IC0415"], "failed"],
  [
    "the deletion of all gateways",
    [release(ALL), deleteChassis("gw1"), deleteChassis("gw3")],
    ["IC0101"],
    "failed",
  ],
  ["a gateway without ovn-is-interconn", [demoteGw3, loseGw3], ["IC0405"], "failed"],
  ["disabling all ports", [disable(ALL)], ["IC0412"], "failed"],
  ["disabling two ports", [disable([1, 2])], ["IC0412", "IC0412"], "healthy"],
  ["a stopped controller", [changeMacs, stopController], ["IC0215"], "failed"],
  [
    "a stopped ovn-northd",
    [changeKeys, (fixture) => fixture.setLiveness("az1", { northd: STOPPED })],
    ["IC0209"],
    "failed",
  ],
  ["a gateway that has only VXLAN", [setEncapType("gw3", "vxlan")], ["IC0650"], "failed"],
  [
    "a zone that has only VXLAN",
    [setEncapType("gw1", "vxlan"), setEncapType("gw3", "vxlan")],
    ["IC0105"],
    "failed",
  ],
  [
    "only VXLAN between two pairs of gateways",
    ["gw1", "gw2", "gw3"].map((gateway) => setEncapType(gateway, "vxlan")),
    ["IC0808", "IC0808"],
    "healthy",
  ],
  ["a zone that does not learn routes", [filterRoutes({ "ic-route-learn": "false" })], ["IC0656"], "failed"],
  ["a zone's deny list", [filterRoutes({ "ic-route-denylist": "10.0.2.0/24" })], ["IC0508"], "healthy"],
  ["wrong tunnel keys", [changeKeys], ["IC0804"], "failed"],
  ["a gateway that a stopped controller has not registered", [loseGw3, stopController], ["IC0215"], "failed"],
])("%s gives one finding for each cause", (_title, mutations, codes, state) => {
  const deployment = build(mutations);
  expect(listFaults(deployment).map(({ code }) => code)).toEqual(codes);
  expect(computeStatus(deployment).zones[0]?.state).toBe(state);
});

test.each([[["az1", "az2"]], [["az1"]], [["az2"]]])(
  "a zone without a claimed port has failed if %j can be read",
  (zones) => {
    const deployment = build([release(ALL)], zones);
    const status = computeStatus(deployment);
    expect(status.zones.find(({ zone }) => zone === "az1")).toMatchObject({
      state: "failed",
      text: expect.stringMatching(/^all 6 transit ports of zone az1 are down: not /),
      occurrences: { count: 6 },
    });
    expect(status.transits.map(({ state, cause }) => `${state} ${cause}`)).toEqual(
      ALL.map(() => "failed zone"),
    );
    expect(listFaults(deployment)).toHaveLength(1);
  },
);

test("a zone without a name and its suspended controller are one finding", () => {
  const controller = { ...UNRESPONSIVE, cause: "impaired" } as const;
  const removeName: FixtureMutation = (fixture) =>
    fixture.set("az1.nb", "NB_Global", "az1", { name: "" }).setLiveness("az1", { controller });
  const codes = listFaults(build([removeName])).map(({ code }) => code);
  expect(codes).toContain("IC0201");
  expect(codes).not.toContain("IC0205");
});

test("a zone whose assigned gateways have left its SB is not advised to make another chassis a gateway", () => {
  const addHypervisor = addChassis("hv9", "hypervisor");
  const faults = listFaults(build([addHypervisor, release(ALL), deleteChassis("gw1"), deleteChassis("gw3")]));
  expect(faults.find(({ code }) => code === "IC0101")).toMatchObject({
    text: "zone az1 is unreachable: it has no interconnection gateway (missing from its SB: gw1, gw3)",
    fix: [
      { host: "gw1", argv: expect.arrayContaining(["/var/log/ovn/ovn-controller.log"]), isInspection: true },
      { host: "gw1", argv: ["/usr/share/ovn/scripts/ovn-ctl", "start_controller"] },
    ],
  });
});

const misspellGateway = forTenants([2], (fixture, { port }) =>
  fixture.set("az1.nb", "Gateway_Chassis", port, { chassis_name: "gw11" }),
);

test.each<[string, FixtureMutation[], string]>([
  ["a misspelled gateway", [release([2]), misspellGateway], "unknown"],
  ["no claim of any port", [release(ALL)], "unknown"],
  ["a disabled port", [disable([2])], "healthy"],
])("if one tenant is selected, %s does not fail its zone", (_title, mutations, state) => {
  const { zones, transits } = computeStatus(selectDomains(build(mutations), { switches: ["ts2"] }));
  expect(zones[0]?.state).toBe(state);
  expect(transits).toMatchObject([{ state: "failed", cause: "tenant" }]);
});

test("a deleted gateway fails its zone if its tenants share a hub router", () => {
  const joinAtHub: FixtureMutation = (fixture) =>
    fixture
      .set("az2.nb", "Logical_Router", "t6-lr2", { ports: ["t6-lr2-ls1"] })
      .set("az2.nb", "Logical_Router", "t5-lr2", { ports: ["t5-lr2-ts5", "t5-lr2-ls1", "t6-lr2-ts6"] });
  const { zones } = computeStatus(build([joinAtHub, release(ON_GW3), deleteChassis("gw3")]));
  expect(zones[0]).toMatchObject({
    state: "failed",
    text: expect.stringContaining("2 transit ports use it"),
  });
});

test("a peer has not failed if only one tenant's port names an unregistered gateway", () => {
  const useHypervisor: FixtureMutation = (fixture) =>
    fixture
      .set("ic.sb", "Port_Binding", "ts2-az1", { gateway: "hv1" })
      .set("az2.sb", "Port_Binding", "ts2-az1", { chassis: null });
  const { zones, transits } = computeStatus(build([useHypervisor], ["az2"]));
  expect(zones.find(({ zone }) => zone === "az1")?.state).toBe("peer");
  expect(transits[1]).toMatchObject({ state: "failed", cause: "tenant" });
});

test("a peer whose ports name an unregistered gateway has failed", () => {
  const { zones } = computeStatus(build([loseGw3], ["az2"]));
  expect(zones.find(({ zone }) => zone === "az1")).toMatchObject({
    state: "failed",
    occurrences: { count: 2 },
  });
});

test("a combined finding has the rows and the paths of all its findings", () => {
  const [finding] = listFaults(build([release(ALL)]));
  expect(finding?.rows).toHaveLength(6);
  expect(finding?.paths).toMatchObject({ count: 12, transits: ALL.map((tenant) => `ts${tenant}`) });
  expect(finding?.occurrences?.examples).toHaveLength(3);
});

test("a mute of the cause leaves its effects visible", () => {
  const deployment = build([release(ON_GW3), stopGateways("gw3")]);
  const ids = listFaults(deployment).map(({ id }) => id);
  const mutes = [{ code: "IC0108", row: null, until: null, ids }];
  const { findings } = applyMutes(runChecks(deployment, DOCTOR_CHECKS), mutes, new Date()).diagnosis;
  expect(groupByCause(deployment, findings)[0]).toMatchObject({ code: "IC0404", occurrences: { count: 2 } });
});

test("a mute of a combined finding hides its effects and no other finding, until the cause is gone", () => {
  const faults = [release([1, ...ON_GW3])];
  const deployment = build([...faults, stopGateways("gw3")]);
  const { findings } = runChecks(deployment, DOCTOR_CHECKS);
  const ids = selectWithEffects(deployment, findings, ({ code }) => code === "IC0108").map(({ id }) => id);
  const listShown = (state: DeploymentState) =>
    applyMutes(runChecks(state, DOCTOR_CHECKS), [{ code: "IC0108", row: null, until: null, ids }], new Date())
      .diagnosis.findings.filter(({ severity }) => severity !== "note")
      .map(({ code, paths }) => `${code} ${paths?.transits}`);
  expect(listShown(deployment)).toEqual(["IC0404 ts1"]);
  expect(listShown(build(faults))).toEqual(["IC0404 ts1", "IC0404 ts5", "IC0404 ts6"]);
});

test("selecting a stopped controller does not select the changes that wait for it", () => {
  const deployment = build([changeMacs, stopController]);
  const { findings } = runChecks(deployment, DOCTOR_CHECKS);
  const selected = selectWithEffects(deployment, findings, ({ code }) => code === "IC0215");
  expect(selected.map(({ code }) => code)).toEqual(["IC0215"]);
});

test("selecting one port of a combined finding selects no other port", () => {
  const deployment = build([release(ALL)]);
  const { findings } = runChecks(deployment, DOCTOR_CHECKS);
  expect(selectWithEffects(deployment, findings, (finding) => finding === findings[0])).toEqual([
    findings[0],
  ]);
});

test("the route explain command for a tenant's filter has the rejected prefix and the tenant's switch", () => {
  const breakFilter = forTenants([3], (fixture, { port }) =>
    fixture.set("az1.nb", "Logical_Router_Port", port, {
      options: { "ic-route-filter-learn": "10.0.0.0/88" },
    }),
  );
  const { findings } = runChecks(build([breakFilter]), DOCTOR_CHECKS);
  const { fix = [] } = findings.find(({ code }) => code === "IC0501") ?? {};
  expect(fix.at(-1)).toEqual({
    zone: null,
    argv: ["ovn-icctl", "route", "explain", "10.0.2.0/24", "--switch=ts3"],
  });
});

test("a missing return route between zones with static routes is reported for its router", () => {
  const fixture = buildTenantFixture(1);
  const options = { "ic-route-adv": "false", "ic-route-learn": "false" };
  for (const zone of ["az1", "az2"] as const) fixture.set(`${zone}.nb`, "NB_Global", zone, { options });
  fixture
    .drop("ic.sb", "Route")
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", {
      external_ids: { "ic-learned-route": undefined },
    })
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  expect(runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS).findings).toMatchObject([
    {
      code: "IC0601",
      zone: "az2",
      degrades: "no-routes",
      text: expect.stringContaining("router lr2 in az2 has no static route back to az1"),
      fix: [{ argv: ["ovn-nbctl", "lr-route-list", expect.any(String)] }],
    },
  ]);
});

test("a path that several findings of one cause break is counted once", () => {
  const deployment = build([disable([1])]);
  const [finding] = runChecks(deployment, DOCTOR_CHECKS).findings;
  const branches = ["a", "b"].flatMap((id) =>
    finding ? { ...finding, id, causedBy: ["gateway-not-bound az1 gw1" as const] } : [],
  );
  expect(groupByCause(deployment, branches)).toMatchObject([
    { occurrences: { count: 2 }, paths: { count: 2 } },
  ]);
});

const UNTESTED = { state: "unknown", text: "was not probed", hint: "probe it" } as const;

test.each<[string, ComponentLiveness[], string[]]>([
  ["two gateways that respond", [WORKING, WORKING], ["bfd/show"]],
  ["two gateways that were not probed", [UNTESTED, UNTESTED], ["grep", "start_controller", "bfd/show"]],
  ["one gateway that responds", [WORKING], ["grep", "start_controller", "lrp-set-gateway-chassis"]],
])("suggests BFD for an unclaimed port only if it can be the cause: %s", (_, states, commands) => {
  const assignGateways: FixtureMutation = (fixture) => {
    const { port } = getTenantNames(1, 1);
    const gateways = states.map((liveness, i) => ({ name: i === 0 ? "gw1" : "gw3", liveness }));
    fixture.setLiveness("az1", { gateways });
    if (gateways.length > 1)
      fixture
        .add("az1.nb", "Gateway_Chassis", { name: "standby", chassis_name: "gw3", priority: 0 })
        .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port, "standby"] });
  };
  const finding = listFaults(build([release([1]), assignGateways])).find(({ code }) => code === "IC0404");
  expect(finding?.fix.map(({ argv }) => argv[argv[0] === "grep" ? 0 : 1])).toEqual(commands);
});
