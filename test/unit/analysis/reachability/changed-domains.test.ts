/** Tests that a comparison traces only the changed routing domains, and has the result of a complete one. */
import { expect, test } from "vitest";
import { selectComparedDomains } from "#analysis/reachability/compared-domains";
import { groupDomains } from "#analysis/reachability/ends/domains";
import { analyzeReachability, compareReachability, selectChangedDomains } from "#analysis/reachability/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { countCalls, countCallsForBoth, sumCallsOf } from "#test/harness/analysis/call-counts";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import {
  addNetwork,
  addTenant,
  buildTenantFixture,
  getTenantNames,
  releasePort,
} from "../doctor/tenant-fixture.ts";

/** A change of the fixture. The changes of shared rows ignore the tenant. */
type Change = (fixture: DeploymentFixture, tenant: number) => unknown;

const TENANTS = 4;
const getRouter = (tenant: number) => getTenantNames(tenant, 1).router;
const getUplink = (tenant: number) => `uplink${tenant}`;

const addPolicy = (fixture: DeploymentFixture, tenant: number, match: string, priority = 9) =>
  fixture.append("az1.nb", ["Logical_Router", getRouter(tenant), "policies"], "Logical_Router_Policy", {
    priority,
    match,
    action: "drop",
  });

const addProviderPort = (fixture: DeploymentFixture, row: Row) =>
  fixture.append("az1.nb", ["Logical_Switch", "public", "ports"], "Logical_Switch_Port", row);

const addUplink: Change = (fixture, tenant) => {
  const name = getUplink(tenant);
  fixture.append("az1.nb", ["Logical_Router", getRouter(tenant), "ports"], "Logical_Router_Port", {
    name,
    mac: `0a:00:00:00:00:${tenant.toString(16).padStart(2, "0")}`,
    networks: [`198.18.0.${tenant}/24`],
  });
  const link = { type: "router", addresses: ["router"], options: { "router-port": name } };
  addProviderPort(fixture, { name: `${name}-peer`, ...link });
};

/** Builds tenants that share a provider network in az1. Tenants 2 and 3 also share an address set. */
function buildFixture(count: number): DeploymentFixture {
  const fixture = buildTenantFixture(count)
    .add("az1.nb", "Logical_Switch", { name: "public" })
    .add("az1.nb", "Address_Set", { name: "denied", addresses: ["192.0.2.1"] })
    .add("az1.sb", "Address_Set", { name: "denied", addresses: ["192.0.2.1"] });
  addProviderPort(fixture, { name: "provider", type: "localnet", addresses: ["unknown"] });
  for (let tenant = 1; tenant <= count; tenant++) addUplink(fixture, tenant);
  for (const tenant of [2, 3]) addPolicy(fixture, tenant, "ip4.src == $denied", 1);
  return fixture;
}

const CHANGES = {
  nothing: () => {},
  "a policy": (fixture, tenant) => addPolicy(fixture, tenant, "tcp"),
  "a policy that cannot be evaluated": (fixture, tenant) =>
    addPolicy(fixture, tenant, "pkt.mark == 1 && ip.ttl < 9", 8),
  "an ACL": (fixture, tenant) =>
    fixture.append("az1.nb", ["Logical_Switch", `${getRouter(tenant)}-net`, "acls"], "ACL", {
      direction: "to-lport",
      priority: 1,
      match: "udp",
      action: "drop",
    }),
  "a disabled port": (fixture, tenant) =>
    fixture.set("az2.nb", "Logical_Router_Port", getTenantNames(tenant, 2).port, { enabled: false }),
  "a released port": releasePort,
  "a detached router": (fixture, tenant) =>
    fixture
      .set("az1.nb", "Logical_Switch", `ts${tenant}`, { ports: [`ts${tenant}-az2`] })
      .drop("az1.nb", "Logical_Switch_Port", `ts${tenant}-az1`),
  "a withdrawn route": (fixture, tenant) => fixture.drop("ic.sb", "Route", getTenantNames(tenant, 2).router),
  "a renamed router": (fixture, tenant) =>
    fixture.set("az1.nb", "Logical_Router", getRouter(tenant), { _uuid: getRouter(tenant), name: "renamed" }),
  "a deleted transit switch": (fixture, tenant) => fixture.drop("ic.nb", "Transit_Switch", `ts${tenant}`),
  "a duplicate tunnel key": (fixture, tenant) =>
    fixture.set("az1.nb", "Logical_Switch", `ts${tenant}`, {
      other_config: { "requested-tnl-key": "16711682" },
    }),
  "a new tenant": (fixture, tenant) => {
    const added = 100 + tenant;
    addTenant(fixture, added, { 1: "gw1", 2: "gw2" });
    for (const n of [1, 2] as const) addNetwork(fixture, n, getTenantNames(added, n).router, added);
    addUplink(fixture, added);
  },
  "an address set": (fixture) => {
    for (const database of ["az1.nb", "az1.sb"] as const)
      fixture.set(database, "Address_Set", "denied", { addresses: ["10.0.2.0/24"] });
  },
  "a VM on the provider network": (fixture, tenant) =>
    addProviderPort(fixture, {
      name: `vm${tenant}`,
      addresses: [`0a:00:00:00:01:0${tenant} 198.18.0.20${tenant}`],
    }),
  "a duplicate address on the provider network": (fixture, tenant) =>
    fixture.set("az1.nb", "Logical_Router_Port", getUplink(tenant), { networks: ["198.18.0.1/24"] }),
  "a port group of one uplink": (fixture, tenant) =>
    fixture
      .add("az1.nb", "ACL", {
        _uuid: `pg${tenant}`,
        direction: "from-lport",
        priority: 1,
        match: "ip4",
        action: "drop",
      })
      .add("az1.nb", "Port_Group", {
        name: `pg${tenant}`,
        ports: [`${getUplink(tenant)}-peer`],
        acls: [`pg${tenant}`],
      }),
  "a gateway": (fixture) => fixture.set("az1.sb", "Chassis", "gw2", { transport_zones: ["other"] }),
  "a tunnel address": (fixture) => fixture.set("az1.sb", "Encap", "gw2", { ip: "10.255.9.9" }),
  "a new gateway": (fixture, tenant) => addChassis(`gw${tenant + 2}`, "registered")(fixture),
  "an option of a zone": (fixture) =>
    fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-learn": "false" } }),
  "a stopped ovn-northd": (fixture) => fixture.setLiveness("az2", { northd: STOPPED }),
  "an owner": (fixture, tenant) =>
    fixture.set("az1.nb", "Logical_Router_Port", getTenantNames(tenant, 1).port, {
      external_ids: { "ovn-ic-apply": "red", "ovn-ic-apply:options:ic-route-tag": "red" },
    }),
  "a sign of life": (fixture) =>
    fixture
      .set("ic.sb", "Availability_Zone", "az1", { nb_ic_cfg: 2 })
      .set("az1.nb", "NB_Global", "az1", { external_ids: { "neutron:liveness_check_at": "now" } }),
} satisfies Record<string, Change>;

