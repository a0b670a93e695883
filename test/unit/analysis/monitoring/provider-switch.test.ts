// Tests which changes on a shared provider switch the monitor evaluates, and compares the results with a direct read.

import { isDeepStrictEqual } from "node:util";
import type { AnyRow, OvsSchema } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MutedDiagnosis } from "#analysis/doctor/index";
import { buildMonitorDiagnosis } from "#analysis/monitoring/reports/monitor-diagnosis";
import { SCHEMAS } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { AnyRowSource, DeploymentRows } from "#deployment/state/deployment-state";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { buildTenantFixture, getTenantNames } from "../doctor/tenant-fixture.ts";
import { diagnoseDirectly, Follower, summarizeResults, TIMEOUT_MS } from "./follower.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

/** One shard has tenants 1 to 4, and another the rest. The checks that count all domains are a further evaluation. */
const TENANTS = 6;
const [NO_SHARD, ONE_SHARD, ALL_SHARDS] = [1, 2, 3];
/** The next hop of tenant 2, and the address of its router. */
const [NEXT_HOP, ROUTER_ADDRESS] = ["198.18.0.100", "198.18.0.2"];
const UNUSED = "198.18.0.200";

/** A VM or a router on the provider switch of az1. */
interface Port {
  readonly address?: string;
  /** Makes the port the gateway port of this tenant's router. */
  readonly tenant?: number;
  readonly nat?: string;
  readonly vip?: string;
  readonly isUnknown?: boolean;
  readonly chassis?: string;
  /** Leaves only the binding, as after a deletion that ovn-northd has yet to process. */
  readonly isDeleted?: boolean;
}
/** The key is a number below 100, from which the name and the MAC are derived. */
type Ports = Readonly<Record<number, Port>>;

const BASE: Ports = {
  2: { tenant: 2, address: ROUTER_ADDRESS },
  5: { tenant: 5, address: "198.18.0.5" },
  10: { address: "198.18.0.10", chassis: "gw1" },
};

function buildDumps(ports: Ports) {
  const fixture = buildTenantFixture(TENANTS);
  addChassis("hv1", "hypervisor")(fixture);
  fixture.set("az1.sb", "Chassis", "hv1", { transport_zones: ["rack1"] });
  const names = ["provider"];
  const bind = (name: string, datapath: string, key: number, more: object) =>
    fixture.add("az1.sb", "Port_Binding", { logical_port: name, datapath, tunnel_key: key, ...more });
  for (const [id, { address, tenant, nat, vip, isUnknown, chassis, isDeleted }] of Object.entries(ports)) {
    const [name, key, mac] = [`port${id}`, Number(id) + 10, `0a:00:00:00:00:${id.padStart(2, "0")}`];
    const addresses = [tenant ? "router" : `${mac} ${address}`, ...(isUnknown ? ["unknown"] : [])];
    const gateway = `${name}-gw`;
    bind(
      name,
      "public",
      key,
      tenant ? { type: "patch" } : { chassis: chassis ?? null, up: Boolean(chassis) },
    );
    if (isDeleted) continue;
    names.push(name);
    const link = tenant ? { type: "router", options: { "router-port": gateway } } : {};
    fixture.add("az1.nb", "Logical_Switch_Port", { name, addresses, ...link });
    if (!tenant) continue;
    const { router, port } = getTenantNames(tenant, 1);
    const routes = tenant === 2 ? { static_routes: [router, "outside"] } : {};
    const rule = { _uuid: name, type: "dnat_and_snat", external_ip: nat, logical_ip: "10.0.1.9" };
    if (nat) fixture.add("az1.nb", "NAT", rule);
    if (vip) fixture.add("az1.nb", "Load_Balancer", { name, vips: { [`${vip}:80`]: "10.0.1.9:80" } });
    fixture
      .add("az1.nb", "Gateway_Chassis", { name: gateway, chassis_name: "gw1", priority: 1 })
      .add("az1.nb", "Logical_Router_Port", {
        name: gateway,
        mac,
        networks: [`${address}/24`],
        gateway_chassis: [gateway],
      })
      .set("az1.nb", "Logical_Router", router, {
        ports: [port, `${router}-ls1`, gateway],
        nat: nat ? [name] : [],
        load_balancer: vip ? [name] : [],
        ...routes,
      });
    bind(gateway, router, 10, { type: "patch" });
    bind(`cr-${gateway}`, router, 11, { type: "chassisredirect", chassis: "gw1" });
  }
  const datapath = {
    _uuid: "public",
    tunnel_key: 20_000,
    nb_uuid: labelToUuid("nb", "Logical_Switch", "public"),
  };
  const outside = { ip_prefix: "203.0.113.0/24", nexthop: NEXT_HOP };
  const toAz1 = { _uuid: "outside", ...outside, nexthop: "169.254.100.1" };
  return fixture
    .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "outside", ...outside })
    .add("az2.nb", "Logical_Router_Static_Route", toAz1)
    .add("az2.nb", "Logical_Router_Static_Route", { ...toAz1, _uuid: "default", ip_prefix: "0.0.0.0/0" })
    .set("az2.nb", "Logical_Router", "t5-lr2", { static_routes: ["t5-lr2", "default"] })
    .set("az2.nb", "Logical_Router", "t2-lr2", { static_routes: ["t2-lr2", "outside"] })
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-blacklist": "198.18.0.0/15" } })
    .add("az1.nb", "Logical_Switch_Port", { name: "provider", type: "localnet", addresses: ["unknown"] })
    .add("az1.nb", "Logical_Switch", { name: "public", ports: names })
    .add("az1.sb", "Datapath_Binding", datapath).dumps;
}

