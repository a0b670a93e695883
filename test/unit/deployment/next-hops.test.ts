import { expect, test } from "vitest";
import {
  findAdjacentRouterPort,
  findAdvertisingPort,
  findOutputPort,
  hasAdjacentPort,
  resolveRouteNexthop,
} from "#core/model/routing/next-hops";
import { parseAddress } from "#core/net/prefix";
import { findReceivingPort, resolveNeighbor } from "#deployment/ports/neighbors";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addOtherTenantPort, noChange } from "../analysis/doctor/cases/mutations.ts";
import { createDeploymentWithVms } from "../analysis/trace/fixtures.ts";

const UNREAD = { database: "icSb", remote: null, kind: "unreachable", reason: "connection refused" } as const;

type OmitDumps = (dumps: DeploymentDumps) => DeploymentDumps;
const withoutIcSb: OmitDumps = (dumps) => ({ ...dumps, icSb: UNREAD });
const withoutAz2: OmitDumps = (dumps) => ({ ...dumps, zones: dumps.zones.slice(0, 1) });

function required<T>(value: T | null | undefined): T {
  if (value == null) throw new Error("the fixture lacks a row or has an invalid address");
  return value;
}

/** Returns the deployment, with az1's view and lookups by name in its NB. */
function load(mutate: FixtureMutation, omit: OmitDumps = (dumps) => dumps) {
  const fixture = createDeploymentWithVms();
  mutate(fixture);
  const deployment = new DeploymentState(omit(fixture.dumps)).withOptionalIc();
  const view = required(deployment.loadedZones.get("az1")?.view);
  return {
    deployment,
    view,
    getRouter: (name: string) => required(view.nb.Logical_Router.index("name").get(name)),
    getSwitch: (name: string) => required(view.nb.Logical_Switch.index("name").get(name)),
    getPort: (name: string) => required(view.nbIndexes.routerPortByName.get(name)),
  };
}

const toAddress = (text: string) => required(parseAddress(text));

const addIpv6: FixtureMutation = (fixture) =>
  fixture
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.100.1/24", "fd00::1/64"] })
    .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:02 169.254.100.2/24 FD00:0::2/64" });

/** Gives az1's port the address of az2's port. */
const duplicateAddress: FixtureMutation = (fixture) =>
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:01 169.254.100.2/24" });

/** Connects lr1 to trp1 of a transit router that has the same name as the transit switch. */
const addTransitRouter: FixtureMutation = (fixture) => {
  const options = { "interconn-tr": "ts1" };
  fixture
    .add("az1.nb", "Logical_Router", { name: "tr", ports: ["trp1", "trp2"], options })
    .add(
      "az1.nb",
      "Logical_Router_Port",
      { name: "trp1", networks: ["10.7.1.1/30"], peer: "lr1-tr", options },
      { name: "trp2", networks: ["10.7.2.1/30"], options },
      { name: "lr1-tr", networks: ["10.7.1.2/30"], peer: "trp1" },
    )
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "lr1-tr"] });
  for (const n of [1, 2])
    fixture.add("ic.sb", "Port_Binding", {
      logical_port: `trp${n}`,
      transit_switch: "ts1",
      availability_zone: `az${n}`,
      type: "transit-router-port",
      address: `aa:aa:aa:aa:bb:0${n} 169.254.100.7${n}/24`,
      tunnel_key: 10 + n,
    });
};

const AZ2_PORT = "transit-switch ts1 az2 ts1-az2";

