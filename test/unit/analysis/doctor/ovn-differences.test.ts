// Tests which planned changes OVN's controller would not make.
import { expect, test } from "vitest";
import { isOvnLeftover, omitOvnDifferences } from "#analysis/doctor/dry-run/ovn-differences";
import type { DeploymentFixture as Fixture, Row } from "#test/harness/analysis/deployment-fixture";
import {
  addRoutes,
  advertise,
  combine,
  route,
  setRouter,
  setSwitchPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addTransitRouterPort, declarePort } from "#test/unit/deployment/gateway-mutations";
import { nbUuid } from "./cases/mutations.ts";
import type { Scenario } from "./check-tables.ts";
import { buildState } from "./check-tables.ts";

type Change = Parameters<typeof isOvnLeftover>[1];
type Values = Record<string, string | number | Record<string, string>>;

const [OLD, NEW, MAIN] = ["23.03.1", "26.09.0", "26.09.90"];
const NB_ROUTES = "Logical_Router_Static_Route";

function getZone(release: string, scenario: (fixture: Fixture) => Fixture) {
  const runOvn: Scenario = (f) =>
    scenario(f).runOvnController("az1", release).setLiveness("az1", { activeController: "ovn" });
  const zone = buildState(runOvn).loadedZones.get("az1");
  if (zone === undefined) throw new Error("zone az1 is not loaded");
  return zone;
}

function insert(table: string, values: Values, name = ""): Change {
  const columns = Object.fromEntries(
    Object.entries(values).map(([column, value]) => [column, { new: value }]),
  );
  return { action: "insert", table, uuid: null, name, columns };
}

function remove(table: string, name: string): Change {
  const uuid = labelToUuid(table === NB_ROUTES ? "nb" : "icSb", table, name);
  return { action: "delete", table, uuid, name, columns: {} };
}

function update(table: string, name: string, ...changed: string[]): Change {
  return {
    ...remove(table, name),
    action: "update",
    columns: Object.fromEntries(changed.map((column) => [column, { new: "x" }])),
  };
}

const unchanged = (f: Fixture) => f;
const denyIpv6 = setZoneOptions(1, { "ic-route-blacklist": "10.9.0.0/16,fd00:9::/64" });
const learnFrom = (zone: string) =>
  insert(NB_ROUTES, { external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", zone) } });
const advertiseRow = insert("Route", { external_ids: { "nb-id": nbUuid(NB_ROUTES, "lr1-static_routes0") } });
const advertiseOnTs1 = (ip_prefix: string) =>
  insert("Route", {
    ip_prefix,
    transit_switch: "ts1",
    external_ids: { "lr-id": nbUuid("Logical_Router", "lr1") },
  });
const addPort = (columns: Row) => (f: Fixture) =>
  f
    .add("az1.nb", "Logical_Switch_Port", { name: "new", ...columns })
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "new"] });
const REGISTER_PORT = insert("Port_Binding", {}, "new");
const addSecondPort = (f: Fixture) =>
  setRouter(1, {
    ports: ["lr1-ts1", "lr1-ls1", "second"],
  })(addPort({ type: "router", options: { "router-port": "second" } })(f))
    .add("az1.nb", "Logical_Router_Port", {
      name: "second",
      mac: "aa:aa:aa:aa:aa:09",
      networks: ["169.254.100.9/24"],
    })
    .add("ic.sb", "Port_Binding", {
      logical_port: "new",
      transit_switch: "ts1",
      availability_zone: "az1",
      tunnel_key: 9,
      address: "aa:aa:aa:aa:aa:09 169.254.100.9/24",
      external_ids: { "router-id": nbUuid("Logical_Router", "lr1") },
    });
const FORGET_ROUTE = remove(NB_ROUTES, "10.0.2.1/24");
const setSource = (columns: Row) => (f: Fixture) => f.set("ic.sb", "Route", "az2", columns);
const disableRouter = setRouter(1, { enabled: false });

const REQUEST = {
  ip: "10.0.1.5",
  port: 80,
  protocol: "tcp",
  src_ip: "10.0.2.9",
  target_availability_zone: "az1",
};
const addRequest =
  (columns: Row = {}) =>
  (f: Fixture) =>
    f.add("ic.sb", "Service_Monitor", {
      _uuid: "request",
      ...REQUEST,
      logical_port: "vm5",
      status: "online",
      ...columns,
    });
const declareRouterPort = (chassis: string) => (f: Fixture) =>
  combine(addTransitRouterPort)(f).set("ic.nb", "Transit_Router_Port", "tr1-a", { chassis });
const REGISTER_ROUTER_PORT = insert("Port_Binding", {}, "tr1-a");
const CREATE_ROUTER_PORT = insert("Logical_Router_Port", {}, "tr1-a");
const CREATE_SWITCH_PORT = insert("Logical_Switch_Port", {}, "ts1-az1");
const byPortReconciler = (change: Change) => ({ ...change, reconciler: "transit-router-ports" });

