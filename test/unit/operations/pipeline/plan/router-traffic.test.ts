/** Tests the plan of a change in the number of a router's gateway ports. */

import { assert, expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { listHosts } from "#analysis/reachability/losses/router-hosts";
import { findRedirectChassis } from "#core/model/gateways/chassis";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { formatAddress } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { Manifest } from "#operations/manifest/index";
import { createSignerFinder } from "#operations/manifest/waiver-signers";
import { planChange, SimulatedDeployment } from "#operations/pipeline/index";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  acl,
  addAcls,
  addChildren,
  addLoadBalancers,
  addSwitchPorts,
  combine,
  nat,
  route,
  setRelease,
  setRouterPort,
  setSb,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { buildState, requireZone } from "../fixture-states.ts";

let nextKey = 100;

const addDatapath =
  (table: "Logical_Router" | "Logical_Switch", name: string): FixtureMutation =>
  (fixture) =>
    fixture.add("az1.nb", table, { name }).add("az1.sb", "Datapath_Binding", {
      _uuid: name,
      tunnel_key: nextKey++,
      nb_uuid: labelToUuid("nb", table, name),
    });

const bind =
  (logical_port: string, datapath: string, columns: Row): FixtureMutation =>
  (fixture) =>
    fixture.add("az1.sb", "Port_Binding", { logical_port, datapath, tunnel_key: nextKey++, ...columns });

/** Connects a router to a switch. With a gateway, the port is the only gateway port of its router. */
function connect(router: string, ls: string, network: string, gateway?: string): FixtureMutation {
  const [name, link] = [`${router}-${ls}`, `${ls}-${router}`];
  const mac = `0a:00:00:00:00:${(nextKey++ % 256).toString(16).padStart(2, "0")}`;
  const redirect = { type: "chassisredirect", chassis: gateway };
  return combine(
    addChildren(1, router, "ports", "Logical_Router_Port", [{ name, mac, networks: [network] }]),
    addSwitchPorts(1, ls, {
      name: link,
      type: "router",
      addresses: ["router"],
      options: { "router-port": name },
    }),
    bind(name, router, { type: "patch", mac: [`${mac} ${network}`], options: { peer: link } }),
    bind(link, ls, { type: "patch", options: { peer: name } }),
    (fixture) =>
      gateway &&
      combine(
        (f) => f.add("az1.nb", "Gateway_Chassis", { name, chassis_name: gateway }),
        setRouterPort(1, name, { gateway_chassis: [name] }),
        bind(`cr-${name}`, router, redirect),
        bind(`cr-${link}`, ls, redirect),
      )(fixture),
  );
}

const addVm = (name: string, ls: string, address: string, chassis: string) =>
  combine(
    addSwitchPorts(1, ls, {
      name,
      addresses: [`0a:00:00:00:01:${(nextKey++ % 256).toString(16).padStart(2, "0")} ${address}`],
    }),
    bind(name, ls, { chassis }),
  );

const addNat = (router: string, ...rows: Row[]) => addChildren(1, router, "nat", "NAT", rows);

/** Router lre has the network `inner`, and an uplink on the switch `outer`, which has no localnet port. */
const EDGE = combine(
  createDeploymentWithVms,
  setRelease(1, "26.03.1"),
  addChassis("hv5", "hypervisor"),
  addChassis("gw3", "registered"),
  addDatapath("Logical_Router", "lre"),
  addDatapath("Logical_Switch", "inner"),
  addDatapath("Logical_Switch", "outer"),
  connect("lre", "inner", "10.6.0.1/24"),
  connect("lre", "outer", "198.51.100.10/24", "gw1"),
  addVm("web", "inner", "10.6.0.2", "hv5"),
  addVm("outside", "outer", "198.51.100.1", "gw1"),
  addChildren(1, "lre", "static_routes", "Logical_Router_Static_Route", [route("0.0.0.0/0", "198.51.100.1")]),
);
const OFF_GATEWAY = setSb(1, "Port_Binding", "outside", { chassis: "hv5" });

const addNeighbor = (gateway: string) =>
  combine(
    addDatapath("Logical_Router", "lrn"),
    addDatapath("Logical_Switch", "far"),
    connect("lrn", "far", "10.7.0.1/24"),
    connect("lrn", "outer", "198.51.100.11/24", gateway),
    addVm("client", "far", "10.7.0.2", "hv5"),
    addNat("lrn", nat("snat", "198.51.100.11", "10.7.0.0/24")),
    addNat("lre", nat("dnat_and_snat", "198.51.100.20", "10.6.0.2")),
  );

const attach = (router: string, gateway = "gw1"): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill: (txn) => {
    const chassis = txn.insert("Gateway_Chassis", { name: "new", chassis_name: gateway });
    const port = txn.insert("Logical_Router_Port", {
      name: "new",
      mac: "0a:00:00:00:02:01",
      networks: ["169.254.100.9/24"],
      gateway_chassis: [chassis],
    });
    const link = txn.insert("Logical_Switch_Port", {
      name: "ts1-new",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "new" },
    });
    for (const { _uuid, ports } of txn.find("Logical_Router", "name", router))
      txn.update("Logical_Router", _uuid, { ports: [...ports, port] });
    for (const { _uuid, ports } of txn.find("Logical_Switch", "name", "ts1"))
      txn.update("Logical_Switch", _uuid, { ports: [...ports, link] });
  },
});

