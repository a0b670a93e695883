// Compares the effect of a gateway move with a full trace of every pair in the moved state. OVSDB_TEST_RULE_SETS sets
// the number of random deployments of each kind.

import { describe, expect, test } from "vitest";
import { countPaths } from "#analysis/paths/paths";
import type { PortFailover } from "#analysis/reachability/failover";
import {
  bindToStandbys,
  findFailoverLosses,
  findNewCause,
  listUsageKeys,
} from "#analysis/reachability/failover";
import { getProbedPairs } from "#analysis/reachability/probed-paths";
import { getDomainLayout, predictChassisDependencies } from "#analysis/trace/possible-dependencies";
import type { ChassisDependency, ChassisLocation } from "#analysis/trace/state/dependency-kinds";
import { joinKey } from "#core/model/index";
import type { PortBinding } from "#core/schema/sb";
import { runSteps } from "#core/util/steps";
import { listRoutingDomains } from "#deployment/domains/routing-domains";
import { listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import { DeploymentState } from "#deployment/state/deployment-state";
import { expectPredictionOfEveryPair, traceEveryPair } from "#test/harness/analysis/every-pair";
import { createRandom, pickRandom } from "#test/harness/random";
import { addChassis, setEncapType } from "#test/unit/deployment/gateway-mutations";
import type { DeploymentFixture } from "../doctor/deployment-fixture.ts";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { createTenantRouter, generateHubStates, generateRouter } from "./random-hubs.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 2);
const GATEWAYS = ["gw1", "gw3", "gw4"];

type Picker = <T>(...values: T[]) => T;

interface Layout {
  /** The rules of tenant I's router in az1, whose network is 10.I.1.0/24. */
  readonly rules?: (i: number, pick: Picker) => Partial<HubRouter>;
  readonly mutate?: (fixture: DeploymentFixture, pick: Picker) => unknown;
  readonly regressionSeeds?: readonly number[];
}

function configure(fixture: DeploymentFixture, name: string, config: Record<string, string>): void {
  fixture.set("az1.sb", "Chassis", name, { other_config: { "is-interconn": "true", ...config } });
}

function addVxlan(fixture: DeploymentFixture, name: string, zone: 1 | 2): void {
  const encap = { _uuid: `${name}-vxlan`, type: "vxlan", ip: `10.254.${zone}.${name.at(-1)}` };
  const encaps = [name, encap._uuid];
  for (const sb of ["az1.sb", "az2.sb"] as const)
    fixture.add(sb, "Encap", { ...encap, chassis_name: name }).set(sb, "Chassis", name, { encaps });
  fixture.add("ic.sb", "Encap", { ...encap, gateway_name: name }).set("ic.sb", "Gateway", name, { encaps });
}

const LAYOUTS: Record<string, Layout> = {
  "VMs on the gateways": {},
  NAT: {
    rules: (i, pick) => ({
      nat: [
        {
          external_ip: `169.254.1.${100 + i}`,
          ...pick(
            { type: "snat", logical_ip: `10.${i}.1.0/24` },
            { type: "dnat_and_snat", logical_ip: `10.${i}.1.10` },
          ),
        },
      ],
    }),
  },
  "stateful ACLs": {
    rules: (_, pick) => ({
      acls: [
        { direction: "from-lport", priority: 2, match: "ip4", action: "allow-related" },
        { direction: "to-lport", priority: 1, match: pick("ip4", "udp"), action: "drop" },
      ],
    }),
  },
  "load balancers": {
    rules: (i) => ({
      load_balancer: [{ name: `lb${i}`, vips: { [`10.${i}.1.80:80`]: `10.${i}.1.10:81,10.${i}.2.10:81` } }],
    }),
  },
  "packet marks": {
    rules: () => ({ policies: [{ priority: 1, match: "ip4", action: "allow", options: { pkt_mark: "1" } }] }),
    mutate: (fixture, pick) => configure(fixture, pick(...GATEWAYS), { "datapath-type": "netdev" }),
  },
  "bridged redirection": { rules: () => ({ transitOptions: { "redirect-type": "bridged" } }) },
  "ACLs at the router ports": {
    rules: () => ({
      acls: [{ direction: "from-lport", priority: 1, match: "ip4", action: "allow-related" }],
    }),
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "r1-1-s0", {
        options: { "router-port": "r1-1-p0", enable_router_port_acl: "true" },
      }),
  },
  "bridge mappings": {
    rules: () => ({ hasUplink: true, static_routes: [{ ip_prefix: "10.9.0.0/16", nexthop: "192.0.2.254" }] }),
    mutate: (fixture, pick) => configure(fixture, pick(...GATEWAYS), { "ovn-bridge-mappings": "other:br0" }),
  },
  "transport zones": {
    mutate: (fixture, pick) => {
      fixture.set("az1.sb", "Chassis", "gw2", { transport_zones: ["a", "b"] });
      for (const name of [...GATEWAYS, "hv5"])
        fixture.set("az1.sb", "Chassis", name, { transport_zones: pick(["a"], ["b"], ["a", "b"]) });
    },
  },
  "mixed encapsulations": {
    // Only some of the paths between two routers use a moved port.
    regressionSeeds: [309],
    mutate: (fixture, pick) => {
      setEncapType("gw3", "vxlan")(fixture);
      addVxlan(fixture, "gw2", 2);
      addVxlan(fixture, pick("gw1", "gw4"), 1);
    },
  },
  "missing tunnels": {
    mutate: (fixture, pick) =>
      fixture.set(pick("az1.sb", "az2.sb"), "Encap", "gw4", { ip: pick("10.255.1.99", "fd00::4") }),
  },
};

