import { expect, test } from "vitest";
import { formatCommandHint } from "#commands/shared/hints";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { getErrorHints } from "#core/util/problem";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { AttachRouterSpec, RouterLink } from "#operations/attach/router-spec";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import {
  addRouter,
  addTransitSwitch,
  cacheDeployments,
  deleteRouter,
  useRuleDeployments,
} from "#test/harness/deployment/planned-deployment";
import { addChassis, assignGroup } from "#test/unit/deployment/gateway-mutations";
import { addSecondPort } from "./attach-fixtures.ts";

const createBareDeployment = useRuleDeployments();

/** Adds the unattached router red to az1, and the empty transit switch ts2. */
const createDeployment = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(addRouter("az1", "red"), addTransitSwitch("ts2"), ...mutations),
);

const RED = { router: "red", transit: "ts2" };
const RED_PORT = {
  router_port: "lrp-red-ts2",
  switch_port: "lsp-ts2-az1-red",
  networks: ["169.254.101.1/24"],
  mac: "0a:00:a9:fe:65:01",
  gateway_chassis: { gw1: 20 },
};

const attach = (deployment: PlannedDeployment, spec: Partial<AttachRouterSpec> = {}) =>
  deployment.run((session, options) => attachRouter(session, { ...RED, ...spec }, options));
const detach = (deployment: PlannedDeployment, link: Partial<RouterLink> = {}) =>
  deployment.run((session, options) => detachRouter(session, { ...RED, ...link }, options));

const DELETE_TS2: DatabaseEdit<"icNb"> = {
  database: "icNb",
  zone: null,
  fill: (txn) => {
    for (const { _uuid } of [...txn.find("Transit_Switch", "name", "ts2")])
      txn.delete("Transit_Switch", _uuid);
  },
};

test("attach reserves an unused network before it adds the ports, and detach undoes both", async () => {
  const deployment = await createDeployment();
  expect(await attach(deployment)).toMatchObject({
    result: { zone: "az1", router: "red" },
    targets: ["icNb", "az1.nb"],
    errors: [],
  });
  expect(deployment.getAttachment("az1", "red", "ts2")).toEqual(RED_PORT);
  expect(deployment.getReservations("ts2")).toEqual({ "169.254.101.1/24": "az1/red" });
  expect(await attach(deployment)).toMatchObject({ targets: [], warnings: [] });

  expect(await detach(deployment)).toMatchObject({ targets: ["az1.nb", "icNb"], errors: [] });
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ls1", "lr1-ts1"]);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az1", "ts1-az2"]);
  expect(deployment.getReservations("ts2")).toEqual({});
});

test("attach changes only the settings that it is given", async () => {
  const deployment = await createDeployment(addChassis("gw3", "registered"));
  await attach(deployment, {
    routerPort: "az1/to-ts2",
    switchPort: "from-red",
    addresses: ["10.9.0.1/24"],
    mac: "0a:00:00:00:00:07",
    gateways: [
      { chassis: "az1/gw1", priority: 0 },
      { chassis: "gw3", priority: 32767 },
    ],
    advertise: ["10.1.0.0/16", "10.2.0.0/16"],
    learn: ["10.3.0.0/16"],
    aggregate: ["10.1.0.0/16"],
    tag: "red",
    learnTags: ["red", "shared"],
  });
  const port = {
    router_port: "to-ts2",
    switch_port: "from-red",
    networks: ["10.9.0.1/24"],
    mac: "0a:00:00:00:00:07",
    gateway_chassis: { gw1: 0, gw3: 32767 },
  };
  const kept = {
    "ic-route-filter-adv": "10.1.0.0/16,10.2.0.0/16",
    "ic-route-aggregate": "10.1.0.0/16",
    "ic-route-tag": "red",
  };
  expect(deployment.getAttachment("az1", "red", "ts2")).toEqual({
    ...port,
    options: {
      ...kept,
      "ic-route-filter-learn": "10.3.0.0/16",
      "ic-route-learn-tag-rules": "allow:red,shared",
    },
  });

  await attach(deployment, { learn: null, learnTags: null });
  expect(deployment.getAttachment("az1", "red", "ts2")).toEqual({ ...port, options: kept });

  const changed = { mac: "0a:00:00:00:00:08", networks: ["10.9.0.2/24"], gateway_chassis: { gw3: 5 } };
  await attach(deployment, {
    mac: changed.mac,
    addresses: changed.networks,
    gateways: [{ chassis: "gw3", priority: 5 }],
  });
  expect(deployment.getAttachment("az1", "red", "ts2")).toEqual({ ...port, ...changed, options: kept });
  expect(deployment.getReservations("ts2")).toEqual({ "10.9.0.2/24": "az1/red" });
});

