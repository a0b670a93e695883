/** Changes to the deployment of `createDeploymentWithVms`, and a compact notation for traces through it. */
import { expect, test } from "vitest";
import type { TracePacket } from "#analysis/routing/packet";
import type { Lookup, PacketPath, TraceEndpoint, TraceResult } from "#analysis/trace/index";
import { findTraceEndpoints, traceFamily, traceRequest } from "#analysis/trace/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { Row } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation, Zone } from "#test/harness/analysis/fixture-mutations";
import {
  addNb,
  addRoutes,
  addSb,
  addSwitchPorts,
  combine,
  dropNb,
  forgetRoutes,
  setNb,
  setRouter,
  setSb,
  setSwitchPort,
} from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { createDeploymentWithVms } from "./fixtures.ts";

/** Changes, and optionally the reason why az2 is not read. */
export type Setup = readonly (FixtureMutation | "az2 is a peer" | "az2 is unreadable")[];

export const setVm = (n: Zone, columns: Row) => setSwitchPort(n, `vm${n}`, columns);

/** Replaces the learned route of lr1 with static routes. */
export const onlyRoutes = (...rows: Row[]) => combine(forgetRoutes, addRoutes(1, ...rows));

/** Adds the router lr3, which has the address 10.0.1.3 on ls1. */
export function addNeighborRouter(columns: Row = {}): FixtureMutation {
  return combine(
    addNb(1, "Logical_Router_Port", { name: "lr3-ls1", mac: "aa:aa:aa:aa:03:01", networks: ["10.0.1.3/24"] }),
    addNb(1, "Logical_Router", { name: "lr3", ports: ["lr3-ls1"], ...columns }),
    addSwitchPorts(1, "ls1", {
      name: "ls1-lr3",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr3-ls1" },
    }),
  );
}

export function addAddressSet(n: Zone, name: string, ...addresses: string[]): FixtureMutation {
  return combine(addNb(n, "Address_Set", { name, addresses }), addSb(n, "Address_Set", { name, addresses }));
}

export const LOCALNET_PORT = {
  name: "ln",
  type: "localnet",
  addresses: ["unknown"],
  options: { network_name: "phys" },
};

/** Turns the zone's router into a gateway router. */
export function pinRouter(n: Zone): FixtureMutation {
  return combine(
    setRouter(n, { options: { chassis: `gw${n}` } }),
    setNb(n, "Logical_Router_Port", `lr${n}-ts1`, { gateway_chassis: [] }),
    setSb(n, "Port_Binding", `ts1-az${n}`, { type: "l3gateway", chassis: `gw${n}` }),
    dropNb(n, "Gateway_Chassis"),
    (fixture) => fixture.drop(`az${n}.sb`, "Port_Binding", `cr-lr${n}-ts1`),
  );
}

/** Adds the chassis `hv1` or `hv2`, which is not an interconnection gateway. */
export function addHypervisor(n: Zone): FixtureMutation {
  const name = `hv${n}`;
  return combine(
    addSb(n, "Encap", { _uuid: name, type: "geneve", ip: `10.255.1.${n}`, chassis_name: name }),
    addSb(n, "Chassis", { name, encaps: [name] }),
  );
}

/** Moves the zone's VM from the gateway to a new hypervisor. */
export const moveVm = (n: Zone) =>
  combine(addHypervisor(n), setSb(n, "Port_Binding", `vm${n}`, { chassis: `hv${n}` }));

export const configureChassis = (n: Zone, name: string, other_config: Row) =>
  setSb(n, "Chassis", name, { other_config });

/** Makes the router port of the VM's switch a second distributed gateway port. */
export function addGatewayPort(n: Zone, chassis = `gw${n}`): FixtureMutation {
  const port = `lr${n}-ls1`;
  const binding = { type: "chassisredirect", datapath: `lr${n}`, tunnel_key: 7, chassis };
  return combine(
    addNb(n, "Gateway_Chassis", { name: port, chassis_name: chassis }),
    setNb(n, "Logical_Router_Port", port, { gateway_chassis: [port] }),
    addSb(n, "Port_Binding", { logical_port: `cr-${port}`, ...binding }),
  );
}