const clearGateways = (port: string): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill: (txn) => {
    for (const { _uuid } of txn.find("Logical_Router_Port", "name", port))
      txn.update("Logical_Router_Port", _uuid, { gateway_chassis: [] });
  },
});

const addGateway = (port: string, gateway = "gw1", priority = 0): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill: (txn) => {
    const chassis = txn.insert("Gateway_Chassis", {
      name: `${port}-second`,
      chassis_name: gateway,
      priority,
    });
    for (const { _uuid } of txn.find("Logical_Router_Port", "name", port))
      txn.update("Logical_Router_Port", _uuid, { gateway_chassis: [chassis] });
  },
});

const WAIVER = "router-traffic=az1/lre";
const withVip = addLoadBalancers(1, "lre", {
  vips: { "198.51.100.80:80": "10.6.0.2:8080" },
  protocol: "tcp",
});
const FLOATING_IP = nat("dnat_and_snat", "198.51.100.20", "10.6.0.2");

test.each<[string, FixtureMutation[], string[]]>([
  ["a host on the uplink's gateway", [addNat("lre", FLOATING_IP), withVip], []],
  ["a host of the uplink on another chassis", [OFF_GATEWAY], [WAIVER]],
  ["such a host and a floating IP", [OFF_GATEWAY, addNat("lre", FLOATING_IP)], [WAIVER]],
  [
    "such a host behind ACLs that allow one port",
    [
      OFF_GATEWAY,
      addAcls(1, "outer", acl("from", "tcp.dst == 443", "allow-related"), acl("from", "ip", "drop")),
    ],
    [WAIVER],
  ],
  [
    "such a host on a release without the redirection",
    [OFF_GATEWAY, setRelease(1, "23.03.1"), (f) => f.drop("az1.sb", "Port_Binding", "cr-outer-lre")],
    [],
  ],
  ["a neighboring router on the same gateway", [addNeighbor("gw1")], []],
  ["a neighboring router on another gateway", [addNeighbor("gw3")], [WAIVER]],
  [
    "a NAT rule that its own check refuses",
    [addNat("lre", nat("snat", "203.0.113.5", "10.6.0.0/24"))],
    [expect.stringMatching(/^IC0623:/)],
  ],
])("a second gateway port, with %s", async (_, mutations, waivers) => {
  const { errors } = await planChange(buildState([EDGE, ...mutations]), { edits: [attach("lre")] });
  expect(
    errors.map(({ waiver }) => waiver),
    JSON.stringify(errors),
  ).toEqual(waivers);
});