test.each([
  ["the next free address", {}, "10.9.0.2/24"],
  [
    "the address that is reserved for it",
    { [formatReservationKey("10.9.0.7/24")]: "az1/red" },
    "10.9.0.7/24",
  ],
])("a router on a switch with a subnet gets %s", async (_, reservations, address) => {
  const external_ids = { [formatReservationKey("10.9.0.1/24")]: "vpc7", ...reservations };
  const deployment = await createDeployment(addTransitSwitch("ts3", { external_ids }));
  await attach(deployment, { transit: "ts3" });
  expect(deployment.getAttachment("az1", "red", "ts3")).toMatchObject({ networks: [address] });
});

test("attach does not take over an address that another owner has reserved", async () => {
  const external_ids = { [formatReservationKey("10.9.0.1/24")]: "vpc7" };
  const deployment = await createDeployment(addTransitSwitch("ts3", { external_ids }));
  const { errors } = await attach(deployment, { transit: "ts3", addresses: ["10.9.0.1/24"] });
  expect(errors).toEqual([expect.stringContaining("vpc7")]);
  expect(deployment.getReservations("ts3")).toEqual({ "10.9.0.1/24": "vpc7" });
});

test("attach keeps the router's own reservation of an address that another port uses", async () => {
  const external_ids = { [formatReservationKey("169.254.100.2/24")]: "az1/red" };
  const deployment = await createDeployment((fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids }),
  );
  await attach(deployment, { transit: "ts1" });
  expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.2/24": "az1/red" });
});

const unsetRouteOptions: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "NB_Global", "az1", {
    options: { "ic-route-adv": undefined, "ic-route-learn": "false" },
  });

test.each([
  ["the first attachment", true, true, "true", false],
  ["the first attachment without routes", true, false, undefined, false],
  ["a further attachment", false, true, undefined, true],
])("%s leaves a set route option alone", async (_, isFirst, routes, advertises, warns) => {
  const deployment = await createDeployment(unsetRouteOptions);
  if (isFirst) await detach(deployment, { router: "lr1", transit: "ts1" });
  const { warnings } = await attach(deployment, { routes });
  const { options } = deployment.getView("az1");
  expect([options.get("ic-route-adv"), options.get("ic-route-learn")]).toEqual([advertises, "false"]);
  expect(
    warnings.includes("az1: routes will not be exchanged, because the zone does not set ic-route-adv"),
  ).toBe(warns);
});

const LR1 = { router: "lr1", transit: "ts1" };

test.each<[string, Partial<AttachRouterSpec>, FixtureMutation[], "errors" | "warnings"]>([
  [
    "setting gateways would remove HA chassis group group1 from port lr1-ts1",
    { ...LR1, gateways: [{ chassis: "gw1", priority: 1 }] },
    [assignGroup],
    "errors",
  ],
  [
    "ic-route-learn-tag-rules=allow:red would be ignored",
    { learnTags: ["red"] },
    [(fixture) => fixture.runOvnController("az1", "23.03.1")],
    "errors",
  ],
  [
    "removing the aggregates changes only the port, and router red still has ic-route-aggregate=10.0.0.0/8",
    { aggregate: null },
    [
      (fixture) =>
        fixture.set("az1.nb", "Logical_Router", "red", { options: { "ic-route-aggregate": "10.0.0.0/8" } }),
    ],
    "warnings",
  ],
  [
    "router vpc (tenant) is managed by Neutron; in repair mode, an old neutron-ovn-db-sync-util aborts at port ic-vpc-ts2",
    { router: "vpc" },
    [addRouter("az1", "vpc", { external_ids: { "neutron:router_name": "tenant" } })],
    "warnings",
  ],
])("attach reports: %s", async (text, spec, mutations, list) => {
  const result = await attach(await createDeployment(...mutations), spec);
  expect(result[list]).toContainEqual(expect.stringContaining(`az1: ${text}`));
});

test("a port with an HA chassis group gets no default gateways", async () => {
  expect(await attach(await createDeployment(assignGroup), LR1)).toMatchObject({ targets: [] });
});

