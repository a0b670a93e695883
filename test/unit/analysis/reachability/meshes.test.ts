// Compares the analysis with a full trace of every pair, in meshes in which single routers differ.
import { test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { route } from "#test/harness/analysis/fixture-mutations";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture } from "./hub-fixture.ts";

/** The columns of single routers, by name, and any further change. */
interface Mesh {
  readonly [router: `r${1 | 2}-${number}`]: Partial<HubRouter>;
  readonly change?: (fixture: DeploymentFixture) => unknown;
}

const ROUTERS = [1, 2];

/** Router I of zone N has the network 10.I.N.0/24. A route in `mesh` replaces the usual route to its prefix. */
function buildMesh(mesh: Mesh): DeploymentState {
  const createRouter = (n: 1 | 2, i: number): HubRouter => {
    const { static_routes: own = [], ...columns } = mesh[`r${n}-${i}`] ?? {};
    const usual = ROUTERS.map((k) => route(`10.${k}.${3 - n}.0/24`, `169.254.${3 - n}.${k}`)).filter(
      (usualRoute) => !own.some((other) => other["ip_prefix"] === usualRoute["ip_prefix"]),
    );
    return { networks: [`10.${i}.${n}.1/24`], static_routes: [...usual, ...own], ...columns };
  };
  const fixture = buildHubFixture({
    1: ROUTERS.map((i) => createRouter(1, i)),
    2: ROUTERS.map((i) => createRouter(2, i)),
  });
  mesh.change?.(fixture);
  return new DeploymentState(fixture.dumps);
}

function policy(match: string, action: string, columns: Row = {}): Partial<HubRouter> {
  return { policies: [{ priority: 1, match, action, ...columns }] };
}

function acl(direction: string, match: string, action = "drop"): Row {
  return { direction, match, action, priority: action === "drop" ? 2 : 1 };
}

function addTransitAcls(fixture: DeploymentFixture, n: 1 | 2, ...acls: readonly Row[]): DeploymentFixture {
  return fixture
    .add(`az${n}.nb`, "ACL", ...acls.map((row, i) => ({ _uuid: `acl${i}`, ...row })))
    .set(`az${n}.nb`, "Logical_Switch", "ts1", { acls: acls.map((_, i) => `acl${i}`) });
}

/** Adds a second VM to the network of r2-2, on the chassis `hv`. */
function addHypervisor(fixture: DeploymentFixture): DeploymentFixture {
  return fixture
    .add("az2.sb", "Encap", { _uuid: "hv", type: "geneve", ip: "10.255.0.9", chassis_name: "hv" })
    .add("az2.sb", "Chassis", { name: "hv", encaps: ["hv"] })
    .add("az2.sb", "Port_Binding", { logical_port: "vm", datapath: "r2-2-s0", tunnel_key: 2, chassis: "hv" })
    .add("az2.nb", "Logical_Switch_Port", { name: "vm", addresses: ["02:00:00:00:00:11 10.2.2.11"] })
    .set("az2.nb", "Logical_Switch", "r2-2-s0", { ports: ["r2-2-s0", "r2-2-s0-host", "vm"] });
}