async function generateDeployment(
  random: () => number,
  { rules, mutate }: Layout,
  size: number,
): Promise<DeploymentState> {
  const tenants = Array.from({ length: size }, (_, i) => i + 1);
  const pick: Picker = (...values) => pickRandom(random, values);
  const fixture = buildHubFixture({
    1: tenants.map((i) => ({
      ...generateRouter(random, "mesh", 1, i),
      ...rules?.(i, pick),
      gateway: pick("gw1", "gw1", "gw3"),
    })),
    2: tenants.map((i) => generateRouter(random, "mesh", 2, i)),
  });
  for (const name of ["gw3", "gw4"]) addChassis(name, "registered")(fixture);
  addChassis("hv5", "hypervisor")(fixture);
  for (const i of tenants)
    fixture.set("az1.sb", "Port_Binding", `r1-${i}-s0-host`, { chassis: pick(...GATEWAYS, "hv5") });
  mutate?.(fixture, pick);
  return (await convergeFixture(fixture)).getState();
}

/** Returns the verdict and the number of the paths that each port loses. */
function traceLosses(before: DeploymentState, after: DeploymentState, moves: readonly PortFailover[]) {
  const pairs = traceEveryPair([before, after]);
  return moves.map(({ port }) => {
    const keys = [port.name, joinKey("az1", port.router?.name ?? "")];
    const lost = pairs
      .filter(({ paths }) => paths.flatMap(listUsageKeys).some((key) => keys.includes(key)))
      .flatMap(({ paths }) => paths)
      .map((paths) => ({ paths, cause: findNewCause(paths.results[0] ?? [], paths.results[1] ?? []) }));
    const count = (verdict: string) =>
      lost.reduce((sum, { paths, cause }) => sum + (cause?.verdict === verdict ? countPaths(paths) : 0), 0);
    const verdict = ["broken", "unknown"].find((candidate) => count(candidate) > 0);
    return verdict && `${count(verdict)} ${verdict}`;
  });
}

function isMovable(binding: PortBinding | undefined): boolean {
  return binding?.type === "chassisredirect" || binding?.type === "remote";
}

/** Returns no key for a dependency that no move can affect. */
function getDependencyKeys(dependency: ChassisDependency): string[] {
  if (dependency.on === "settings") return [dependency.subject];
  const { from, to } = dependency;
  if (!isMovable(from.binding) && !isMovable(to.binding)) return [];
  const format = ({ chassis, binding }: ChassisLocation) =>
    `${chassis?.name}/${isMovable(binding) ? binding?.logical_port : ""}`;
  const kind =
    dependency.on === "tunnel"
      ? `${dependency.zone.name} to ${dependency.receiver.name}`
      : dependency.subject;
  return [`${kind}: ${format(from)}, ${format(to)}`];
}