test.each<[string, Partial<AttachRouterSpec>, ...FixtureMutation[]]>([
  ['invalid address "10.9.0.1"', { addresses: ["10.9.0.1"] }],
  ['invalid address "10.9.0/24"', { addresses: ["10.9.0/24"] }],
  ['invalid MAC address "0a:00"', { mac: "0a:00" }],
  ['invalid tag "a,b"', { learnTags: ["a,b"] }],
  ["one of its entries is empty", { learn: ["10.0.0.0/8", " "] }],
  ["invalid priority -1", { gateways: [{ chassis: "gw1", priority: -1 }] }],
  ["invalid priority 1.5", { gateways: [{ chassis: "gw1", priority: 1.5 }] }],
  ["invalid priority 32768", { gateways: [{ chassis: "gw1", priority: 32768 }] }],
  ["the name of the switch port must not be empty", { switchPort: "" }],
  ["the name of the router port must not be empty", { routerPort: "" }],
  ['unknown router "blue"', { router: "blue" }],
  ['unknown router "red" in zone az2', { zone: "az2" }],
  ['unknown transit switch "ts3"', { transit: "ts3" }],
  ["router red exists in several zones: az1, az2", {}, addRouter("az2", "red")],
  ["more than one router is named red", {}, addRouter("az1", "red", { _uuid: "duplicate" })],
  [
    "router port lr1-ls1 already exists but is not on ts2",
    { routerPort: "lr1-ls1", addresses: ["10.9.0.1/24"] },
  ],
  ["switch port ts1-az1 already exists", { switchPort: "ts1-az1" }],
  ["already attached with port lr1-ts1 and switch port ts1-az1", { ...LR1, routerPort: "other" }],
  ["already attached with port lr1-ts1 and switch port ts1-az1", { ...LR1, switchPort: "other" }],
  ["lr1 has several ports on ts1: lr1-ts1, second", LR1, addSecondPort],
  [
    "router port lr1-ls1 is already connected to its peer far",
    { router: "lr1", routerPort: "lr1-ls1" },
    (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { peer: "far" }),
  ],
  [
    "no free address in 169.254.100.0/30 on ts1",
    { transit: "ts1" },
    (fixture) =>
      fixture.set("ic.nb", "Transit_Switch", "ts1", { other_config: { subnet: "169.254.100.0/30" } }),
  ],
])("attach fails: %s (%j)", async (message, spec, ...mutations) => {
  await expect(attach(await createDeployment(...mutations), spec)).rejects.toThrow(message);
});

test("attach and detach of one port keep the router's other port and its reservation", async () => {
  const deployment = await createDeployment(addSecondPort);
  await attach(deployment, { ...LR1, routerPort: "second", addresses: ["169.254.100.8/24"] });
  expect(Object.keys(deployment.getReservations("ts1"))).toEqual(["169.254.100.1/24", "169.254.100.8/24"]);
  await expect(detach(deployment, { ...LR1, routerPort: "third" })).rejects.toMatchObject({
    message: "lr1 has no port third on ts1",
    hints: ["its ports on ts1 are lr1-ts1, second"],
  });
  await detach(deployment, { ...LR1, routerPort: "second" });
  expect(deployment.getAttachment("az1", "lr1", "ts1")).toMatchObject({
    router_port: "lr1-ts1",
    networks: ["169.254.100.1/24"],
  });
  expect(deployment.getReservations("ts1")).toEqual({ "169.254.100.1/24": "az1/lr1" });
});

test("detach removes the switch port and the reservation of a deleted router", async () => {
  const deployment = await createDeployment();
  await attach(deployment);
  await deployment.edit(deleteRouter("red"));
  const { targets, warnings } = await detach(deployment);
  expect([targets, warnings]).toEqual([["az1.nb", "icNb"], ['az1: router "red" does not exist']]);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az1", "ts1-az2"]);
  expect(deployment.getReservations("ts2")).toEqual({});
});

test("detach removes a deleted router's port with another name only if the caller names it", async () => {
  const deployment = await createDeployment();
  await deployment.edit(deleteRouter("lr1"));
  expect(await detach(deployment, LR1)).toMatchObject({
    targets: [],
    warnings: [
      'router "lr1" does not exist',
      "az1: the unused connection to ts1 through router port lr1-ts1 is not removed",
    ],
  });
  await detach(deployment, { ...LR1, routerPort: "lr1-ts1" });
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az2"]);
});

test("detach under a router's former name keeps its ports and its reservation", async () => {
  const deployment = await createDeployment();
  await attach(deployment);
  await deployment.edit({
    database: "nb",
    zone: "az1",
    fill: (txn) => {
      for (const { _uuid } of [...txn.find("Logical_Router", "name", "red")])
        txn.update("Logical_Router", _uuid, { name: "crimson" });
    },
  } satisfies DatabaseEdit<"nb">);
  expect(await detach(deployment)).toMatchObject({ targets: [] });
});

test("detach from a deleted switch removes only the port with the expected name", async () => {
  const deployment = await createDeployment();
  await attach(deployment, { router: "lr1" });
  await deployment.edit(DELETE_TS2);
  expect((await detach(deployment, { router: "lr1" })).warnings).toEqual([
    'az1: transit switch "ts2" does not exist',
    "az1: unconnected port lr1-ls1 of router lr1 is not removed",
  ]);
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ls1", "lr1-ts1"]);
  await detach(deployment, { router: "lr1", routerPort: "lr1-ls1" });
  expect(deployment.listNames("az1", "Logical_Router_Port")).toEqual(["lr1-ts1"]);
});

