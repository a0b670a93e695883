// Tests the conditions, the messages and the fixes of the checks of zones, gateways, stale rows and filters.
import { expect, test } from "vitest";
import { WRITE_CONFLICT_KEY } from "#core/schema/keys/index";
import type { DeploymentFixture as Fixture, Row } from "#test/harness/analysis/deployment-fixture";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import {
  addRoutes,
  advertise,
  combine,
  forgetRoutes,
  route,
  setRelease,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis, assign } from "#test/unit/deployment/gateway-mutations";
import { drainFixtureZone } from "./cases/load-balancers.ts";
import { nbUuid } from "./cases/mutations.ts";
import type { Scenario } from "./check-tables.ts";
import { asPeer, itReports, itSuggests, learned, listRawFindings } from "./check-tables.ts";

const unregisterGateway = (f: Fixture, name = "gw1") =>
  f.drop("ic.sb", "Gateway", name).drop("ic.sb", "Encap", name);
const demoteGateway = (f: Fixture) =>
  unregisterGateway(f).set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": undefined } });
const deleteChassis = (f: Fixture) =>
  unregisterGateway(f)
    .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null })
    .drop("az1.sb", "Chassis", "gw1")
    .drop("az1.sb", "Encap", "gw1");
const emptyAz2 = (f: Fixture) =>
  unregisterGateway(f, "gw2").drop("ic.sb", "Route", "az2").drop("ic.sb", "Port_Binding", "ts1-az2");
const emptyZone = (f: Fixture) =>
  [
    "Logical_Switch",
    "Logical_Switch_Port",
    "Logical_Router",
    "Logical_Router_Port",
    "Logical_Router_Static_Route",
  ]
    .reduce((next, table) => next.drop("az2.nb", table), f)
    .drop("az2.sb", "Port_Binding")
    .drop("az2.sb", "Datapath_Binding")
    .drop("az2.sb", "Chassis")
    .drop("az2.sb", "Encap");
const addHypervisor = addChassis("hv8", "hypervisor");

itReports("IC0101", [
  ["a zone whose chassis is not a gateway", demoteGateway, "(no chassis sets ovn-is-interconn)"],
  ["a zone without chassis", deleteChassis, "(no chassis found)"],
  [
    "an assigned chassis that SB lacks",
    combine(deleteChassis, assign("gw1"), addHypervisor),
    "(missing from its SB: gw1)",
  ],
  [
    "an assigned chassis that is not a gateway",
    combine(demoteGateway, assign("gw1")),
    "(no chassis sets ovn-is-interconn)",
  ],
  [
    "a peer without a gateway",
    (f) => asPeer(unregisterGateway(f, "gw2")),
    "zone az2 is unreachable: it has no registered gateway",
  ],
  ["a peer without any rows", (f) => asPeer(emptyAz2(f))],
]);
test.each<[string, Scenario, boolean]>([
  ["one chassis", demoteGateway, true],
  ["two chassis", combine(demoteGateway, addHypervisor), false],
  ["two chassis of which one is assigned", combine(demoteGateway, addHypervisor, assign("gw1")), true],
])("IC0101 names a host only if it need not choose: %s", (_, scenario, isNamed) => {
  const [finding] = listRawFindings("IC0101", scenario);
  expect(finding?.fix.map(({ host }) => /host1|hv8/.test(host ?? ""))).toEqual([isNamed]);
});

const registerPort = (columns: Row) => (f: Fixture) =>
  unregisterGateway(f).set("ic.sb", "Port_Binding", "ts1-az1", columns);
const registerWithoutSb = registerPort({ address: "", gateway: "" });
const NOT_REGISTERED = "gateway gw1 is not registered; the controller is stopped";
itReports("IC0107", [
  [
    "two unregistered gateways",
    combine(unregisterGateway, addChassis("gw3", "unregistered")),
    " (and 1 more gateway) is not registered",
  ],
  [
    "a controller that uses another SB",
    registerWithoutSb,
    "registered port ts1-az1 but not gateway gw1; it may be using another zone's SB",
  ],
  ["a stopped controller if the port has an address", registerPort({ gateway: "" }), NOT_REGISTERED],
  ["a stopped controller if the port has a gateway", registerPort({ address: "" }), NOT_REGISTERED],
  [
    "a stopped controller if the port is not bound",
    (f) => registerWithoutSb(f).set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
    NOT_REGISTERED,
  ],
]);
itSuggests("IC0107", [
  ["a controller that uses another SB", registerWithoutSb, /restart_ic if .*--ovnnb-db/],
]);