export function deploy(setup: Setup): DeploymentState {
  const fixture = createDeploymentWithVms();
  for (const change of setup) if (typeof change === "function") change(fixture);
  const { icNb, icSb, zones } = fixture.dumps;
  const unread = { name: "az2", nb: buildUnreachable("nb"), sb: buildUnreachable("sb") };
  if (setup.includes("az2 is unreadable"))
    return new DeploymentState({ icNb, icSb, zones: [...zones.slice(0, 1), unread] });
  return new DeploymentState({
    icNb,
    icSb,
    zones: setup.includes("az2 is a peer") ? zones.slice(0, 1) : zones,
  });
}

/** Returns az1 of a deployment, with its router and the router's ports. */
export function deployZone(setup: Setup) {
  const deployment = deploy(setup);
  const zone = deployment.loadedZones.get("az1");
  const router = zone?.view.nb.Logical_Router.index("name").get("lr1");
  const transitPort = zone?.view.nbIndexes.routerPortByName.get("lr1-ts1");
  const localPort = zone?.view.nbIndexes.routerPortByName.get("lr1-ls1");
  if (!zone || !router || !transitPort || !localPort) throw new Error("az1 lacks lr1 or one of its ports");
  return { deployment, zone, view: zone.view, router, transitPort, localPort };
}

/** Parses `SOURCE TARGET [tcp|udp PORT]`. */
function parseQuery(query: string) {
  const [source = "", target = "", protocol, port] = query.split(" ");
  const service: TracePacket["service"] =
    protocol === "tcp" || protocol === "udp" ? { protocol, port: Number(port) } : null;
  return { source, target, service };
}

export function trace(setup: Setup, query = "vm1 vm2"): TraceResult {
  return traceFamily(deploy(setup), parseQuery(query));
}

/** Traces only the request. With a `header`, the packet stands for a set of requests. */
export function traceBranches(setup: Setup, query: string, header?: TracePacket["header"]) {
  const deployment = deploy(setup);
  const { source, target, service } = parseQuery(query);
  const [from, to]: (TraceEndpoint | undefined)[] = [source, target].map(
    (text) => findTraceEndpoints(deployment, text)[0],
  );
  if (!from?.addresses[0] || !to?.addresses[0]) throw new Error(`cannot resolve ${query}`);
  const packet = { source: from.addresses[0], destination: to.addresses[0], service, isReply: false, header };
  const lookups: Lookup[] = [];
  return { branches: traceRequest(deployment, from, to, packet, lookups), lookups };
}

/**
 * Lists the translations of a path (`src=`, `dst=` and `lb=`, with the new address) and then its obstacles.
 * `?` marks an uncertain obstacle, and `ok` stands for none.
 */
function describePath({ steps, obstacles }: Pick<PacketPath, "steps" | "obstacles">): string {
  const translations = steps.flatMap((step) => {
    if (step.kind === "nat") return `${step.side === "source" ? "src" : "dst"}=${step.to}`;
    return step.kind === "load-balancer" ? `lb=${step.to}` : [];
  });
  const causes = obstacles.map(({ cause, certain }) => (certain ? cause : `${cause}?`));
  return [...translations, causes.join("+") || "ok"].join(" ");
}

export function describePaths(paths: readonly Pick<PacketPath, "steps" | "obstacles">[]): string {
  return paths.map(describePath).join(" | ");
}

/** Tests the paths of each request, and those of the reply if the case has them. */
export function testTraces(
  cases: readonly (readonly [title: string, setup: Setup, query: string, request: string, reply?: string])[],
): void {
  for (const [title, setup, query, request, reply] of cases)
    test(`${title}: ${request}${reply === undefined ? "" : `, reply ${reply}`}`, () => {
      const result = trace(setup, query);
      const found = [result.forward, result.return].map(({ paths }) => describePaths(paths));
      expect(found).toEqual([request, reply ?? expect.any(String)]);
    });
}

/** Tests the branches for the set of all requests with the addresses and the service of a query. */
export function testRequestSets(
  cases: readonly (readonly [title: string, setup: Setup, query: string, branches: string])[],
): void {
  for (const [title, setup, query, expected] of cases)
    test(`all requests, ${title}: ${expected}`, () => {
      expect(describePaths(traceBranches(setup, query, {}).branches)).toBe(expected);
    });
}

/** Tests the text of the first obstacle of a request, or else of its reply. */
export function testMessages(cases: readonly (readonly [setup: Setup, query: string, text: string])[]): void {
  for (const [setup, query, text] of cases)
    test(`${query} reports: ${text}`, () => {
      const result = trace(setup, query);
      const [first] = [...result.forward.paths, ...result.return.paths].flatMap(({ obstacles }) => obstacles);
      expect(first?.text).toBe(text);
    });
}