type ChangeName = keyof typeof CHANGES;
type Step = readonly [name: ChangeName, tenant: number];
/** How a state has read az2. */
type Reading = "loaded" | "unread" | "peer";

function buildState(steps: readonly Step[], count = TENANTS, reading: Reading = "loaded", mark = "") {
  const fixture = buildFixture(count).set("ic.nb", "IC_NB_Global", "", { external_ids: { mark } });
  for (const [name, tenant] of steps) CHANGES[name](fixture, tenant);
  const { dumps } = fixture;
  const zones = dumps.zones.flatMap((zone, i) => {
    if (i === 0 || reading === "loaded") return zone;
    return reading === "peer"
      ? []
      : { ...zone, sb: { database: "sb", remote: null, kind: "unreachable", reason: "timeout" } as const };
  });
  return new DeploymentState({ ...dumps, zones });
}

type Side = readonly [steps: readonly Step[], reading?: Reading];

/** Returns the number of changes. A difference in a shared row, which no trace reads, makes a comparison complete. */
function expectCompleteResult([earlier, wasRead]: Side, [later, isRead]: Side): number {
  const baseline = buildState(earlier, TENANTS, wasRead);
  const compare = (mark: string) => compareReachability(baseline, buildState(later, TENANTS, isRead, mark));
  const restricted = compare("");
  const complete = compare("other");
  const context = JSON.stringify([earlier, wasRead, later, isRead]);
  // Only the complete comparison lists the paths of an unchanged domain that are unknown in both states.
  const omitUnknown = (changes: typeof complete) =>
    wasRead === "unread" || isRead === "unread"
      ? changes
      : changes.filter(({ effect, before, after }) => effect !== "unknown" || before !== after);
  expect(omitUnknown(restricted), context).toEqual(omitUnknown(complete));
  return complete.length;
}

// The cast is safe because `CHANGES` has no other keys.
const NAMES = Object.keys(CHANGES) as ChangeName[];

test.each(NAMES)("the comparison is complete if the states differ in %s", (name) => {
  expectCompleteResult([[]], [[[name, 2]]]);
});

test("the comparison is complete if a tenant was deleted", () => {
  expect(expectCompleteResult([[["a new tenant", 2]]], [[]])).toBeGreaterThan(0);
});

type Edit = (fixture: DeploymentFixture) => unknown;

/** Builds two states. `prepare` edits both, and `change` only the later one. */
function buildStates(prepare: Edit, change: Edit) {
  const [before, after] = [buildFixture(TENANTS), buildFixture(TENANTS)];
  for (const fixture of [before, after]) prepare(fixture);
  change(after);
  return [new DeploymentState(before.dumps), new DeploymentState(after.dumps)] as const;
}

test("a switch that gets an existing load balancer without backends loses traffic", () => {
  const states = buildStates(
    (fixture) => fixture.add("az1.nb", "Load_Balancer", { name: "lb", vips: { "10.0.2.9": "" } }),
    (fixture) => fixture.set("az1.nb", "Logical_Switch", `${getRouter(2)}-net`, { load_balancer: ["lb"] }),
  );
  expect(compareReachability(...states)).toContainEqual(
    expect.objectContaining({ effect: "lost", after: "partly-broken" }),
  );
});