const useVxlan = (name: string) => (f: Fixture) => f.set("ic.sb", "Encap", name, { type: "vxlan" });
itReports("IC0105", [
  [
    "the first zone if the second uses Geneve",
    useVxlan("gw1"),
    "error in az1: zones az1 and az2 have no encapsulation type in common: az1 uses vxlan; az2 uses geneve",
  ],
  ["zones without a common switch", (f) => useVxlan("gw1")(f).drop("ic.sb", "Port_Binding", "ts1-az2")],
]);

const IPSEC = { ipsec: true };
itReports("IC0109", [
  [
    "IPsec next to a peer as a note",
    (f) => asPeer(f.set("az1.nb", "NB_Global", "az1", IPSEC)),
    "note in az1: zone az1 uses IPsec, and the setting is unknown in az2",
  ],
  ["a peer without IPsec", asPeer],
]);

const stopGateway = (f: Fixture, name: string) =>
  f.setLiveness("az1", { gateways: [{ name, liveness: UNRESPONSIVE }] });
itReports("IC0108", [
  ["an active gateway", (f) => stopGateway(f, "gw1"), /^error .*; it is the active gateway of port \S+$/],
  ["a gateway that SB lacks", (f) => stopGateway(f, "gw9")],
]);

const IMPAIRED = { state: "not-working", cause: "impaired", text: "cannot work" } as const;
itSuggests("IC0205", [
  ["an unresponsive controller", (f) => f.setLiveness("az1", { controller: UNRESPONSIVE }), /restart_ic/],
  ["an impaired controller", (f) => f.setLiveness("az1", { controller: IMPAIRED }), /^(?!.*restart_ic)/],
]);

const addNetwork = addRoutes(1, route("10.8.0.0/16", "10.0.1.9"));
const runOwnController = (f: Fixture) =>
  addNetwork(f).setLiveness("az1", { activeController: "ovn-ic-tools" });
const recordConflict = (f: Fixture) =>
  f.set("az1.nb", "NB_Global", "az1", { external_ids: { [WRITE_CONFLICT_KEY.name]: "Route" } });
itReports("IC0206", [
  [
    "one change",
    addNetwork,
    /^warning in az1: the controller of zone az1 has 1 pending change: insert Route \([^:]*10.8.0.0\/16.*\)$/,
  ],
  [
    "two changes",
    addRoutes(1, route("10.8.0.0/16", "10.0.1.9"), route("10.9.0.0/16", "10.0.1.9")),
    /2 pending changes: .*, and 1 more$/,
  ],
  ["a stopped controller's change", (f) => addNetwork(f).stopController("az1"), "1 pending change"],
  [
    "an unresponsive controller's change",
    (f) => addNetwork(f).setLiveness("az1", { controller: UNRESPONSIVE }),
  ],
  [
    "a write conflict",
    (f) => recordConflict(runOwnController(f)),
    "delays a repair, because another client keeps deleting or changing its rows (Route)",
  ],
  [
    "a write conflict without a pending change",
    (f) => recordConflict(f).setLiveness("az1", { activeController: "ovn-ic-tools" }),
    /^warning in az1: .*another client keeps deleting or changing its rows \(Route\)$/,
  ],
  [
    "a change, and not the conflict of an earlier controller",
    (f) => recordConflict(addNetwork(f)),
    "1 pending change",
  ],
  ["a missing nonessential column", (f) => f.set("ic.sb", "Port_Binding", "ts1-az1", { type: null })],
]);
itSuggests("IC0206", [
  ["this project's controller", runOwnController, "sync --once"],
  [
    "OVN's controller",
    (f) => addNetwork(f).setLiveness("az1", { activeController: "ovn" }),
    "sync --once",
    /restart_ic if .*stale data/,
  ],
  ["a write conflict", (f) => recordConflict(runOwnController(f))],
]);

const unregisterZone = (f: Fixture) => emptyAz2(f).drop("ic.sb", "Availability_Zone", "az2");
const forgetInterconnection = (f: Fixture) =>
  f.set("az2.nb", "NB_Global", "az2", { external_ids: { "interconn-nb": undefined } });
itReports("IC0204", [
  ["a zone that was registered", unregisterZone, "zone az2 is no longer registered"],
  [
    "a new zone",
    (f) => emptyZone(forgetInterconnection(unregisterZone(f))),
    "its controller (ovn-ic) has not run",
  ],
]);