/** Each route has the form `ROUTER NEXTHOP [OUTPUT_PORT]`. */
test.each<[string, FixtureMutation, string, string, OmitDumps?]>([
  ["another zone's address", noChange, "lr1 169.254.100.2", AZ2_PORT],
  ["the router's own address", noChange, "lr1 169.254.100.1", "transit-switch ts1 az1 ts1-az1"],
  ["an address with a prefix length", noChange, "lr1 169.254.100.2/32", AZ2_PORT],
  ["another spelling of an IPv6 address", addIpv6, "lr1 fd00:0:0::02", AZ2_PORT],
  ["an unused address", noChange, "lr1 169.254.100.9", "absent ts1"],
  [
    "an address on another transit switch",
    addOtherTenantPort("169.254.100.9"),
    "lr1 169.254.100.9",
    "absent ts1",
  ],
  ["an address on two transit switches", addOtherTenantPort("169.254.100.2"), "lr1 169.254.100.2", AZ2_PORT],
  ["an address of two ports", duplicateAddress, "lr1 169.254.100.2", AZ2_PORT],
  ["a VM's address", noChange, "lr1 10.0.1.10", "local"],
  ["a transit address behind a local output port", noChange, "lr1 169.254.100.2 lr1-ls1", "local"],
  ["an address outside the router's networks", noChange, "lr1 192.0.2.1", "no-output-port"],
  ["an output port that does not exist", noChange, "lr1 169.254.100.2 gone", "no-output-port"],
  ["discard", noChange, "lr1 discard", "no-output-port"],
  ["a transit router's address", addTransitRouter, "lr1 10.7.1.1", "transit-router ts1 az1 trp1"],
  [
    "an address behind a remote transit router port",
    addTransitRouter,
    "tr 10.7.2.2",
    "transit-router ts1 az2 trp2",
  ],
  [
    "an address on a transit router with the switch's name",
    addTransitRouter,
    "lr1 169.254.100.72",
    "absent ts1",
  ],
  ["an address in a zone that was not read", noChange, "lr1 169.254.100.2", AZ2_PORT, withoutAz2],
  ["a transit address without IC-SB", noChange, "lr1 169.254.100.2", "unknown ts1", withoutIcSb],
  [
    "a transit router port without IC-SB",
    addTransitRouter,
    "tr 10.7.2.2",
    "transit-router ts1 null trp2",
    withoutIcSb,
  ],
])("resolves a route via %s", (_title, mutate, route, expected, omit) => {
  const { view, getRouter } = load(mutate, omit);
  const [router = "", nexthop = "", outputPort = null] = route.split(" ");
  const hop = resolveRouteNexthop(view, getRouter(router), { nexthop, output_port: outputPort });
  const port = "binding" in hop ? hop.binding.logical_port : "port" in hop && hop.port;
  const words = [hop.kind, "transit" in hop && hop.transit, "zone" in hop && String(hop.zone), port];
  expect(words.filter((word) => word !== false).join(" ")).toBe(expected);
});

test.each([
  ["up", "lr1-ts1"],
  ["init", "lr1-ts1"],
  ["down", undefined],
  ["admin_down", undefined],
])(
  "a route whose BFD session is %s has output port %s, and keeps its configured next hop",
  (status, expected) => {
    const { view, getRouter } = load((fixture) =>
      fixture
        .add("az1.nb", "BFD", { _uuid: "session", dst_ip: "169.254.100.2", status })
        .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { bfd: "session" }),
    );
    const route = required(view.nb.Logical_Router_Static_Route.first());
    expect(findOutputPort(view, getRouter("lr1"), route)?.name).toBe(expected);
    expect(resolveRouteNexthop(view, getRouter("lr1"), route).kind).toBe("transit-switch");
  },
);

test("the receiving port has its zone, and its router only if that zone was read", () => {
  const summarize = ({ deployment, view, getPort }: ReturnType<typeof load>) => {
    const port = findReceivingPort(deployment, view, {
      port: getPort("lr1-ts1"),
      nexthop: toAddress("169.254.100.2"),
    });
    return [port?.zone?.name, port?.router?.name];
  };
  expect(summarize(load(noChange))).toEqual(["az2", "lr2"]);
  expect(summarize(load(noChange, withoutAz2))).toEqual(["az2", undefined]);
});