/** Builds a state in which, as in a replica, an unchanged row is the same object as in the earlier state. */
function buildState(ports: Ports, earlier?: DeploymentState): DeploymentState {
  const { dumps, rows } = new DeploymentState(buildDumps(ports));
  const reuse = <S>(database: keyof typeof SCHEMAS, source: S, old = source): S => {
    const { serverSchema } = source as AnyRowSource;
    const copy = new MemoryDatabase<OvsSchema>(SCHEMAS[database], serverSchema ?? undefined);
    for (const name of Object.keys(SCHEMAS[database].tables)) {
      const keep = (row: AnyRow) => {
        const before = getTable(old as AnyRowSource, name).get(row._uuid);
        return before !== undefined && isDeepStrictEqual(before, row) ? before : row;
      };
      copy.loadDecoded(name, Array.from(getTable(source as AnyRowSource, name), keep));
    }
    return copy as S;
  };
  const shared: DeploymentRows = {
    icNb: reuse("icNb", rows.icNb, earlier?.rows.icNb),
    icSb: reuse("icSb", rows.icSb, earlier?.rows.icSb),
    zones: rows.zones.map(({ nb, sb }, i) => ({
      nb: reuse("nb", nb, earlier?.rows.zones[i]?.nb),
      sb: reuse("sb", sb, earlier?.rows.zones[i]?.sb),
    })),
  };
  return new DeploymentState(dumps, shared);
}

function summarize(diagnosed: MutedDiagnosis) {
  const { identities, paths } = summarizeResults(diagnosed);
  return { identities, paths };
}

/** The results of direct reads, by the JSON of their ports. Many tests return to `BASE`. */
const directResults = new Map<string, ReturnType<typeof summarize>>();

/** Applies a change, compares the monitor with a direct read, and returns the number of evaluations. */
function follow(follower: Follower, ports: Ports): number {
  const { deployment: earlier, evaluations } = follower.report;
  const deployment = buildState(ports, earlier);
  const count = follower.change(deployment).report.evaluations - evaluations;
  const { report } = follower.advance(TIMEOUT_MS).advance(TIMEOUT_MS);
  const served = buildMonitorDiagnosis(report);
  // Only a monitor has the earlier state that shows a lost path.
  const findings = served.diagnosis.findings.filter(({ code }) => code !== "IC0655");
  const key = JSON.stringify(ports);
  const direct = getOrCreate(directResults, key, () => summarize(diagnoseDirectly(deployment)));
  const diagnosis = { ...served.diagnosis, findings };
  expect(summarize({ ...served, diagnosis }), key).toEqual(direct);
  return count;
}