itReports("IC0202", [
  [
    "two zones with one name",
    (f) =>
      f
        .set("az2.nb", "NB_Global", "az2", { _uuid: "clone", name: "az1" })
        .drop("ic.sb", "Gateway", "gw2")
        .drop("ic.sb", "Encap", "gw2")
        .drop("ic.sb", "Port_Binding", "ts1-az2")
        .drop("ic.sb", "Route", "az2"),
    "two deployments are named az1",
  ],
  [
    "a zone that was renamed to another zone's name",
    (f) => f.set("az2.nb", "NB_Global", "az2", { _uuid: "clone", name: "az1" }),
  ],
]);

itReports("IC0207", [
  ["an empty peer", (f) => asPeer(emptyAz2(f)), "zone az2 is registered but has no gateways"],
  ["an empty zone that was read", emptyAz2],
  ["a peer with rows", asPeer],
]);

const addMonitor =
  (columns: Row): Scenario =>
  (f) =>
    f.add("az1.sb", "Service_Monitor", {
      ip: "10.0.2.5",
      port: 80,
      logical_port: "vm5",
      remote: true,
      options: { "az-name": "az9" },
      ...columns,
    });
itReports("IC0208", [
  ["a local backend", addMonitor({ remote: false })],
  ["a backend without a zone", addMonitor({ options: {} })],
]);
itSuggests("IC0208", [["a monitor that no load balancer explains", addMonitor({})]]);

const addUnprocessed = (f: Fixture, ...names: string[]) =>
  f.add("az1.nb", "Logical_Switch", ...names.map((name) => ({ name })));
const unbindRemotePort =
  (key: string | undefined): Scenario =>
  (f) =>
    f
      .drop("az1.sb", "Port_Binding", "ts1-az2")
      .set("az1.nb", "Logical_Switch_Port", "ts1-az2", { options: { "requested-tnl-key": key } });
itReports("IC0209", [
  ["one switch", (f) => addUnprocessed(f, "ls8"), "has not processed switch ls8: the daemon"],
  ["two switches", (f) => addUnprocessed(f, "ls8", "ls9"), " (and 1 more): the daemon"],
  [
    "a stopped ovn-northd",
    (f) => f.setLiveness("az1", { northd: STOPPED }),
    /ovn-northd of zone az1 is stopped or paused$/,
  ],
  [
    "a stopped ovn-northd with work",
    (f) => addUnprocessed(f, "ls8").setLiveness("az1", { northd: STOPPED }),
    "paused, and has not processed switch ls8",
  ],
  ["a remote port without a binding", unbindRemotePort("2"), "remote port ts1-az2"],
  ["a remote port without a key", unbindRemotePort(undefined), "remote port ts1-az2"],
  ["a remote port with another port's key", unbindRemotePort("1")],
]);

const translateOnly = (f: Fixture, router: string) =>
  f
    .set("az1.sb", "Datapath_Binding", "ts1", { nb_uuid: [] })
    .set("az1.sb", "Datapath_Binding", "lr1", { nb_uuid: nbUuid("Logical_Router", router) });
const emptyNb = (f: Fixture) =>
  [
    "Logical_Switch",
    "Logical_Switch_Port",
    "Logical_Router",
    "Logical_Router_Port",
    "Logical_Router_Static_Route",
  ].reduce((next, table) => next.drop("az1.nb", table), f);
itReports("IC0210", [
  [
    "the SB of another zone",
    (f) => translateOnly(f, "lr2"),
    "(unix:sb.sock) does not match its NB: the SB belongs to zone az2",
  ],
  ["an unknown SB", (f) => translateOnly(f, "lr9"), "or ovn-northd has been down"],
  ["an NB that was just emptied", (f) => emptyNb(translateOnly(f, "lr9"))],
  [
    "an empty NB with the SB of another zone",
    (f) => emptyNb(translateOnly(f, "lr2")),
    "the SB belongs to zone az2",
  ],
]);

/** Replaces IC-NB with another one that lacks ts1. */
const recreateIcNb = (f: Fixture) =>
  f.drop("ic.nb", "Transit_Switch").set("az1.nb", "NB_Global", "az1", {
    external_ids: { "interconn-nb": labelToUuid("icNb", "IC_NB_Global", "lost") },
  });
