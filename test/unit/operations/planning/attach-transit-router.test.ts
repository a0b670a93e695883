import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { AttachRouterSpec, RouterLink } from "#operations/attach/router-spec";
import { exportManifest } from "#operations/manifest/index";
import { planChange } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  cacheDeployments,
  deleteRouter,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

const createBareDeployment = useRuleDeployments();

/** Adds the transit router tr1, and the router red and the switch web to az1. */
const createDeployment = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(
    addRouter("az1", "red"),
    (fixture) =>
      fixture
        .add("ic.nb", "Transit_Router", { name: "tr1" })
        .add("az1.nb", "Logical_Switch", { name: "web" }),
    ...mutations,
  ),
);

const RED = { router: "red", transit: "tr1" };
const WEB = { router: "web", addresses: ["10.9.0.1/24"] };

const attach = (deployment: PlannedDeployment, spec: Partial<AttachRouterSpec> = {}) =>
  deployment.run((session, options) => attachRouter(session, { ...RED, ...spec }, options));
const detach = (deployment: PlannedDeployment, link: Partial<RouterLink> = {}) =>
  deployment.run((session, options) => detachRouter(session, { ...RED, ...link }, options));

const getTransitPorts = ({ state }: PlannedDeployment) =>
  exportManifest(state).transit_routers?.["tr1"]?.ports;

function describeRouterPort(deployment: PlannedDeployment, name: string) {
  const { nb, nbIndexes } = deployment.getView("az1");
  const { networks, mac, peer, gateway_chassis } =
    nbIndexes.routerPortByName.get(name) ?? expect.unreachable();
  const gateways = nb.Gateway_Chassis.follow(gateway_chassis).map(
    (row) => `${row.chassis_name}:${row.priority}`,
  );
  return { networks, mac, peer, gateways };
}

const addTransitPort =
  (name: string, chassis: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("ic.nb", "Transit_Router_Port", {
        name,
        chassis,
        mac: "0a:00:00:00:00:01",
        networks: ["10.8.0.1/24"],
      })
      .set("ic.nb", "Transit_Router", "tr1", { ports: [name] });

const DELETE_TR1: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of [...txn.rows("Transit_Router")]) txn.delete("Transit_Router", _uuid);
  },
};

function addStaticRoute(zone: string, router: string, prefix: string, nexthop: string): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone,
    fill: (txn) => {
      const route = txn.insert("Logical_Router_Static_Route", { ip_prefix: prefix, nexthop });
      for (const { _uuid } of [...txn.find("Logical_Router", "name", router)])
        txn.mutate("Logical_Router", _uuid, "static_routes", "insert", [route]);
    },
  };
}

test("a router is peered in an unused network, updated and detached", async () => {
  const deployment = await createDeployment(addChassis("gw3", "registered"));
  expect(await attach(deployment)).toMatchObject({ targets: ["icNb", "az1.nb"], errors: [] });
  const transitPort = { chassis: "gw1", mac: "0a:00:a9:fe:65:02", networks: ["169.254.101.2/24"] };
  expect(getTransitPorts(deployment)).toEqual({ "trp-tr1-az1-red": transitPort });
  expect(describeRouterPort(deployment, "lrp-red-tr1")).toEqual({
    networks: ["169.254.101.1/24"],
    mac: "0a:00:a9:fe:65:01",
    peer: "trp-tr1-az1-red",
    gateways: ["gw1:20"],
  });
  expect(describeRouterPort(deployment, "trp-tr1-az1-red").peer).toBe("lrp-red-tr1");
  expect((await attach(deployment)).targets).toEqual([]);

  const mac = "0a:00:00:00:00:07";
  await attach(deployment, { addresses: ["10.9.0.2/30"], mac, gateways: [{ chassis: "gw3", priority: 1 }] });
  expect(getTransitPorts(deployment)).toEqual({
    "trp-tr1-az1-red": { ...transitPort, chassis: "gw3", networks: ["10.9.0.1/30"] },
  });
  expect(describeRouterPort(deployment, "lrp-red-tr1")).toMatchObject({
    networks: ["10.9.0.2/30"],
    mac,
    gateways: ["gw3:20"],
  });

  await expect(detach(deployment, { routerPort: "other" })).rejects.toThrow("red has no port other on tr1");
  expect((await detach(deployment, { routerPort: "lrp-red-tr1" })).targets).toEqual(["az1.nb", "icNb"]);
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ls1", "lr1-ts1"]);
});