test("attach to a recreated switch reuses the router port and its address", async () => {
  const deployment = await createDeployment();
  await attach(deployment);
  await deployment.edit(DELETE_TS2);
  await deployment.edit({
    database: "icNb",
    zone: null,
    fill: (txn) => void txn.insert("Transit_Switch", { name: "ts2" }),
  } satisfies DatabaseEdit<"icNb">);
  await attach(deployment);
  expect(deployment.getAttachment("az1", "red", "ts2")).toEqual(RED_PORT);
});

test("detach from a deleted switch that the zone still has removes both ports, and keeps a peered port", async () => {
  const deployment = (await createDeployment()).reset(addSecondPort, (fixture) =>
    fixture
      .drop("ic.nb", "Transit_Switch")
      .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { peer: "lr1-ts1" }),
  );
  const link = { ...LR1, routerPort: "second" };
  const { plan } = await detachRouter(await deployment.openSession(), link, { dryRun: true, force: true });
  const { changes = [] } = plan.steps[0]?.simulated ?? {};
  expect(changes.flatMap((change) => (change.new ? [] : change.old?.["name"])).sort()).toEqual([
    "second",
    "ts1-second",
  ]);
  expect(plan.warnings.filter(({ text }) => /does not exist$|is not removed$/.test(text))).toEqual([
    { zone: "az1", text: 'transit switch "ts1" does not exist', hints: [] },
  ]);
});

test("detach from a missing switch or of a missing router suggests the closest name", async () => {
  const deployment = await createDeployment((fixture) =>
    fixture.add("az1.nb", "Logical_Switch", { name: "local" }),
  );
  const session = await deployment.openSession();
  const listHints = async (link: RouterLink) =>
    (await detachRouter(session, link, { dryRun: true })).plan.warnings.map(({ hints }) => hints);
  expect(await listHints({ ...RED, transit: "ts22" })).toEqual([['did you mean "ts2"?']]);
  expect(await listHints({ router: "redd", transit: "ts9" })).toEqual([['did you mean "red"?']]);
  await expect(listHints({ ...RED, transit: "local" })).rejects.toThrow('unknown transit switch "local"');
});

test("detach finds the zone of a deleted router by its reservation, unless several zones have one", async () => {
  const owners = ["az2/gone", "az1/twice", "az2/twice"];
  const external_ids = Object.fromEntries(
    owners.map((owner, i) => [formatReservationKey(`10.9.0.${i + 1}/24`), owner]),
  );
  const session = await (await createDeployment(addTransitSwitch("ts3", { external_ids }))).openSession();
  const detachDeleted = (router: string) =>
    detachRouter(session, { router, transit: "ts3" }, { dryRun: true });
  expect(await detachDeleted("gone")).toMatchObject({ zone: "az2", plan: { steps: [{ database: "icNb" }] } });
  await expect(detachDeleted("twice")).rejects.toThrow("router twice existed in several zones: az1, az2");
});

test("detach recognizes a deleted router's switch port by the default name of its router port", async () => {
  const deployment = await createDeployment();
  await attach(deployment, { switchPort: "custom" });
  await deployment.edit(deleteRouter("red"));
  await detach(deployment);
  expect(deployment.listNames("az1", "Logical_Switch_Port")).toEqual(["ts1-az1", "ts1-az2"]);
});

test("attach fails if no zone is configured", async () => {
  const deployment = await createDeployment();
  deployment.configuredZones = [];
  await expect(attach(deployment)).rejects.toThrow("no zone is configured");
});

test.each<[Partial<RouterLink>, string]>([
  [{ router: "redd" }, "red"],
  [{ zone: "az1", router: "rde" }, "red"],
  [{ zone: "za1" }, "az1"],
])("attaching the mistyped %j suggests %s first", async (link, name) => {
  const error = await attach(await createDeployment(), link).catch((thrown: unknown) => thrown);
  expect(getErrorHints(error).map(formatCommandHint)[0]).toContain(`did you mean "${name}"?`);
});

test.each<[Partial<RouterLink>, string]>([
  [{ router: "ts1", transit: "az1/lr1" }, "ts1 is a transit switch"],
  [{ zone: "az1", router: "ts1", transit: "lr1" }, "ts1 is a transit switch"],
  [{ zone: "az1", router: "web" }, "web is a switch"],
])("attach and detach reject the switch in %j: %s", async (link, message) => {
  const deployment = await createDeployment((fixture) =>
    fixture.add("az1.nb", "Logical_Switch", { name: "web" }),
  );
  for (const change of [attach, detach])
    await expect(change(deployment, link)).rejects.toMatchObject({
      code: "unknown-router",
      message: expect.stringContaining(message),
    });
});