const addTransitRouter =
  (options: Row): Scenario =>
  (f) =>
    recreateIcNb(f)
      .add("az1.nb", "Logical_Router", { name: "tr1", options: { "interconn-tr": "tr1" }, ports: ["trp1"] })
      .add("az1.nb", "Logical_Router_Port", {
        name: "trp1",
        mac: "aa:aa:aa:aa:aa:77",
        networks: ["10.7.0.1/24"],
        options: { "interconn-tr": "trp1", ...options },
      });
const RECREATE = "ovn-ic-nbctl ts-add ts1 -- tr-add tr1 -- trp-add tr1 trp1 aa:aa:aa:aa:aa:77 10.7.0.1/24";
const ON_PURPOSE = "if the IC database was recreated or restored on purpose";
itSuggests("IC0211", [
  [
    "a lost transit router port",
    addTransitRouter({}),
    /snapshot restore/,
    `${RECREATE} ${ON_PURPOSE}`,
    /set NB_Global/,
  ],
  [
    "a lost transit router port with a chassis",
    addTransitRouter({ "requested-chassis": "gw1" }),
    /snapshot restore/,
    `${RECREATE} chassis=gw1 ${ON_PURPOSE}`,
    /set NB_Global/,
  ],
]);

const restrictBoth = (f: Fixture) => f.enableRbac("az1", "az2");
itReports("IC0217", [
  [
    "a stopped unrestricted controller",
    (f) => f.enableRbac("az1").stopController("az2"),
    "new transit switches will get no tunnel key",
  ],
  [
    "a switch that waits for a key as an error",
    (f) => restrictBoth(f).add("ic.nb", "Transit_Switch", { name: "ts2" }),
    /^error .*no tunnel key is allocated for .*ts2/,
  ],
  ["a peer that may be unrestricted", (f) => asPeer(restrictBoth(f))],
  ["controllers that are all stopped", (f) => restrictBoth(f).stopController("az1").stopController("az2")],
]);

const disown = (f: Fixture, table: string, name: string) => f.set("ic.sb", table, name, { rbac_owner: "" });
itReports("IC0219", [
  [
    "one row",
    (f) => disown(f.enableRbac("az2"), "Route", "az2"),
    /delete Route [^:]*\d: the RBAC owner is not set$/,
  ],
  [
    "two rows",
    (f) => disown(disown(f.enableRbac("az2"), "Route", "az2"), "Encap", "gw2"),
    " and 1 more row: ",
  ],
]);

const advertiseStale =
  (count: number): Scenario =>
  (f) =>
    Array.from({ length: count }).reduce<Fixture>((next, _, i) => advertise(1, `10.8.${i}.0/24`)(next), f);
itSuggests("IC0703", [
  ["20 routes", advertiseStale(20), ...Array<RegExp>(20).fill(/destroy Route/)],
  ["21 routes", advertiseStale(21), "sync --once"],
]);

const addDeadRoute = addRoutes(1, learned("10.8.0.0/16", "static", { nexthop: "169.254.100.9" }));
itSuggests("IC0701", [
  ["a route from a peer", (f) => asPeer(addDeadRoute(f)), "if zone az2 no longer has this network"],
  [
    "a route that two routers share",
    (f) =>
      addDeadRoute(f).add("az1.nb", "Logical_Router", { name: "lr9", static_routes: ["lr1-static_routes0"] }),
  ],
]);

const addRemoteChassis = (f: Fixture, ...names: string[]) =>
  names.reduce(
    (next, name) =>
      combine(addChassis(name, "hypervisor"))(next).set("az1.sb", "Chassis", name, {
        other_config: { "is-remote": "true" },
      }),
    f,
  );
itReports("IC0702", [
  ["two chassis", (f) => addRemoteChassis(f, "gw7", "gw8"), "zone az1 has 2 chassis left by"],
]);
itSuggests("IC0702", [
  [
    "a chassis that a peer may own",
    (f) => asPeer(addRemoteChassis(f, "gw7")),
    "if it is not a gateway of zone az2",
  ],
]);

const staleSwitch = (name: string, more: Row = {}) => ({
  name,
  other_config: { "interconn-ts": name },
  ...more,
});
const addStaleDatapath = (f: Fixture) =>
  f.add("ic.sb", "Datapath_Binding", { _uuid: "old", transit_switch: "ts9", tunnel_key: 16711690 });