test("the plan for a router lists the routers that reach it through its new transit router port", async () => {
  const deployment = await createDeployment((fixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Port", {
        name: "red-web",
        mac: "0a:00:00:00:09:01",
        networks: ["10.50.0.1/24"],
      })
      .add("az1.nb", "Logical_Switch_Port", {
        name: "web-red",
        type: "router",
        addresses: ["router"],
        options: { "router-port": "red-web" },
      })
      .set("az1.nb", "Logical_Switch", "web", { ports: ["web-red"] })
      .set("az1.nb", "Logical_Router", "red", { ports: ["red-web"] }),
  );
  await attach(deployment, { router: "lr2", zone: "az2", addresses: ["10.7.0.2/24"] });
  await deployment.edit(
    addStaticRoute("az2", "lr2", "10.50.0.0/24", "10.7.0.1"),
    addStaticRoute("az2", "tr1", "10.50.0.0/24", "10.8.0.2"),
    addStaticRoute("az1", "tr1", "10.50.0.0/24", "10.8.0.2"),
  );
  const { plan } = await attach(deployment, { addresses: ["10.8.0.2/24"] });
  expect(plan.connections).toContainEqual({ from: "az2/lr2", to: "az1/red", isMutual: false });
});

test("a switch is connected, updated and detached without affecting a router", async () => {
  const deployment = await createDeployment();
  await attach(deployment);
  await attach(deployment, { ...WEB, routerPort: "to-web" });
  const port = { chassis: "gw1", mac: "0a:00:0a:09:00:01", networks: ["10.9.0.1/24"] };
  expect(getTransitPorts(deployment)?.["to-web"]).toEqual(port);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toContain("lsp-web-tr1");

  const mac = "0a:00:00:00:00:07";
  expect((await attach(deployment, { router: "web", mac })).targets).toEqual(["icNb"]);
  expect(getTransitPorts(deployment)?.["to-web"]).toEqual({ ...port, mac });

  await detach(deployment, { router: "web" });
  expect(deployment.listNames(null, "Transit_Router_Port")).toEqual(["trp-tr1-az1-red"]);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az1", "ts1-az2"]);
});

test("attach completes the port of an interrupted run in its network and on its chassis", async () => {
  const deployment = await createDeployment(
    addChassis("gw3", "registered"),
    addTransitPort("trp-tr1-az1-red", "gw3"),
  );
  expect((await attach(deployment)).targets).toEqual(["az1.nb"]);
  expect(describeRouterPort(deployment, "lrp-red-tr1")).toMatchObject({
    networks: ["10.8.0.2/24"],
    gateways: ["gw3:20"],
  });
});

test.each([
  ["its own zone", "gw1", []],
  ["no zone", "unknown", []],
  ["another zone", "gw2", ["trp-tr1-az1-red"]],
])("detach with an unconnected port on a chassis of %s (%s) leaves %j", async (_, chassis, remaining) => {
  const deployment = await createDeployment(addTransitPort("trp-tr1-az1-red", chassis));
  await detach(deployment);
  expect(deployment.listNames(null, "Transit_Router_Port")).toEqual(remaining);
});

const GATEWAYS = ["gw1", "gw3"].map((chassis) => ({ chassis, priority: 1 }));

test.each<[string, Partial<AttachRouterSpec>, ...FixtureMutation[]]>([
  ["transit routers do not exchange routes", { tag: "red" }],
  ["transit routers do not exchange routes", { awaitsRoutes: true }],
  ["a transit router port accepts only one gateway", { gateways: GATEWAYS }],
  ["tr1 needs an address in the switch's subnet", { router: "web" }],
  ["the network of 10.9.0.1/32 has no free address", { addresses: ["10.9.0.1/32"] }],
  ["router port lr1-ls1 already exists", { routerPort: "lr1-ls1" }],
  ["zone az2 has no router or switch named red", { zone: "az2" }],
  ["the name ts1 exists in several zones", { zone: undefined, router: "ts1" }],
  ["web is both a router and a switch in zone az1", WEB, addRouter("az1", "web")],
  ["expected exactly one router named red", {}, addRouter("az1", "red", { _uuid: "duplicate" })],
  ["port trp-tr1-az1-red on tr1 belongs to zone az2", {}, addTransitPort("trp-tr1-az1-red", "gw2")],
  ["port far on tr1 belongs to zone az2", { ...WEB, routerPort: "far" }, addTransitPort("far", "gw2")],
])("attach fails: %s (%j)", async (message, spec, ...mutations) => {
  await expect(attach(await createDeployment(...mutations), spec)).rejects.toThrow(message);
});

test("attaching a switch to a mistyped transit router suggests the similar name", async () => {
  const link = { zone: "az1", router: "web", transit: "rt1" };
  await expect(attach(await createDeployment(), link)).rejects.toMatchObject({
    code: "unknown-transit-switch",
    hints: expect.arrayContaining(['did you mean "tr1"?']),
  });
});

