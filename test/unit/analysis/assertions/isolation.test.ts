/** Tests that an `unreachable` assertion is satisfied only if the configuration stops every packet that it covers. */
import { expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/assertions/assertions";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addNat } from "#test/harness/analysis/fixture-mutations";
import { addAssertion } from "../doctor/cases/ports.ts";
import { setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, secureVmPorts } from "../trace/fixtures.ts";

/** A rule. Each has a higher priority than those after it. */
type Rule = readonly [action: string, match: string, columns?: object];

const DROP: Rule = ["drop", "ip4.src == 10.0.1.0/24"];
const DEFAULT_DENY: readonly Rule[] = [
  ["allow-related", "ip4.src == 10.7.0.1"],
  ["drop", "ip4"],
];

function addRules(
  fixture: DeploymentFixture,
  n: 1 | 2,
  table: "ACL" | "Logical_Router_Policy",
  id: string,
  rules: readonly Rule[],
) {
  const direction = table === "ACL" && { direction: n === 1 ? "from-lport" : "to-lport" };
  const rows = rules.map(([action, match, columns], i) => ({
    _uuid: `${id}${i}`,
    priority: 100 - i,
    ...direction,
    action,
    match,
    ...columns,
  }));
  fixture.add(`az${n}.nb`, table, ...rows);
  return rows.map(({ _uuid }) => _uuid);
}

const policies =
  (n: 1 | 2, ...rules: Rule[]): FixtureMutation =>
  (fixture) =>
    fixture.set(`az${n}.nb`, "Logical_Router", `lr${n}`, {
      policies: addRules(fixture, n, "Logical_Router_Policy", "policy", rules),
    });

const acls =
  (n: 1 | 2, ...rules: Rule[]): FixtureMutation =>
  (fixture) =>
    fixture.set(`az${n}.nb`, "Logical_Switch", `ls${n}`, { acls: addRules(fixture, n, "ACL", "acl", rules) });

/** Adds the port group `web` with the VM of a zone, and an ACL above those of the switch. */
const allowInGroup =
  (n: 1 | 2, match: string): FixtureMutation =>
  (fixture) =>
    fixture.add(`az${n}.nb`, "Port_Group", {
      name: "web",
      ports: [`vm${n}`],
      acls: addRules(fixture, n, "ACL", "group", [["allow-related", match, { priority: 200 }]]),
    });

/** Leaves lr1 only a route to 172.16.0.0/24, where lr2 has its public addresses. */
const routePublic: FixtureMutation = (fixture) =>
  setRoutes(fixture, "drop", { ip_prefix: "172.16.0.0/24", nexthop: "169.254.100.2" });

const loadBalancers =
  (...rows: object[]): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az2.nb", "Load_Balancer", ...rows.map((row, i) => ({ name: `lb${i}`, ...row })))
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: rows.map((_, i) => `lb${i}`) });

const FLOATING_IP = { type: "dnat_and_snat", external_ip: "172.16.0.1", logical_ip: "10.0.2.10" };
const TEMPLATE = { vips: { "^VIP:80": "^BACKENDS" }, options: { template: "true" } };
const SCTP = { vips: { "172.16.0.1:9": "10.0.2.10:9" }, protocol: "sctp" };

/** Sends the traffic for az2 to a next hop that no port has. */
const misroute: FixtureMutation = (fixture) =>
  setRoutes(secureVmPorts(fixture), "drop", { ip_prefix: "0.0.0.0/0", nexthop: "10.0.1.99" });
const dropRoute: FixtureMutation = (fixture) => setRoutes(fixture, "drop");
const unbindGateway: FixtureMutation = (fixture) =>
  fixture.set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