function expectPredictedDependencies(deployment: DeploymentState): void {
  const predicted = listRoutingDomains(deployment)
    .flatMap((domain) => [...predictChassisDependencies(getDomainLayout(deployment, domain), isMovable)])
    .flatMap(getDependencyKeys);
  const recorded = runSteps(getProbedPairs(deployment)).flatMap(({ dependencies }) =>
    dependencies.flatMap(getDependencyKeys),
  );
  expect([...new Set(recorded)].filter((key) => !predicted.includes(key))).toEqual([]);
}

// A single router in each zone has few possible dependencies, so that many of its moves need no trace.
const HUBS = Object.entries(LAYOUTS).flatMap(([name, layout], position) =>
  [1, 3].map((size) => ({ name, layout, position, size })),
);

describe.each(HUBS)("a hub of size $size with $name", ({ layout, position, size }) => {
  const drawn = Array.from({ length: COUNT }, (_, i) => 100 * i + position);
  const seeds = [...new Set([...drawn, ...(layout.regressionSeeds ?? [])])];

  test.each(seeds)("and random rules %i has the losses of tracing every pair after a move", async (seed) => {
    const random = createRandom(seed);
    const before = await generateDeployment(random, layout, size);
    const ports = [...before.zones.values()]
      .slice(0, 1)
      .flatMap((zone) => listZoneTransitPorts(before, zone));
    expect(ports).toHaveLength(size);
    for (const active of GATEWAYS) {
      const standbys = GATEWAYS.filter((name) => name !== active);
      const moves = ports
        .filter((port) => port.active === active)
        .map((port) => ({ port, active, standby: pickRandom(random, standbys) }));
      if (moves.length === 0) continue;
      const after = bindToStandbys(before, moves);
      const losses = runSteps(findFailoverLosses(before, moves));
      expect(
        moves
          .map((move) => losses.get(move))
          .map((loss) => loss && `${loss.pathCount} ${loss.cause.verdict}`),
      ).toEqual(traceLosses(before, after, moves));
      expectPredictionOfEveryPair(before, after, true);
    }
    expectPredictedDependencies(before);
  });
});

test.each(Array.from({ length: 2 * COUNT }, (_, seed) => seed))(
  "random hub %i records only predicted dependencies",
  async (seed) => {
    const [state] = await generateHubStates("mesh", seed);
    expectPredictedDependencies(state);
  },
);

test.each([
  { rules: "stateful ACLs", host: "hv5", isTraced: false },
  { rules: "stateful ACLs", host: "gw1", isTraced: false },
  { rules: "NAT", host: "hv5", isTraced: false },
  { rules: "NAT", host: "gw1", isTraced: true },
  { rules: "load balancers", host: "hv5", isTraced: false },
  { rules: "load balancers", host: "gw3", isTraced: true },
])(
  "a failover from gw1 to gw3 with $rules and a VM on $host traces paths: $isTraced",
  async ({ rules, host, isTraced }) => {
    const pick: Picker = (...values) => pickRandom(createRandom(0), values);
    const fixture = buildHubFixture({
      1: [{ ...createTenantRouter("mesh", 1, 1), ...LAYOUTS[rules]?.rules?.(1, pick) }],
      2: [createTenantRouter("mesh", 2, 1)],
    });
    addChassis("gw3", "registered")(fixture);
    addChassis("hv5", "hypervisor")(fixture);
    fixture.set("az1.sb", "Port_Binding", "r1-1-s0-host", { chassis: host });
    const { dumps, rows } = (await convergeFixture(fixture)).getState();
    const state = new DeploymentState(dumps, rows);
    const moves = [...state.zones.values()]
      .slice(0, 1)
      .flatMap((zone) => listZoneTransitPorts(state, zone))
      .map((port) => ({ port, active: "gw1", standby: "gw3" }));
    expect(moves).toHaveLength(1);
    runSteps(findFailoverLosses(state, moves));
    // A pair that the failover has traced takes no further step.
    const countSteps = (probed: DeploymentState) => [...getProbedPairs(probed)].length;
    expect(countSteps(state) < countSteps(new DeploymentState(dumps, rows))).toBe(isTraced);
  },
);