test.each<[string, "makes" | "omits", string, Change, (fixture: Fixture) => Fixture]>([
  [
    OLD,
    "omits",
    "an IPv6 route as long as a denied prefix",
    insert("Route", { ip_prefix: "fd01::/64" }),
    denyIpv6,
  ],
  [
    OLD,
    "makes",
    "an IPv6 route shorter than every denied IPv6 prefix",
    insert("Route", { ip_prefix: "fd01::/63" }),
    denyIpv6,
  ],
  [
    NEW,
    "makes",
    "an IPv6 route as long as a denied prefix",
    insert("Route", { ip_prefix: "fd01::/64" }),
    denyIpv6,
  ],
  [
    OLD,
    "omits",
    "a connected route in a route table",
    insert("Route", { origin: "connected", route_table: "blue" }),
    unchanged,
  ],
  [
    OLD,
    "makes",
    "a static route in a route table",
    insert("Route", { origin: "static", route_table: "blue" }),
    unchanged,
  ],
  [
    OLD,
    "makes",
    "a connected route in the main table",
    insert("Route", { origin: "connected", route_table: "" }),
    unchanged,
  ],
  [OLD, "omits", "an update of lr-id", update("Route", "az1", "external_ids:lr-id"), unchanged],
  [
    OLD,
    "makes",
    "an update of lr-id and origin",
    update("Route", "az1", "external_ids:lr-id", "origin"),
    unchanged,
  ],
  [
    OLD,
    "makes",
    "an update of lr-id in another table",
    update("Gateway", "gw1", "external_ids:lr-id"),
    unchanged,
  ],
  [OLD, "omits", "a copy of the zone's own route", learnFrom("az1"), unchanged],
  [OLD, "makes", "a copy of another zone's route", learnFrom("az2"), unchanged],
  [OLD, "makes", "a route without a source", insert(NB_ROUTES, {}), unchanged],
  [
    OLD,
    "omits",
    "the advertisement of a discard route",
    advertiseRow,
    addRoutes(1, route("10.8.0.0/16", "discard")),
  ],
  [
    OLD,
    "makes",
    "the advertisement of a static route",
    advertiseRow,
    addRoutes(1, route("10.8.0.0/16", "10.0.1.9")),
  ],
  [OLD, "omits", "an advertisement on a second port", advertiseOnTs1("10.0.1.1/24"), addSecondPort],
  [OLD, "makes", "the first advertisement on one of two ports", advertiseOnTs1("10.0.2.1/24"), addSecondPort],
  [OLD, "makes", "another advertisement on the only port", advertiseOnTs1("10.0.1.1/24"), unchanged],
  [OLD, "omits", "the binding of a port without router-port", REGISTER_PORT, addPort({ type: "router" })],
  [
    OLD,
    "makes",
    "the binding of a port with router-port",
    REGISTER_PORT,
    addPort({ type: "router", options: { "router-port": "x" } }),
  ],
  [OLD, "omits", "the binding of a port of type switch", REGISTER_PORT, addPort({ type: "switch" })],
  ["25.03.0", "makes", "the binding of a port of type switch", REGISTER_PORT, addPort({ type: "switch" })],
  [OLD, "makes", "the binding of an unknown port", REGISTER_PORT, unchanged],
  [
    OLD,
    "makes",
    "the deletion of the binding of a port of type switch",
    remove("Port_Binding", "new"),
    addPort({ type: "switch" }),
  ],
  [NEW, "omits", "the deletion of a route that is still advertised", FORGET_ROUTE, unchanged],
  [
    NEW,
    "makes",
    "the deletion of a route with an old next hop",
    FORGET_ROUTE,
    setSource({ nexthop: "169.254.100.7" }),
  ],
  [
    NEW,
    "makes",
    "the deletion of a route with an old prefix",
    FORGET_ROUTE,
    setSource({ ip_prefix: "10.0.7.1/24" }),
  ],
  [NEW, "makes", "the deletion of a disabled router's route", FORGET_ROUTE, disableRouter],
  [OLD, "omits", "the deletion of a disabled router's route", FORGET_ROUTE, disableRouter],
  [
    NEW,
    "makes",
    "an update of a learned route",
    update(NB_ROUTES, "10.0.2.1/24", "options:origin"),
    unchanged,
  ],
  [NEW, "omits", "the withdrawal of an invalid route", remove("Route", "az1 x"), advertise(1, "x")],
  [NEW, "makes", "an update of an invalid route", update("Route", "az1 x", "origin"), advertise(1, "x")],
  [
    NEW,
    "omits",
    "an update of override-connected",
    update("Route", "az1", "options:override-connected"),
    unchanged,
  ],
  [
    NEW,
    "makes",
    "an update of override-connected and origin",
    update("Route", "az1", "options:override-connected", "origin"),
    unchanged,
  ],
  [
    NEW,
    "omits",
    "a new address of a transit router port",
    byPortReconciler(update("Port_Binding", "tr1-a", "address")),
    unchanged,
  ],
  [
    NEW,
    "makes",
    "a new gateway of a transit router port",
    byPortReconciler(update("Port_Binding", "tr1-a", "gateway")),
    unchanged,
  ],
  [
    NEW,
    "makes",
    "a new address of a transit switch port",
    update("Port_Binding", "ts1-az1", "address"),
    unchanged,
  ],
  [
    NEW,
    "omits",
    "the status of a stopped backend",
    update("Service_Monitor", "request", "status"),
    addRequest(),
  ],
  [
    NEW,
    "makes",
    "the status and the MAC of a stopped backend",
    update("Service_Monitor", "request", "status", "src_mac"),
    addRequest(),
  ],
  [
    NEW,
    "makes",
    "the status of another zone's backend",
    update("Service_Monitor", "request", "status"),
    addRequest({ target_availability_zone: "az2" }),
  ],
  [NEW, "omits", "a second request for a monitor", insert("Service_Monitor", REQUEST, "vm5"), addRequest()],
  [
    NEW,
    "makes",
    "a request for another port",
    insert("Service_Monitor", { ...REQUEST, port: 81 }, "vm5"),
    addRequest(),
  ],
  [NEW, "omits", "a router port whose chassis is missing", CREATE_ROUTER_PORT, declareRouterPort("gw9")],
  [NEW, "makes", "a router port whose chassis exists", CREATE_ROUTER_PORT, declareRouterPort("gw1")],
  [
    NEW,
    "makes",
    "another zone's router port whose chassis is missing",
    CREATE_ROUTER_PORT,
    (f) => declareRouterPort("gw9")(f).set("ic.sb", "Port_Binding", "tr1-a", { availability_zone: "az2" }),
  ],
  [
    NEW,
    "makes",
    "an update of a router port whose chassis is missing",
    { ...update("Logical_Router_Port", "tr1-a", "mac") },
    declareRouterPort("gw9"),
  ],
  [
    NEW,
    "omits",
    "the binding of a router port without a chassis",
    REGISTER_ROUTER_PORT,
    declareRouterPort(""),
  ],
  [
    MAIN,
    "makes",
    "the binding of a router port without a chassis",
    REGISTER_ROUTER_PORT,
    declareRouterPort(""),
  ],
  [
    NEW,
    "makes",
    "the binding of a router port with a chassis",
    REGISTER_ROUTER_PORT,
    declareRouterPort("gw1"),
  ],
  [NEW, "makes", "a registered router port without a chassis", CREATE_ROUTER_PORT, declareRouterPort("")],
  [NEW, "omits", "a switch port whose chassis is missing", CREATE_SWITCH_PORT, combine(declarePort("gw9"))],
  [NEW, "makes", "a switch port without a chassis", CREATE_SWITCH_PORT, combine(declarePort(""))],
])("OVN %s %s %s", (release, outcome, _, change, scenario) => {
  expect(omitOvnDifferences(getZone(release, scenario), [change])).toEqual(
    outcome === "makes" ? [change] : [],
  );
});