test("the failover of one tenant's port makes the paths of another tenant on its gateway unknown", () => {
  const { port, redirect } = getTenantNames(2, 1);
  const standby = { name: "standby", chassis_name: "gw3", priority: 0 };
  const states = buildStates(
    (fixture) => {
      addChassis("gw3", "registered")(fixture);
      fixture.append("az1.nb", ["Logical_Router_Port", port, "gateway_chassis"], "Gateway_Chassis", standby);
    },
    (fixture) => fixture.set("az1.sb", "Port_Binding", redirect, { chassis: "gw3" }),
  );
  expect(
    compareReachability(...states).filter(({ sources }) => sources[0]?.router === getRouter(3)),
  ).toMatchObject([{ effect: "unknown", before: "reachable", after: "unknown" }]);
});

test.each([
  [TENANTS + 1, 1],
  [TENANTS, TENANTS + 1],
])("with a route limit of %i, a fifth tenant selects %i domains", (limit, expected) => {
  const options = { "ic-route-learn": "true", "ic-max-routes": String(limit) };
  const states = buildStates(
    (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { options }),
    (fixture) => CHANGES["a new tenant"](fixture, 2),
  );
  expect(groupDomains(states).filter(selectComparedDomains(states))).toHaveLength(expected);
});

test("the reference for these tests selects all domains", () => {
  const states = [buildState([]), buildState([], TENANTS, "loaded", "other")] as const;
  expect(
    groupDomains(states)
      .flat()
      .filter(selectChangedDomains(...states)),
  ).toHaveLength(2 * TENANTS);
});

test("the comparison is complete after random changes, with unread zones and with peers", () => {
  const random = createRandom(SEED);
  const readings = ["loaded", "loaded", "loaded", "unread", "peer"] as const;
  for (let round = 0; round < 15; round++) {
    const [common = [], earlier = [], later = []] = [2, 3, 4].map((tenant): Step[] => [
      [pickRandom(random, NAMES), tenant],
    ]);
    const wasRead = pickRandom(random, readings);
    const isRead = random() < 0.7 ? wasRead : pickRandom(random, readings);
    expectCompleteResult([[...common, ...earlier], wasRead], [[...common, ...later], isRead]);
  }
});

test.each<[string, Side]>([
  ["a policy", [[["a policy that cannot be evaluated", 2]]]],
  ["a stopped ovn-northd", [[["a stopped ovn-northd", 2]]]],
])("the paths that %s makes unknown are reported only if their domain has changed", (_, [steps]) => {
  const compare = (later: readonly Step[]) => compareReachability(buildState(steps), buildState(later));
  expect(compare(steps)).toEqual([]);
  expect(compare([...steps, ["an address set", 2]])).toContainEqual(
    expect.objectContaining({ effect: "unknown" }),
  );
});

test("the paths of a zone that was read in neither state are unknown", () => {
  expect(expectCompleteResult([[], "unread"], [[], "unread"])).toBeGreaterThan(0);
});

test.each<[ChangeName, string[]]>([
  ["nothing", []],
  ["an owner", []],
  ["a sign of life", []],
  ["a policy", ["ts2"]],
  ["a released port", ["ts2"]],
  ["an address set", ["ts2", "ts3"]],
  ["a new tenant", ["ts102"]],
  ["a port group of one uplink", ["ts1", "ts2", "ts3", "ts4"]],
  ["a gateway", ["ts1", "ts2", "ts3", "ts4"]],
])("a change of %s selects %j", (name, expected) => {
  const states = [buildState([]), buildState([[name, 2]])] as const;
  const isChanged = selectChangedDomains(...states);
  const selected = groupDomains(states).filter((domains) => domains.some(isChanged));
  expect(selected.flatMap(([first]) => first?.domain.transitSwitches ?? []).sort()).toEqual(expected);
});

test("the comparison of an analyzed state traces as many packets for 8 tenants as for 4", async () => {
  const prepare = (count: number) => {
    const states = [buildState([], count), buildState([["a policy", 2]], count)] as const;
    analyzeReachability(states[1]);
    return states;
  };
  const counts = await countCallsForBoth([prepare(4), prepare(8)], (states) =>
    compareReachability(...states),
  );
  const [few, many] = counts.map((calls) => sumCallsOf("runPathProbe", calls));
  expect(few).toBeGreaterThan(0);
  expect(many).toBe(few);
});

test.each<[ChangeName, number]>([
  ["an owner", 0],
  ["a policy", 4],
])("the selection among 40 domains after a change of %s needs %i searches", async (name, expected) => {
  const states = [buildState([], 40), buildState([[name, 2]], 40)] as const;
  const domains = groupDomains(states).flat();
  const calls = await countCalls(() => domains.filter(selectChangedDomains(...states)));
  expect(sumCallsOf("followLinks", calls)).toBe(expected);
});