const startFollower = () => new Follower(buildState(BASE)).advance(TIMEOUT_MS);

test.each<[title: string, evaluations: number, port: Port]>([
  ["a VM with an unused address", NO_SHARD, { address: UNUSED }],
  ["a VM on the chassis of another VM", NO_SHARD, { address: UNUSED, chassis: "gw1" }],
  ["the binding of a deleted router port", NO_SHARD, { tenant: 6, isDeleted: true }],
  ["a VM with a next hop", ONE_SHARD, { address: NEXT_HOP }],
  ["a VM with a router's address", ONE_SHARD, { address: ROUTER_ADDRESS }],
  ["a router with an unused address", ONE_SHARD, { tenant: 6, address: UNUSED }],
  ["a VM on a further chassis", ALL_SHARDS, { address: UNUSED, chassis: "hv1" }],
  ["a VM with the address unknown", ALL_SHARDS, { address: UNUSED, isUnknown: true }],
])("adding and removing %s each take %i evaluations", (_, evaluations, port) => {
  const follower = startFollower();
  expect([follow(follower, { ...BASE, 20: port }), follow(follower, BASE)]).toEqual([
    evaluations,
    evaluations,
  ]);
});

test.each<[title: string, port: Port]>([
  ["port address", { address: NEXT_HOP }],
  ["NAT address", { address: UNUSED, nat: NEXT_HOP }],
  ["VIP", { address: UNUSED, vip: NEXT_HOP }],
])("a new router whose %s is a next hop in another shard evaluates that shard too", (_, port) => {
  expect(follow(startFollower(), { ...BASE, 6: { tenant: 6, ...port } })).toBeGreaterThanOrEqual(ALL_SHARDS);
});

test("a router that changes its address to a next hop in another shard evaluates that shard too", () => {
  // Only the router port changes, which the other shard has read through the shared index of the switch.
  expect(follow(startFollower(), { ...BASE, 5: { tenant: 5, address: NEXT_HOP } })).toBeGreaterThanOrEqual(
    ALL_SHARDS,
  );
});

test("a new router with the address unknown evaluates all shards", () => {
  const port = { tenant: 6, address: UNUSED, isUnknown: true };
  expect(follow(startFollower(), { ...BASE, 6: port })).toBe(ALL_SHARDS);
});

test("the first VM on the switch evaluates all shards", () => {
  const { 10: _, ...routers } = BASE;
  expect(follow(new Follower(buildState(routers)).advance(TIMEOUT_MS), BASE)).toBe(ALL_SHARDS);
});

test("two routers in different shards with one external address are reported, until one is removed", () => {
  const follower = startFollower();
  const before = follower.codes;
  follow(follower, { ...BASE, 6: { tenant: 6, address: ROUTER_ADDRESS } });
  expect(follower.codes).not.toEqual(before);
  follow(follower, BASE);
  expect(follower.codes).toEqual(before);
});

const SEQUENCES = RUNS_ALL_COMBINATIONS ? [0, 1, 2] : [0];

test.each(SEQUENCES)("a monitor and a direct read agree after random changes of ports (sequence %i)", (i) => {
  const random = createRandom(SEED + i);
  const pick = <T>(...values: T[]) => pickRandom(random, values);
  const pickAddress = () => pick(NEXT_HOP, NEXT_HOP, ROUTER_ADDRESS, UNUSED, "198.18.0.201");
  const follower = startFollower();
  const ports: Record<number, Port> = { ...BASE };
  for (let step = 0; step < 25; step++) {
    const id = pick(3, 6, 10, 11, 12);
    const rare = pick<Port>({}, {}, {}, {}, {}, { isUnknown: true }, { isDeleted: true });
    const details =
      id <= TENANTS
        ? { tenant: id, ...pick<Port>({}, { nat: pickAddress() }, { vip: pickAddress() }) }
        : pick<Port>({}, { chassis: "gw1" }, { chassis: "hv1" });
    if (id in ports && random() < 0.7) delete ports[id];
    else ports[id] = { address: pickAddress(), ...details, ...rare };
    follow(follower, ports);
  }
});