test("only the manifest of a router can waive the loss of its traffic", async () => {
  const state = buildState([EDGE, OFF_GATEWAY]);
  const { errors } = await planChange(state, { edits: [attach("lre")] });
  const manifests = ["lre", "lr1"].map(
    (name): Manifest => ({ version: 1, name, zones: { az1: { routers: { [name]: null } } } }),
  );
  const listSigners = (changed: string) =>
    errors
      .map(createSignerFinder(state, manifests, new Map([[changed, { members: [], isShared: false }]])))
      .flatMap((signers) => signers.manifests);
  expect(["lre", "lr1"].map(listSigners)).toEqual([["lre"], []]);
});

test("a NAT rule that its own check refuses adds no flows to the router's other losses", async () => {
  const listErrors = async (...mutations: FixtureMutation[]) =>
    (await planChange(buildState([EDGE, OFF_GATEWAY, ...mutations]), { edits: [attach("lre")] })).errors;
  const errors = await listErrors(addNat("lre", nat("dnat", "203.0.113.5", "10.6.0.2")));
  expect(errors.map(({ waiver }) => waiver)).toEqual([expect.stringMatching(/^IC0623:/), WAIVER]);
  expect(errors.slice(1)).toEqual(await listErrors());
});

test.each<[string, string, FixtureMutation]>([
  ["nothing", "198.51.100.2", () => null],
  ["the router", "198.51.100.128", setRouterPort(1, "lre-outer", { networks: ["198.51.100.2/24"] })],
  ["a NAT rule", "198.51.100.128", addNat("lre", nat("dnat", "198.51.100.2", "10.6.0.2"))],
  ["a VIP", "198.51.100.128", addLoadBalancers(1, "lre", { vips: { "198.51.100.2:80": "10.6.0.2:8080" } })],
])("if %s has the address 198.51.100.2, the host that stands for the uplink is %s", (_, host, mutation) => {
  const { view } = requireZone(buildState([EDGE, mutation]));
  const hosts = [...view.nb.Logical_Router]
    .flatMap((router) => listHosts(view, router))
    .filter(({ label }) => label === "198.51.100.0/24");
  expect(hosts.map(({ address }) => formatAddress(address))).toEqual([host]);
});

test.each<[string, FixtureMutation, string[]]>([
  ["nothing else", () => null, []],
  ["SNAT", addNat("lre", nat("snat", "198.51.100.10", "10.6.0.0/24")), [WAIVER]],
  ["DNAT", addNat("lre", nat("dnat", "198.51.100.20", "10.6.0.2")), [WAIVER]],
  ["a VIP", withVip, [WAIVER]],
])("the loss of the last gateway port, with %s", async (_, mutation, waivers) => {
  const { errors } = await planChange(buildState([EDGE, mutation]), { edits: [clearGateways("lre-outer")] });
  expect([...new Set(errors.map(({ waiver }) => waiver))], JSON.stringify(errors)).toEqual(waivers);
});

test("a second gateway port does not silently separate two routers on different gateways", async () => {
  const mutations = [
    EDGE,
    addDatapath("Logical_Router", "lrn"),
    addDatapath("Logical_Switch", "far"),
    connect("lrn", "far", "10.7.0.1/24"),
    addVm("client", "far", "10.7.0.2", "hv5"),
    bind("cr-ts1-az1", "ts1", { type: "chassisredirect", chassis: "gw1" }),
  ];
  const simulation = new SimulatedDeployment(buildState(mutations));
  await simulation.apply(attach("lrn", "gw3"));
  await simulation.converge();
  const { errors, paths } = await planChange(simulation.getState(), { edits: [addGateway("lr1-ls1")] });
  expect(errors.map(({ code }) => code)).toContain("IC0428");
  expect(paths.map(({ grade }) => grade)).toContain("closed");
});

const centralize = (value: string): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill: (txn) => {
    for (const name of ["lre-outer", "new"])
      for (const { _uuid } of txn.find("Logical_Router_Port", "name", name))
        txn.update("Logical_Router_Port", _uuid, { options: new Map([["centralize_routing", value]]) });
  },
});