test.each([
  ["169.254.100.2", "ts1-az1"],
  ["::ffff:169.254.100.2", "ts1-az1"],
  ["169.254.100.9", undefined],
])("if both zones have 169.254.100.2, az1's route via %s is advertised by %s", (nexthop, expected) => {
  const { deployment } = load((fixture) => {
    duplicateAddress(fixture);
    fixture.drop("ic.sb", "Route", "az2").set("ic.sb", "Route", "az1", { nexthop });
  });
  expect(findAdvertisingPort(deployment.ic, required(deployment.ic.icSb.Route.first()))?.logical_port).toBe(
    expected,
  );
});

const addRemoteNat: FixtureMutation = (fixture) =>
  fixture
    .add("az2.nb", "NAT", {
      _uuid: "nat",
      type: "dnat",
      external_ip: "169.254.100.9",
      logical_ip: "10.0.2.10",
    })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });

const allowUnknownAddresses: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Switch_Port", "vm1", { addresses: ["unknown"] });

test.each<[string, FixtureMutation, string, string, string, OmitDumps?]>([
  ["a remote port's address", noChange, "ts1", "169.254.100.2", "found ts1-az2"],
  ["a router's address", noChange, "ls1", "10.0.1.1", "found ls1-lr1"],
  ["a remote router's NAT address", addRemoteNat, "ts1", "169.254.100.9", "found ts1-az2"],
  ["an address on another switch", noChange, "ts1", "10.0.1.10", "absent"],
  ["an unused address", noChange, "ts1", "169.254.100.9", "absent"],
  [
    "an address that an unread zone may have",
    noChange,
    "ts1",
    "169.254.100.9",
    "unknown ts1-az2",
    withoutAz2,
  ],
  ["an address that a VM may have", allowUnknownAddresses, "ls1", "10.0.1.99", "unknown vm1"],
])("resolves the neighbor for %s", (_title, mutate, ls, address, expected, omit) => {
  const { deployment, view, getSwitch } = load(mutate, omit);
  const neighbor = resolveNeighbor(deployment, view, getSwitch(ls), toAddress(address));
  const names = "port" in neighbor ? [neighbor.port.name] : "via" in neighbor ? [neighbor.via.name] : [];
  expect([neighbor.state, ...names].join(" ")).toBe(expected);
});

/** Adds a router with 10.0.1.2 to ls1, or to another tenant's switch. */
const addSecondRouter =
  (ls: "ls1" | "other"): FixtureMutation =>
  (fixture) => {
    fixture
      .add("az1.nb", "Logical_Router", { name: "fw", ports: ["fw-in"] })
      .add("az1.nb", "Logical_Router_Port", {
        name: "fw-in",
        mac: "aa:aa:aa:aa:0f:01",
        networks: ["10.0.1.2/24"],
      })
      .add("az1.nb", "Logical_Switch_Port", {
        name: "to-fw",
        type: "router",
        options: { "router-port": "fw-in" },
      });
    if (ls === "other") fixture.add("az1.nb", "Logical_Switch", { name: ls, ports: ["to-fw"] });
    else fixture.set("az1.nb", "Logical_Switch", ls, { ports: ["ls1-lr1", "vm1", "to-fw"] });
  };

test.each<[string, FixtureMutation, string, string, boolean, string?]>([
  ["a VM", noChange, "lr1-ls1", "10.0.1.10", true],
  ["a VM on another switch", noChange, "lr1-ts1", "10.0.1.10", false],
  ["the port itself", noChange, "lr1-ls1", "10.0.1.1", false],
  ["a router on the same switch", addSecondRouter("ls1"), "lr1-ls1", "10.0.1.2", true, "fw-in"],
  ["another tenant's router", addSecondRouter("other"), "lr1-ls1", "10.0.1.2", false],
  ["the port's peer", addTransitRouter, "lr1-tr", "10.7.1.1", true, "trp1"],
])("checks whether %s is adjacent to a router port", (_title, mutate, name, text, isAdjacent, routerPort) => {
  const { view, getPort } = load(mutate);
  expect(hasAdjacentPort(view, getPort(name), toAddress(text))).toBe(isAdjacent);
  expect(findAdjacentRouterPort(view, getPort(name), toAddress(text))?.name).toBe(routerPort);
});