test("attaching a router to a mistyped transit router suggests the similar name", async () => {
  await expect(attach(await createDeployment(), { transit: "tr11" })).rejects.toMatchObject({
    code: "unknown-transit-switch",
    hints: [{ text: expect.stringContaining('did you mean "tr1"?') }],
  });
});

test("attach and detach name a transit router that is given first", async () => {
  const deployment = await createDeployment(addRouter("az1", "tr1"), addRouter("az2", "tr1"));
  for (const change of [attach, detach])
    await expect(change(deployment, { router: "tr1", transit: "az1/web" })).rejects.toThrow(
      "tr1 is a transit router",
    );
});

test("detaching a mistyped switch without a zone suggests the similar name, and names no zone", async () => {
  const session = await (await createDeployment()).openSession();
  const { plan } = await detachRouter(session, { router: "wbe", transit: "tr1" }, { dryRun: true });
  expect(plan.warnings).toMatchObject([{ zone: null, hints: ['did you mean "web"?'] }]);
});

test.each(["az1", undefined])(
  "attaching a mistyped switch in zone %s suggests the similar name",
  async (zone) => {
    await expect(attach(await createDeployment(), { zone, router: "wbe" })).rejects.toMatchObject({
      code: "unknown-router",
      hints: expect.arrayContaining(['did you mean "web"?']),
    });
  },
);

test("a port on the gateway of a peer belongs to that peer", async () => {
  const deployment = await createDeployment(addTransitPort("trp-tr1-az1-red", "gw2"));
  deployment.configuredZones = ["az1"];
  await expect(attach(deployment)).rejects.toThrow("belongs to zone az2");
});

test("detach removes the port of a deleted router, and reports the other unconnected port", async () => {
  const deployment = await createDeployment(addTransitPort("spare", "gw1"));
  await attach(deployment);
  await deployment.edit(deleteRouter("red"));
  expect((await detach(deployment)).warnings).toEqual([
    'az1: router or switch "red" does not exist',
    "az1: the unused connection to tr1 through router port spare is not removed",
  ]);
  expect(deployment.listNames(null, "Transit_Router_Port")).toEqual(["spare"]);
});

test.each([
  ["lrp-red-tr1", {}],
  ["lsp-web-tr1", WEB],
])("the deletion of a transit router with port %s is refused", async (port, spec) => {
  const deployment = await createDeployment();
  await attach(deployment, spec);
  const { errors } = await planChange(deployment.state, { edits: [DELETE_TR1] });
  expect(errors).toContainEqual(
    expect.objectContaining({
      zone: "az1",
      text: `tr1 would be deleted, but port ${port} is still attached to it`,
    }),
  );
});

test("detach from a deleted transit router removes the router's port", async () => {
  const deployment = await createDeployment();
  await attach(deployment);
  await deployment.edit(DELETE_TR1);
  await detach(deployment);
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ls1", "lr1-ts1"]);
});

test("a port without a known chassis belongs to the zone that is connected to it, or to the peer in its name", async () => {
  const deployment = await createDeployment(addTransitPort("far", "unknown"), (fixture) =>
    fixture.set("az2.nb", "Logical_Router_Port", "lr2-ls1", { peer: "far" }),
  );
  await expect(attach(deployment, { ...WEB, routerPort: "far" })).rejects.toThrow("belongs to zone az2");

  const withPeer = await createDeployment(addTransitPort("trp-tr1-az2-web", "unknown"));
  withPeer.configuredZones = ["az1"];
  await expect(attach(withPeer, { ...WEB, routerPort: "trp-tr1-az2-web" })).rejects.toThrow(
    "belongs to zone az2",
  );
});

test("detach of one port of a switch keeps its other port on the transit router", async () => {
  const deployment = await createDeployment();
  await attach(deployment, { ...WEB, routerPort: "first" });
  await attach(deployment, {
    ...WEB,
    routerPort: "second",
    switchPort: "to-second",
    addresses: ["10.7.0.1/24"],
  });
  await detach(deployment, { router: "web", routerPort: "second" });
  expect(deployment.listNames(null, "Transit_Router_Port")).toEqual(["first"]);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["lsp-web-tr1", "ts1-az1", "ts1-az2"]);
});

test("detach from a deleted transit router that the zone still has removes only the peered port", async () => {
  const deployment = (await createDeployment()).reset((fixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Port", { name: "copy", peer: "lr1-ls1" })
      .add("az1.nb", "Logical_Router", { name: "tr1", ports: ["copy"], options: { "interconn-tr": "tr1" } })
      .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { peer: "copy" }),
  );
  const { warnings } = await detach(deployment, { router: "lr1" });
  expect(warnings).toContain('az1: transit router "tr1" does not exist');
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ts1"]);
});