/** Gives lr1 a network that is too large to trace address by address. */
const addIpv6: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] });
/** Gives lr2 a lower network, whose switch has the ACLs of ls2 but no port of a group. */
const addSimilarNetwork: FixtureMutation = (fixture) =>
  setRoutes(fixture, "drop", { ip_prefix: "10.0.0.0/16", nexthop: "169.254.100.2" })
    .add("az2.nb", "Logical_Router_Port", {
      name: "lr2-ls0",
      mac: "aa:aa:aa:aa:03:01",
      networks: ["10.0.0.1/24"],
    })
    .add(
      "az2.nb",
      "Logical_Switch_Port",
      { name: "ls0-lr2", type: "router", addresses: ["router"], options: { "router-port": "lr2-ls0" } },
      { name: "vm0" },
    )
    .add("az2.sb", "Port_Binding", { logical_port: "vm0", datapath: "ls2", tunnel_key: 2, chassis: "gw2" })
    .add("az2.nb", "Logical_Switch", {
      name: "ls0",
      ports: ["ls0-lr2", "vm0"],
      acls: addRules(fixture, 2, "ACL", "copy", DEFAULT_DENY),
    })
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "lr2-ls0"] });
/** Drops the lower half of the source network on the transit switch, in the stage that also crosses to az2. */
const dropHalfOnTransit: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Switch", "ts1", {
    acls: addRules(fixture, 1, "ACL", "transit", [["drop", "ip4.src == 10.0.1.0/25"]]),
  });
/** Gives lr1 or ls1 a VIP with the address of vm2, and a backend in az1. */
const hideHost =
  (table: "Logical_Router" | "Logical_Switch"): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az1.nb", "Load_Balancer", { name: "shadow", vips: { "10.0.2.10:80": "10.0.1.20:80" } })
      .set("az1.nb", table, table === "Logical_Router" ? "lr1" : "ls1", { load_balancer: ["shadow"] });
const HIDDEN_SERVICE = { to_prefix: "10.0.2.10", protocol: "tcp", port: 80 };
const AFTER_LB = { options: { "apply-after-lb": "true" } };
const TO_AZ2 = { nexthops: ["169.254.100.2"] };

/** Returns the state of the assertion from lr1 to lr2, and its reason. */
function decide(changes: readonly FixtureMutation[], assertion: object = {}, zones = 2): string {
  const fixture = createDeploymentWithVms();
  for (const change of changes) change(fixture);
  const { dumps } = addAssertion(fixture, { expect: "unreachable", ...assertion });
  const [result] = evaluateAssertions(new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zones) }));
  return `${result?.state}: ${result?.reason}`;
}