const setPortColumns = (columns: Row) => setSwitchPort(1, "ts1-az1", columns);
const disconnect = setPortColumns({ options: { "router-port": undefined } });
const bindRouterPort = (router: string) => (f: Fixture) =>
  combine(addTransitRouterPort)(f).set("ic.sb", "Port_Binding", "tr1-a", {
    nb_ic_uuid: labelToUuid("icNb", "Transit_Router", router),
  });

test.each<[string, "leaves" | "handles", string, Change, (fixture: Fixture) => Fixture]>([
  [OLD, "leaves", "the route of a port without a router", remove("Route", "az1"), disconnect],
  [OLD, "handles", "an update of that route", update("Route", "az1", "origin"), disconnect],
  [OLD, "handles", "the route of a connected port", remove("Route", "az1"), unchanged],
  [
    NEW,
    "leaves",
    "the route of a port whose type has changed",
    remove("Route", "az1"),
    setPortColumns({ type: "" }),
  ],
  [
    NEW,
    "leaves",
    "the learned route of a router without a transit address",
    FORGET_ROUTE,
    (f) => f.set("ic.sb", "Port_Binding", "ts1-az1", { address: "" }),
  ],
  [
    NEW,
    "leaves",
    "a port of an existing transit router",
    remove("Port_Binding", "tr1-a"),
    bindRouterPort("tr1"),
  ],
  [
    NEW,
    "handles",
    "a port of a deleted transit router",
    remove("Port_Binding", "tr1-a"),
    bindRouterPort("tr9"),
  ],
])("OVN %s %s %s", (release, outcome, _, change, scenario) => {
  expect(isOvnLeftover(getZone(release, scenario), change)).toBe(outcome === "leaves");
});