/** Applies edits, and returns the chassis to which the switch ports of lre are redirected. */
async function simulateRedirects(before: DeploymentState, ...edits: DatabaseEdit<"nb">[]) {
  const simulation = new SimulatedDeployment(before);
  for (const edit of edits) await simulation.apply(edit);
  await simulation.converge();
  const state = simulation.getState();
  const { view } = requireZone(state);
  return { state, redirects: ["outer-lre", "ts1-new"].map((name) => findRedirectChassis(view, name)?.name) };
}

test.each([
  ["25.03.0", "false", "gw3"],
  ["24.09.3", "false", undefined],
  ["24.03.6", "false", undefined],
  ["24.03.6", "true", "gw3"],
  ["24.03.5", "true", undefined],
])(
  "on %s with centralize_routing=%s, the switch port of an only gateway port is redirected to %s",
  async (release, option, chassis) => {
    const start = buildState([EDGE, setRelease(1, release)]);
    const { state, redirects } = await simulateRedirects(start, attach("lre", "gw3"), centralize(option));
    expect(redirects).toEqual([undefined, undefined]);
    const clear = async (port: string) => (await simulateRedirects(state, clearGateways(port))).redirects;
    expect(await clear("lre-outer")).toEqual([undefined, chassis]);
    expect(await clear("new")).toEqual([chassis && "gw1", undefined]);
  },
);

test("on 24.03, the redirection of a switch port follows a change of centralize_routing", async () => {
  const option = setRouterPort(1, "lre-outer", { options: { centralize_routing: "true" } });
  const start = buildState([EDGE, option, setRelease(1, "24.03.9")]);
  const disabled = await simulateRedirects(start, centralize("false"));
  expect(disabled.redirects[0]).toBeUndefined();
  expect((await simulateRedirects(disabled.state, centralize("true"))).redirects[0]).toBe("gw1");
});

test("a switch port that is redirected before its release follows its gateway", async () => {
  const start = buildState([EDGE, setRelease(1, "24.03.5")]);
  expect((await simulateRedirects(start, addGateway("lre-outer", "gw3"))).redirects[0]).toBe("gw3");
});

test.each([
  ["24.03.9", true],
  ["25.03.0", false],
])(
  "on %s, moving one of two routers of a zone to another gateway is refused: %s",
  async (release, isRefused) => {
    const start = buildState([
      createDeploymentWithVms,
      setRelease(1, release),
      addChassis("hv5", "hypervisor"),
      addChassis("gw3", "registered"),
      addDatapath("Logical_Router", "lrn"),
      addDatapath("Logical_Switch", "far"),
      connect("lrn", "far", "10.7.0.1/24"),
      addVm("client", "far", "10.7.0.2", "hv5"),
    ]);
    const { state } = await simulateRedirects(start, attach("lrn"));
    const edits = [addGateway("new", "gw3"), addGateway("lr1-ts1", "gw1", 5)];
    const { errors } = await planChange(state, { edits });
    expect(errors.some(({ code }) => code === "IC0428")).toBe(isRefused);
  },
);

test.each([
  ["26.09.0", "broken"],
  ["26.09.90", "unknown"],
])(
  "on %s, a change that hits a limitation is refused, and its paths are then %s",
  async (release, verdict) => {
    const pinned = [
      EDGE,
      setRelease(1, release),
      addDatapath("Logical_Router", "lrn"),
      addDatapath("Logical_Switch", "far"),
      connect("lrn", "far", "10.7.0.1/24"),
      addVm("client", "far", "10.7.0.2", "hv5"),
      bind("cr-ts1-az1", "ts1", { type: "chassisredirect", chassis: "gw1" }),
    ];
    const simulation = new SimulatedDeployment(buildState(pinned));
    await simulation.apply(attach("lrn", "gw3"));
    await simulation.converge();
    const edit = addGateway("lr1-ls1");
    const { errors } = await planChange(simulation.getState(), { edits: [edit] });
    expect(errors.map(({ waiver }) => waiver)).toContainEqual(expect.stringMatching(/^IC0428:/));
    await simulation.apply(edit);
    await simulation.converge();
    const verdicts = analyzeReachability(simulation.getState()).groups.map((group) => group.verdict);
    expect(new Set(verdicts)).toEqual(new Set(["reachable", verdict]));
  },
);