test.for<[string, RegExp, FixtureMutation[], object?]>([
  ["a drop policy", /^satisfied/, [policies(2, DROP)]],
  [
    "a drop policy for an address set",
    /^satisfied/,
    [
      policies(2, ["drop", "ip4.src == $red"]),
      (fixture) => fixture.add("az2.sb", "Address_Set", { name: "red", addresses: ["10.0.1.0/24"] }),
    ],
  ],
  [
    "a default deny with unrelated exceptions",
    /^satisfied/,
    [
      allowInGroup(2, "outport == @web && ip4.src == 10.7.0.0/24 && udp.src == 53"),
      acls(2, ["allow", 'arp || nd || nd_ra || ip4.mcast || outport == "ls2-lr2"'], ["drop", "1"]),
    ],
  ],
  [
    "a misspelled field",
    /^unknown.*ip4.scr is not/,
    [policies(2, ["drop", `${DROP[1]} || ip4.scr == 10.7.0.1`])],
  ],
  ["mixed operators", /^unknown.*parentheses/, [policies(2, ["drop", `${DROP[1]} || ip4 && tcp || ip4`])]],
  ["a field that is not verified", /^unknown.*ct.next/, [policies(2, ["drop", `${DROP[1]} || ct.next`])]],
  [
    "a missing address set, which keeps the rule from being installed",
    /^violated/,
    [policies(2, ["drop", "ip4.src == {10.0.1.0/24, $red}"])],
  ],
  [
    "an address set that SB lacks",
    /^unknown/,
    [
      policies(2, ["drop", "ip4.src == {10.0.1.0/24, $red}"]),
      (fixture) => fixture.add("az2.nb", "Address_Set", { name: "red" }),
    ],
  ],
  ["a negated port", /^violated/, [policies(2, ["drop", "!(tcp.dst == 22)"])], { protocol: "udp" }],
  ["an allowed source port", /^violated.*from UDP port 53 /, [policies(2, ["allow", "udp.src == 53"], DROP)]],
  [
    "a source port of another protocol",
    /^satisfied/,
    [policies(2, ["allow", "udp.src == 53"], DROP)],
    { protocol: "tcp" },
  ],
  [
    "a drop of high source ports",
    /^violated.*TCP port 1023 /,
    [acls(2, ["drop", "tcp.src >= 1024"])],
    { protocol: "tcp" },
  ],
  ["a drop of three protocols", /^violated.*protocol 132 /, [policies(2, ["drop", "tcp || udp || icmp"])]],
  ["allowed ESP", /^violated.*protocol 50 /, [acls(2, ["allow", "ip.proto == 50"], DROP)]],
  ["allowed ESP, for ICMP", /^satisfied/, [acls(2, ["allow", "ip.proto == 50"], DROP)], { protocol: "icmp" }],
  [
    "an allowed ICMP type",
    /^unknown.*icmp4.type == 3/,
    [acls(2, ["allow", "icmp4.type == 3"], DROP)],
    { protocol: "icmp" },
  ],
  ["an allowed DSCP", /^unknown.*ip.dscp == 46/, [policies(2, ["allow", "ip.dscp == 46"], DROP)]],
  ["an exception of the same priority", /^unknown/, [policies(2, DROP, ["allow", "ip4", { priority: 100 }])]],
  [
    "an exception before a second drop",
    /^satisfied/,
    [policies(2, ["allow", "ip.dscp == 46"], DROP), acls(2, DROP)],
  ],
  [
    "an exception in an earlier tier",
    /^unknown.*ip.dscp == 46/,
    [acls(2, ["allow", "ip.dscp == 46"], ["pass", "ip4"], ["drop", "ip4", { tier: 1 }])],
  ],
  ["a jump", /^unknown.*jump/, [misroute, policies(1, ["jump", "udp.src == 53"])]],
  [
    "a reroute for a source port",
    /^violated.*port 53 /,
    [misroute, policies(1, ["reroute", "udp.src == 53", TO_AZ2])],
  ],
  [
    "a reroute for a mark",
    /^unknown.*pkt.mark/,
    [misroute, policies(1, ["reroute", "pkt.mark == 1", TO_AZ2])],
  ],
  ["a reroute without a route", /^satisfied/, [dropRoute, policies(1, ["reroute", "ip4", TO_AZ2])]],
  [
    "a reroute to a dead end",
    /^satisfied/,
    [misroute, policies(1, ["reroute", "pkt.mark == 1", { nexthops: ["10.0.1.98"] }])],
  ],
  [
    "a reroute behind one that OVN ignores",
    /^violated/,
    [misroute, policies(1, ["reroute", "ip4", { nexthops: ["192.0.2.1"] }], ["reroute", "ip4", TO_AZ2])],
  ],
  [
    "a port group of the destination",
    /^violated/,
    [acls(2, DROP), allowInGroup(2, "outport == @web && udp.dst == 4000")],
  ],
  ["a port group of the source", /^violated/, [acls(1, DROP), allowInGroup(1, "inport == @web")]],
  [
    "an address that a port of a group can take",
    /^unknown.*port vm2/,
    [acls(2, DROP), allowInGroup(2, "outport == @web")],
    { to_prefix: "10.0.2.11" },
  ],
  [
    "an address that no port of a group can take",
    /^satisfied/,
    [acls(2, DROP), allowInGroup(2, "outport == @web"), secureVmPorts],
    { to_prefix: "10.0.2.11" },
  ],
  [
    "a port group on one of two similar switches",
    /^violated/,
    [acls(2, ...DEFAULT_DENY), allowInGroup(2, "outport == @web"), addSimilarNetwork],
  ],
  [
    "a drop of some sources and of some destinations",
    /^violated/,
    [dropHalfOnTransit, policies(2, ["drop", "ip4.dst == 10.0.2.0/25"])],
  ],
  [
    "an exception before a drop after load balancing",
    /^satisfied/,
    [acls(1, ["allow", "udp.src == 53"], ["drop", "ip4", AFTER_LB])],
  ],
  [
    "an exception after load balancing",
    /^violated.*port 53 /,
    [acls(1, ["allow", "udp.src == 53", AFTER_LB], ["drop", "ip4", AFTER_LB])],
  ],
  ["a drop of ARP", /^unknown.*ARP/, [acls(1, ["drop", "arp"])]],
  ["an unbound gateway", /^unknown/, [unbindGateway]],
  ["an unbound gateway before a drop", /^satisfied/, [unbindGateway, policies(2, DROP)]],
  ["a template load balancer", /^unknown.*template/, [routePublic, loadBalancers(TEMPLATE)]],
  ["a template for a VIP on the transit subnet", /^unknown.*template/, [dropRoute, loadBalancers(TEMPLATE)]],
  [
    "a template behind a drop",
    /^satisfied/,
    [addIpv6, secureVmPorts, policies(1, ["drop", "ip4.dst != 10.0.1.0/24"]), loadBalancers(TEMPLATE)],
  ],
  [
    "a route to an unused transit address",
    /^satisfied/,
    [(fixture) => setRoutes(fixture, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.9" })],
  ],
  [
    "a remote port that is not copied yet",
    /^unknown/,
    [
      (fixture) =>
        fixture
          .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1"] })
          .drop("az1.nb", "Logical_Switch_Port", "ts1-az2"),
    ],
  ],
  [
    "a template for the backends",
    /^unknown.*template/,
    [routePublic, loadBalancers({ ...TEMPLATE, vips: { "172.16.0.1:80": "^BACKENDS" } })],
  ],
  ["an SCTP load balancer", /^unknown.*SCTP/, [routePublic, loadBalancers(SCTP)]],
  ["an SCTP load balancer, for TCP", /^satisfied/, [routePublic, loadBalancers(SCTP)], { protocol: "tcp" }],
  [
    "a VIP without a port",
    /^violated.*protocol 47 /,
    [
      routePublic,
      loadBalancers({ vips: { "172.16.0.1": "10.0.2.10" } }),
      acls(2, ["allow", "ip.proto == 47"], DROP),
    ],
  ],
  [
    "a VIP of two load balancers",
    /^unknown.*both have VIP/,
    [
      routePublic,
      loadBalancers(...["10.9.0.1:80", "10.0.2.10:80"].map((to) => ({ vips: { "172.16.0.1:80": to } }))),
    ],
  ],
  [
    "two NAT rules for one address",
    /^unknown.*same priority/,
    [routePublic, addNat(2, { ...FLOATING_IP, logical_ip: "10.9.0.1" }, FLOATING_IP)],
  ],
  [
    "NAT for a source port",
    /^violated.*port 53 /,
    [routePublic, addNat(2, { ...FLOATING_IP, match: "udp.src == 53" })],
  ],
  [
    "a drop of the SNAT address",
    /^unknown.*SYN-ACK/,
    [
      addNat(1, { type: "snat", external_ip: "169.254.100.1", logical_ip: "10.0.1.0/24" }),
      policies(2, ["drop", "ip4.src == 169.254.100.1"]),
    ],
  ],
  [
    "a policy that returns the request, which SNAT lets pass on its second visit",
    /^unknown.*translates the packet and returns it/,
    [
      addNat(2, { type: "snat", external_ip: "172.16.0.9", logical_ip: "0.0.0.0/0" }),
      policies(2, ["reroute", "ip4.src == 10.0.1.0/24", { nexthops: ["169.254.100.1"] }]),
    ],
  ],
  ...(["Logical_Router", "Logical_Switch"] as const).map(
    (table): [string, RegExp, FixtureMutation[], object] => [
      `a VIP of the source's ${table} that hides the host`,
      /^unknown.*load balancer shadow.*SYN-ACK/,
      [hideHost(table)],
      HIDDEN_SERVICE,
    ],
  ),
  [
    "a VIP that hides the host, and a drop",
    /^satisfied/,
    [hideHost("Logical_Switch"), policies(2, DROP)],
    HIDDEN_SERVICE,
  ],
  [
    "a DNAT address that hides the host",
    /^unknown.*NAT rule.*SYN-ACK/,
    [addNat(2, { type: "dnat", external_ip: "10.0.2.10", logical_ip: "10.9.0.1" })],
    HIDDEN_SERVICE,
  ],
  [
    "a VIP whose backend drops the request",
    /^satisfied/,
    [routePublic, loadBalancers({ vips: { "172.16.0.1:80": "10.0.2.10:80" } }), acls(2, DROP)],
  ],
  [
    "a floating IP whose host drops the request",
    /^satisfied/,
    [routePublic, addNat(2, FLOATING_IP), acls(2, DROP)],
  ],
])("isolation with %s is %s", ([, expected, changes, assertion]) => {
  expect(decide(changes, assertion)).toMatch(expected);
});

test.for<[string, RegExp, Rule[]]>([
  ["no exception", /^satisfied/, [DROP]],
  ["an allowed source port", /^(?:unknown|undecided)/, [["allow", "udp.src == 53"], DROP]],
  ["a drop of three protocols", /^(?:unknown|undecided)/, [["drop", "tcp || udp || icmp"]]],
])("a drop in front of a peer with %s is %s", ([, expected, rules]) => {
  expect(decide([policies(1, ...rules)], {}, 1)).toMatch(expected);
});

test.for<[string, 1 | 2, string, RegExp, object?]>([
  ["the destination", 2, "outport == @web && tcp", /^violated.*@web/],
  ["the source", 1, "inport == @web && tcp", /^violated.*@web/],
  ["the destination, for another protocol", 2, "outport == @web && tcp", /^satisfied/, { protocol: "udp" }],
  ["another host", 2, "outport == @web", /^satisfied/, { to_prefix: "10.0.2.11" }],
])("decides a required path with a drop in a port group of %s", ([, n, match, expected, assertion]) => {
  const dropInGroup: FixtureMutation = (fixture) =>
    fixture.add(`az${n}.nb`, "Port_Group", {
      name: "web",
      ports: [`vm${n}`],
      acls: addRules(fixture, n, "ACL", "group", [["drop", match]]),
    });
  const addHost: FixtureMutation = (fixture) =>
    fixture
      .add("az2.nb", "Logical_Switch_Port", { name: "vm3", addresses: ["aa:aa:aa:aa:02:11 10.0.2.11"] })
      .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "vm3"] });
  expect(decide([dropInGroup, addHost], { ...assertion, expect: "reachable" })).toMatch(expected);
});

/** Gives lr2 a route to its VM, next to the route that it has learned. */
const routeToVm =
  (ip_prefix: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "vm-route", ip_prefix, nexthop: "10.0.2.10" })
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["vm-route", "10.0.1.1/24"] });

test("a drop after DNAT does not prove isolation if a route delivers the untranslated address", () => {
  const changes = [routePublic, addNat(2, FLOATING_IP), policies(2, ["drop", "ip4.dst == 10.0.2.10"])];
  const assertion = { to_prefix: "172.16.0.1" };
  expect(decide(changes, assertion)).toMatch(/^satisfied/);
  expect(decide([...changes, routeToVm("172.16.0.1")], assertion)).toMatch(/^unknown.*no connection/);
});

test("a required path is violated if the destination's own default route takes the reply", () => {
  const addDefaultRoute: FixtureMutation = (fixture) =>
    setRoutes(fixture, "keep", { ip_prefix: "0.0.0.0/0", nexthop: "10.0.1.10" });
  const assertion = { from_prefix: "11.0.0.7", expect: "reachable" };
  expect(decide([addDefaultRoute, routeToVm("0.0.0.0/0")], assertion)).toMatch(/^violated.*not behind az1/);
});