itReports("IC0704", [
  [
    "two switches",
    (f) => f.add("az1.nb", "Logical_Switch", staleSwitch("ts8"), staleSwitch("ts9")),
    "zone az1 has 2 logical switches left by",
  ],
  ["a datapath once", addStaleDatapath, "warning in ic: IC-SB has 1 stale datapath"],
]);
itSuggests("IC0704", [
  [
    "a switch with an ACL",
    (f) =>
      f
        .add("az1.nb", "ACL", { _uuid: "acl", direction: "to-lport", action: "drop" })
        .add("az1.nb", "Logical_Switch", staleSwitch("ts9", { acls: ["acl"] })),
    "if its ACLs are no longer needed",
  ],
  [
    "a router with a route",
    (f) =>
      f
        .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ...route("10.8.0.0/16", "discard") })
        .add("az1.nb", "Logical_Router", {
          name: "tr9",
          options: { "interconn-tr": "tr9" },
          static_routes: ["own"],
        }),
    /^ovn-nbctl show /,
  ],
]);

const filter = (f: Fixture, options: Row) => setRouterPort(1, "lr1-ts1", { options })(f);
const addIpv6Network = setRouterPort(1, "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] });
itReports("IC0501", [
  [
    "two invalid entries",
    (f) => filter(f, { "ic-route-deny-adv": "x,y" }),
    '"x", "y" are not valid prefixes',
  ],
  [
    "an allow list without a valid entry",
    (f) => filter(f, { "ic-route-filter-adv": "x" }),
    "has no valid prefix and blocks all routes",
  ],
  [
    "an allow list with one valid entry",
    (f) => filter(f, { "ic-route-filter-adv": "x,10.0.0.0/8" }),
    '"x" is not a valid prefix',
  ],
]);
itReports("IC0503", [
  [
    "an IPv6 list that blocks learning",
    (f) => filter(f, { "ic-route-filter-learn": "fd00::/8" }),
    "blocks all IPv4 routes, e.g. 10.0.2.0/24",
  ],
  [
    "an IPv6 list that blocks advertising",
    (f) => filter(f, { "ic-route-filter-adv": "fd00::/8" }),
    "blocks all IPv4 routes, e.g. 10.0.1.0/24",
  ],
  [
    "an IPv4 list that blocks learning",
    (f) => filter(advertise(2, "fd02::/64")(f), { "ic-route-filter-learn": "10.0.0.0/8" }),
    "blocks all IPv6 routes, e.g. fd02::/64",
  ],
  [
    "an IPv4 list if only the zone has IPv6 routes",
    (f) => filter(advertise(1, "fd01::/64")(f), { "ic-route-filter-learn": "10.0.0.0/8" }),
  ],
  [
    "a list that the router's list completes",
    (f) =>
      setRouter(1, {
        options: { "ic-route-filter-adv": "fd00::/8" },
      })(filter(addIpv6Network(f), { "ic-route-filter-adv": "10.0.0.0/8" })),
  ],
]);
const UNUSED_LIST = { "ic-route-denylist": "192.168.0.0/16" };
itReports("IC0504", [
  ["a zone that does not learn", setZoneOptions(1, { ...UNUSED_LIST, "ic-route-learn": "false" })],
  ["a zone that does not advertise", setZoneOptions(1, { ...UNUSED_LIST, "ic-route-adv": "false" })],
  [
    "a zone to which no route is offered",
    (f) => setZoneOptions(1, UNUSED_LIST)(f).drop("ic.sb", "Route", "az2"),
  ],
  [
    "only the unused one of two lists on a port",
    (f) => filter(f, { "ic-route-deny-adv": "10.0.1.0/24", "ic-route-deny-learn": "192.168.0.0/16" }),
    "ic-route-deny-learn=192.168.0.0/16 on lr1-ts1 currently",
  ],
  [
    "only the unused one of two rows",
    (f) =>
      setRouter(1, {
        options: { "ic-route-deny-learn": "192.168.0.0/16" },
      })(filter(f, { "ic-route-deny-learn": "10.0.2.0/24" })),
    "on lr1 currently",
  ],
]);
itReports("IC0507", [
  [
    "an IPv6 entry that is too short",
    (f) => filter(f, { "ic-route-deny-adv": "fd00:1:2::/16" }),
    "fd00:1:2::/16 is equivalent to fd00::/16",
  ],
]);

const denyAdvertising = (f: Fixture) =>
  filter(f, { "ic-route-deny-adv": "10.0.0.0/8" }).drop("ic.sb", "Route", "az1");
const addUplink = (f: Fixture) =>
  f
    .add("az1.nb", "Logical_Switch", { name: "public", ports: ["public-lr1", "provider"] })
    .add(
      "az1.nb",
      "Logical_Switch_Port",
      { name: "public-lr1", type: "router", options: { "router-port": "lr1-ls1" } },
      { name: "provider", type: "localnet" },
    )
    .add("az1.nb", "Gateway_Chassis", { name: "uplink", chassis_name: "gw1" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { gateway_chassis: ["uplink"] });
const denyLearning = (f: Fixture) => filter(forgetRoutes(f), { "ic-route-deny-learn": "10.0.0.0/8" });
itReports("IC0508", [
  [
    "two blocked routes",
    combine(denyLearning, advertise(2, "10.8.0.0/16")),
    /10.0.2.0\/24.* \(and 1 more route\): blocked by ic-route-deny-learn=10.0.0.0\/8, so the router does not learn any routes$/,
  ],
  ["a filter that accepts one route", combine(denyLearning, advertise(2, "172.16.0.0/16"))],
  ["a drained zone", (f) => drainFixtureZone(denyLearning(f), 1)],
  ["a zone that does not learn", combine(denyLearning, setZoneOptions(1, { "ic-route-learn": "false" }))],
  [
    "a router with static routes",
    (f) =>
      addRoutes(
        1,
        route("10.0.2.0/24", "169.254.100.2"),
      )(denyLearning(f).drop("az1.nb", "Logical_Router_Static_Route")),
  ],
  ["an invalid allow list", (f) => filter(forgetRoutes(f), { "ic-route-filter-learn": "x" })],
  ["a zone that filters only its uplink network", (f) => addUplink(denyAdvertising(f))],
  [
    "a zone that filters its only network",
    denyAdvertising,
    "so the zone does not advertise any routes in this routing domain",
  ],
  [
    "a blocked tag",
    (f) =>
      filter(forgetRoutes(f), { "ic-route-filter-tag": "red" }).set("ic.sb", "Route", "az2", {
        external_ids: { "ic-route-tag": "red" },
      }),
    /does not learn any routes.+red/,
  ],
]);

const runOldOvn = (f: Fixture) => f.runOvnController("az1", "23.03.1");
itReports("IC0511", [
  [
    "an option of a newer release",
    combine(runOldOvn, setZoneOptions(1, UNUSED_LIST)),
    "requires ovn-ic-tools or OVN 24.09",
  ],
  [
    "an option that OVN lacks",
    combine(runOldOvn, setZoneOptions(1, { "ic-strict": "true" })),
    /requires ovn-ic-tools$/,
  ],
  ["an option that is false", combine(runOldOvn, setZoneOptions(1, { "ic-strict": "False" }))],
]);
itReports("IC0501", [
  [
    "a space before a comma",
    setZoneOptions(1, { "ic-encap-filter": "9.0.0.0/8 ,10.0.0.0/8" }),
    '"9.0.0.0/8 "',
  ],
  ["a space after a comma", setZoneOptions(1, { "ic-encap-filter": "9.0.0.0/8, 10.0.0.0/8" })],
]);
itReports("IC0506", [
  ["zones without a comma", setZoneOptions(1, { "ic-svc-monitor-deny": "az2 az3" }), '"az2 az3"'],
  ["zones with a comma and a space", setZoneOptions(1, { "ic-svc-monitor-deny": "az2, az3" })],
  [
    "a misspelled option",
    setZoneOptions(1, { "ic-route-lern": "true" }),
    /\(did you mean ic-route-learn\?\)$/,
  ],
  [
    "an option without a similar one",
    setZoneOptions(1, { "ic-route-something-entirely-new": "1" }),
    /unknown option ic-route-something-entirely-new=1$/,
  ],
  [
    "an option of a future release",
    combine(setRelease(1, "99.03.0"), setZoneOptions(1, { "ic-route-lern": "true" })),
    "newer than this program and may support it",
  ],
]);
itReports("IC0912", [
  ["an IPv4 deny list", combine(runOldOvn, setZoneOptions(1, { "ic-route-blacklist": "10.9.0.0/16" }))],
  [
    "an IPv6 deny list",
    combine(runOldOvn, setZoneOptions(1, { "ic-route-blacklist": "fd00::/64" })),
    "if ovn-ic is from the same release, it matches IPv6",
  ],
]);
