/** Generates hubs whose tenants are kept apart in different ways, with rules and faults. */
import type { Assertion } from "#core/model/transit/assertions";
import { ASSERTIONS_KEY_PREFIX } from "#core/model/transit/assertions";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { SimulatedDeployment } from "#operations/pipeline/simulate/simulated-deployment";
import { createRandom, pickRandom } from "#test/harness/random";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";

type Row = Readonly<Record<string, unknown>>;

/** Tenant 1 is a service that all tenants use. */
export const SEPARATIONS = {
  mesh: () => ({}),
  tags: (i) => ({
    "ic-route-tag": `t${i}`,
    ...(i > 1 && { "ic-route-learn-tag-rules": `allow:t1,t${i}` }),
  }),
  "blocked tags": (i) => ({
    "ic-route-tag": i > 1 ? "spoke" : "hub",
    "ic-route-filter-tag": i > 1 ? "spoke" : "-",
  }),
  "allow lists": (i) => (i > 1 ? { "ic-route-filter-learn": `10.1.0.0/16,10.${i}.0.0/16` } : {}),
  "deny lists": (i) => (i > 1 ? { "ic-route-deny-learn": "10.2.0.0/15,10.4.0.0/14" } : {}),
} satisfies Record<string, (tenant: number) => Row>;

export type Separation = keyof typeof SEPARATIONS;

const TENANTS = [1, 2, 3, 4, 5];

/** Both expectations, for each tenant's traffic to itself and to the next tenant. */
const ASSERTIONS = TENANTS.flatMap((i) =>
  [i, (i % TENANTS.length) + 1].flatMap((k) =>
    (["reachable", "unreachable"] as const).map(
      (expect): Assertion => ({ from: `az1/r1-${i}`, to: `az2/r2-${k}`, expect }),
    ),
  ),
);

/** Tenant I has the network 10.I.N.0/24 in zone N. */
export function createTenantRouter(separation: Separation, n: number, i: number): HubRouter {
  return { networks: [`10.${i}.${n}.1/24`], transitOptions: SEPARATIONS[separation](i) };
}

/** Returns tenant I's router in zone N, with random rules. */
export function generateRouter(
  random: () => number,
  separation: Separation,
  n: number,
  i: number,
): HubRouter {
  const pick = <T>(...values: T[]) => pickRandom(random, values);
  const rarely = <T>(create: () => T) => (random() < 0.12 ? [create()] : []);
  const network = (zone = pick(1, 2)) => `10.${pick(...TENANTS)}.${zone}`;
  const prefix = (zone?: number) =>
    pick(
      `${network(zone)}.0/24`,
      `${network(zone)}.0/25`,
      `${network(zone)}.10`,
      "10.2.0.0/15",
      "10.0.0.0/8",
    );
  const match = () =>
    pick(`ip4.dst == ${prefix()}`, `ip4.src == ${prefix()}`, `tcp && ip4.dst != ${prefix()}`, "udp");
  const [own, transit] = [`10.${i}.${n}`, () => `169.254.${3 - n}.${pick(...TENANTS, 99)}`];
  const nexthop = () => pick(transit(), `${own}.10`, `${own}.77`);
  const hasUplink = random() < 0.3;
  const plain = createTenantRouter(separation, n, i);
  const getOptions = () =>
    pick<Row>(
      SEPARATIONS[pick("tags", "allow lists", "deny lists")](i),
      { "ic-route-filter-adv": `${own}.0/24` },
      { "ic-route-deny-adv": prefix(n) },
      { "ic-route-deny-learn": prefix(3 - n) },
      { "ic-route-filter-learn": prefix(3 - n) },
      { "ic-route-tag": `t${pick(...TENANTS)}` },
      { route_table: "other" },
    );
  return {
    networks: [
      ...plain.networks,
      ...rarely(() => pick(`10.${i}.${n + 2}.1/24`, `${network()}.129/25`, "10.9.0.1/24")),
    ],
    hasUplink,
    transitOptions: Object.assign({}, plain.transitOptions, ...rarely(getOptions)),
    gateway: random() < 0.04 ? null : `gw${n}`,
    isDisabled: random() < 0.03,
    static_routes: [
      ...(hasUplink
        ? [{ ip_prefix: "0.0.0.0/0", nexthop: "192.0.2.254" }]
        : rarely(() => ({ ip_prefix: "0.0.0.0/0", nexthop: nexthop() }))),
      ...rarely(() => ({ ip_prefix: prefix(3 - n), nexthop: pick(nexthop(), "discard", "203.0.113.1") })),
      ...rarely(() => ({ ip_prefix: `10.${i}.${n + 4}.0/24`, nexthop: `${own}.10` })),
      ...rarely(() => ({ ip_prefix: `${own}.0/25`, policy: "src-ip", nexthop: nexthop() })),
      ...rarely(() => prefix(3 - n)).flatMap((ip_prefix) =>
        [1, 2].map(() => ({ ip_prefix, nexthop: transit() })),
      ),
    ],
    policies: rarely(() => ({
      priority: 1,
      match: match(),
      action: pick("drop", "allow", "reroute"),
      nexthops: [nexthop()],
    })),
    nat: rarely(() => ({
      external_ip: pick(`192.0.2.${100 + i}`, `10.${i}.9.${n}`, `${network(3 - n)}.20`),
      ...pick(
        { type: "snat", logical_ip: `${own}.0/24` },
        { type: "dnat_and_snat", logical_ip: `${own}.10` },
      ),
    })),
    load_balancer: rarely(() => ({
      name: `lb${i}`,
      vips: { [`${pick(`10.${i}.8.${n}`, `${network(3 - n)}.10`)}:80`]: `${network()}.10:81` },
    })),
    acls: rarely(() => ({
      direction: pick("from-lport", "to-lport"),
      priority: 1,
      match: match(),
      action: pick("drop", "allow-related"),
    })),
  };
}