test.for<[string, Mesh]>([
  ["no rules", {}],
  ["a stateful ACL", { "r2-2": { acls: [acl("to-lport", "ip", "allow-related")] } }],
  ["a policy that allows one network", { "r1-1": policy("ip4.dst == 10.2.2.0/24", "allow") }],
  ["VMs on two chassis", { change: addHypervisor }],
  [
    "VMs on two chassis and a stateful ACL",
    { "r2-2": { acls: [acl("from-lport", "ip", "allow-related")] }, change: addHypervisor },
  ],
  [
    "a host that is a backend",
    { "r1-1": { load_balancer: [{ name: "lb", vips: { "192.0.2.1:80": "10.1.1.254:80" } }] } },
  ],
  ["a gateway router", { "r1-1": { options: { chassis: "gw1" } } }],
  [
    "ECMP over a second router",
    {
      "r1-1": { static_routes: [route("10.2.2.0/24", "169.254.2.1"), route("10.2.2.0/24", "169.254.2.2")] },
      "r2-1": { static_routes: [route("10.2.2.0/24", "169.254.2.2")] },
    },
  ],
  [
    "a policy that reroutes over a second router",
    {
      "r1-1": policy("ip4.dst == 10.0.0.0/8 && ip4.src == 10.1.1.0/24", "reroute", {
        nexthops: ["169.254.2.1"],
      }),
      "r2-1": { static_routes: [route("10.2.2.0/24", "169.254.2.2")] },
    },
  ],
  ["a route to a missing next hop", { "r1-1": { static_routes: [route("10.2.2.0/24", "169.254.2.9")] } }],
  ["a route to a VM", { "r1-1": { static_routes: [route("10.2.2.0/24", "10.1.1.10")] } }],
  [
    "a route with an option that is not simulated",
    {
      "r1-1": {
        static_routes: [route("10.2.2.0/24", "169.254.2.2", { options: { ecmp_symmetric_reply: "true" } })],
      },
    },
  ],
  [
    "a src-ip route for a remote network",
    { "r2-1": { static_routes: [route("10.2.1.0/25", "discard", { policy: "src-ip" })] } },
  ],
  [
    "a src-ip route for a local network",
    { "r1-1": { static_routes: [route("10.1.1.0/25", "169.254.2.1", { policy: "src-ip" })] } },
  ],
  [
    "a route table on a transit port",
    {
      "r1-1": { static_routes: [route("10.2.2.0/24", "169.254.2.1")] },
      "r2-1": {
        transitOptions: { route_table: "other" },
        static_routes: [
          route("10.2.2.0/24", "169.254.2.2"),
          route("10.2.2.0/25", "169.254.2.2", { route_table: "other" }),
        ],
      },
    },
  ],
  [
    "a loop between the zones",
    {
      "r1-1": { static_routes: [route("10.2.2.0/24", "169.254.2.1")] },
      "r2-1": { static_routes: [route("10.2.2.0/24", "169.254.1.1")] },
    },
  ],
  [
    "a router that has a remote host's address",
    {
      change: (fixture) =>
        fixture.set("az2.nb", "Logical_Router_Port", "r2-1-ts1", {
          networks: ["169.254.2.1/16", "10.2.1.254/16"],
        }),
    },
  ],
  ["a policy that drops one source", { "r2-1": policy("ip4.src == 10.2.1.0/25", "drop") }],
  ["a policy that drops one port", { "r1-1": policy("tcp.dst == 81", "drop") }],
  ["a policy that drops only replies", { "r1-1": policy("icmp4.type == 0", "drop") }],
  ["an ACL that drops only replies", { "r2-1": { acls: [acl("from-lport", "tcp.src == 81")] } }],
  [
    "a stateless ACL for only the requests",
    {
      "r2-1": {
        acls: [
          acl("to-lport", "tcp.dst == 81", "allow-stateless"),
          acl("from-lport", "udp", "allow-related"),
        ],
      },
    },
  ],
  [
    "a policy that reroutes one network",
    { "r1-1": policy("ip4.dst == 10.1.2.0/24", "reroute", { nexthops: ["169.254.2.2"] }) },
  ],
  [
    "a policy that marks packets for one next hop",
    {
      "r1-1": policy("udp", "reroute", { nexthops: ["169.254.2.2"], options: { pkt_mark: "1" } }),
      change: (fixture) =>
        fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "datapath-type": "netdev" } }),
    },
  ],
  ["an ACL that drops one source", { "r2-1": { acls: [acl("to-lport", "ip4.src == 10.2.1.0/24")] } }],
  [
    "an ACL that drops only new connections",
    { "r2-1": { acls: [acl("to-lport", "ip"), acl("from-lport", "ip", "allow-related")] } },
  ],
  [
    "an ACL that drops the requests of hosts without a chassis",
    {
      "r2-1": { acls: [acl("from-lport", "ip"), acl("to-lport", "ip", "allow-related")] },
      change: (fixture) => fixture.set("az2.sb", "Port_Binding", "r2-1-s0-host", { chassis: null }),
    },
  ],
  [
    "a NAT address in a remote network",
    { "r1-1": { nat: [{ type: "dnat", external_ip: "10.2.2.254", logical_ip: "10.1.1.10" }] } },
  ],
  [
    "SNAT for some hosts",
    { "r1-1": { nat: [{ type: "snat", external_ip: "169.254.1.1", logical_ip: "10.1.1.128/25" }] } },
  ],
  [
    "a VIP in a remote network",
    { "r1-1": { load_balancer: [{ name: "lb", vips: { "10.2.2.254:81": "10.1.1.10:81" } }] } },
  ],
  [
    "an ACL on the transit switch that drops some replies",
    {
      change: (fixture) =>
        addTransitAcls(fixture, 1, acl("to-lport", "tcp.src == 81 && ip4.src == 10.2.2.0/25")),
    },
  ],
  [
    "a VXLAN tunnel and an ACL for one remote port",
    {
      change: (fixture) => {
        for (const database of ["az1.sb", "az2.sb", "ic.sb"] as const)
          for (const name of ["gw1", "gw2"]) fixture.set(database, "Encap", name, { type: "vxlan" });
        addTransitAcls(fixture, 2, acl("to-lport", 'inport == "ts1-r1-2"'));
      },
    },
  ],
  [
    "a stale MAC binding",
    {
      "r1-1": { static_routes: [route("10.2.2.0/24", "169.254.2.22")] },
      "r1-2": { static_routes: [route("10.2.2.0/24", "169.254.2.22")] },
      "r2-2": { nat: [{ type: "snat", external_ip: "169.254.2.22", logical_ip: "10.9.0.0/24" }] },
      change: (fixture) =>
        fixture.add("az1.sb", "MAC_Binding", {
          logical_port: "r1-2-ts1",
          ip: "169.254.2.22",
          mac: "02:00:00:00:00:09",
        }),
    },
  ],
  [
    "a duplicate MAC",
    {
      change: (fixture) =>
        fixture.set("az1.nb", "Logical_Router_Port", "r1-2-ts1", { mac: "02:00:02:02:09:01" }),
    },
  ],
  ["a transit port without a gateway", { "r2-2": { gateway: null } }],
  [
    "a VM on a failed chassis",
    {
      change: (fixture) =>
        addHypervisor(fixture).setLiveness("az2", { gateways: [{ name: "hv", liveness: STOPPED }] }),
    },
  ],
])("a mesh with %s has the results of full traces", ([, mesh]) => {
  expectPathsOfEveryPair(buildMesh(mesh));
});