test("a release after the newest known one keeps the refusal of a second gateway port", async () => {
  const state = buildState([EDGE, OFF_GATEWAY, setRelease(1, "26.09.90")]);
  const { errors } = await planChange(state, { edits: [attach("lre")] });
  expect(errors.map(({ waiver }) => waiver)).toEqual([WAIVER]);
  const known = await planChange(buildState([EDGE, OFF_GATEWAY]), { edits: [attach("lre")] });
  expect(errors[0]?.hints).toHaveLength(1);
  expect(errors[0]?.hints).toEqual(known.errors[0]?.hints);
});

test.each([
  ["23.03.1", ["IC0624"]],
  ["26.03.1", []],
])("a third gateway port of a router with a VIP on %s is refused by %j", async (release, codes) => {
  const simulation = new SimulatedDeployment(buildState([EDGE, withVip, setRelease(1, release)]));
  await simulation.apply(attach("lre"));
  await simulation.converge();
  const listCodes = async (edit: DatabaseEdit<"nb">) =>
    (await planChange(simulation.getState(), { edits: [edit] })).errors.flatMap(({ code }) => code ?? []);
  expect((await listCodes(addGateway("lre-inner"))).filter((code) => code === "IC0624")).toEqual(codes);
  expect(await listCodes(addGateway("lre-outer"))).toEqual([]);
});

test.each([
  ["23.03.1", undefined, [WAIVER], 0],
  ["23.03.1", true, [], 1],
  ["26.03.1", undefined, [], 0],
] as const)(
  "on %s, with drain %s, a move of the port that serves the VIPs has the waivers %j",
  async (release, gatewayDrain, waivers, warningCount) => {
    // OVN 23.03 serves the load balancers on the gateway port with the lowest UUID.
    const name = ["a", "b", "c", "d", "e", "f"].find(
      (suffix) =>
        labelToUuid("nb", "Logical_Router_Port", `lre-${suffix}`) <
        labelToUuid("nb", "Logical_Router_Port", "lre-outer"),
    );
    assert(name !== undefined);
    const state = buildState([
      EDGE,
      withVip,
      setRelease(1, release),
      addNat("lre", nat("snat", "198.51.100.10", "10.6.0.0/24")),
      addDatapath("Logical_Switch", name),
      connect("lre", name, "192.168.9.1/24", "gw1"),
      (f) => f.drop("az1.sb", "Port_Binding", "cr-outer-lre", `cr-${name}-lre`),
    ]);
    const move: DatabaseEdit<"nb"> = {
      database: "nb",
      zone: "az1",
      fill: (txn) => {
        for (const { _uuid } of txn.find("Gateway_Chassis", "name", `lre-${name}`))
          txn.update("Gateway_Chassis", _uuid, { chassis_name: "gw3" });
      },
    };
    const { errors, warnings } = await planChange(state, {
      edits: [move],
      ...(gatewayDrain && { gatewayDrain }),
    });
    expect([...new Set(errors.map(({ waiver }) => waiver))], JSON.stringify(errors)).toEqual(waivers);
    expect(Math.min(warnings.length, 1), JSON.stringify(warnings)).toBe(warningCount);
  },
);

test.each(["26.03.1", "26.09.90"])(
  "on %s, the return to one gateway port is not refused",
  async (release) => {
    const snat = addNat("lre", nat("snat", "198.51.100.10", "10.6.0.0/24"));
    const simulation = new SimulatedDeployment(buildState([EDGE, OFF_GATEWAY, snat, setRelease(1, release)]));
    await simulation.apply(attach("lre"));
    await simulation.converge();
    const { errors } = await planChange(simulation.getState(), { edits: [clearGateways("new")] });
    expect(errors.map(({ waiver }) => waiver)).not.toContain(WAIVER);
  },
);