/** Deletes routes that the controllers have written, as if the controllers lagged. */
async function deleteRoutes(random: () => number, simulation: SimulatedDeployment): Promise<void> {
  const select = <T>(rows: Iterable<T>, getKey: (row: T) => string) =>
    [...rows].sort((left, right) => getKey(left).localeCompare(getKey(right))).filter(() => random() < 0.1);
  await simulation.apply({
    database: "icSb",
    zone: null,
    fill: (txn) => {
      for (const { _uuid } of select(txn.rows("Route"), (row) => row.ip_prefix + row.nexthop))
        txn.delete("Route", _uuid);
    },
  });
  await simulation.apply({
    database: "nb",
    zone: "az1",
    fill: (txn) => {
      const routes = new Map([...txn.rows("Logical_Router_Static_Route")].map((row) => [row._uuid, row]));
      for (const { _uuid, static_routes: all } of txn.rows("Logical_Router")) {
        const lost = select(all, (uuid) => `${routes.get(uuid)?.ip_prefix}${routes.get(uuid)?.nexthop}`);
        txn.update("Logical_Router", _uuid, { static_routes: all.filter((uuid) => !lost.includes(uuid)) });
      }
    },
  });
}

/** Returns a hub before and after a change to some of its routers. In some hubs, az2 is a peer. */
export async function generateHubStates(
  separation: Separation,
  seed: number,
): Promise<[DeploymentState, DeploymentState]> {
  const random = createRandom(seed);
  const generate = (n: number) => TENANTS.map((i) => generateRouter(random, separation, n, i));
  const routers = { 1: generate(1), 2: generate(2) };
  const change = (n: 1 | 2) =>
    generate(n).map((newRouter, i) => (random() < 0.8 ? (routers[n][i] ?? newRouter) : newRouter));
  const hasPeer = random() < 0.2;
  const build = async (own: typeof routers) => {
    const fixture = buildHubFixture(own).set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: { [`${ASSERTIONS_KEY_PREFIX}hub`]: JSON.stringify(ASSERTIONS) },
    });
    const options = pickRandom<Row>(random, [
      ...Array.from({ length: 6 }, () => ({})),
      { "ic-route-learn": "false" },
      { "ic-route-denylist": "10.2.0.0/15" },
      { "ic-route-adv-default": "true", "ic-route-learn-default": "true" },
      { "ic-route-adv-lb": "true", "ic-route-learn-lb": "true" },
    ]);
    for (const zone of ["az1", "az2"] as const) fixture.set(`${zone}.nb`, "NB_Global", zone, { options });
    const simulation = await convergeFixture(fixture);
    if (random() < 0.3) await deleteRoutes(random, simulation);
    const { dumps, rows } = simulation.getState();
    const count = hasPeer ? 1 : 2;
    return new DeploymentState(
      { ...dumps, zones: dumps.zones.slice(0, count) },
      { ...rows, zones: rows.zones.slice(0, count) },
    );
  };
  return [await build(routers), await build({ 1: change(1), 2: change(2) })];
}
