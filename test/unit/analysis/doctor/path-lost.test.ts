/** Tests which differences from a baseline are lost paths, and how they are reported. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, groupByCause, runChecks } from "#analysis/doctor/index";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import { isUndoFix } from "#analysis/fixes/undo";
import { LOSS_GRADES } from "#analysis/paths/paths";
import { compareReachability } from "#analysis/reachability/index";
import { LOSS_RULES } from "#analysis/reachability/losses/grader";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { selectDomainsInBoth } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { followChange, listLossDisagreements } from "#test/harness/analysis/loss-agreement";
import {
  addAcl,
  addPolicy,
  addRoutedNetworks,
  addSecondChassis,
  setRoutes,
} from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { buildTenantFixture, getTenantNames } from "./tenant-fixture.ts";

const toState = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);

function findLosses(now: DeploymentFixture, before = createDeploymentWithVms()) {
  const checks = DOCTOR_CHECKS.filter(({ name }) => name === "path-lost" || name === "port-group-changed");
  const [baseline, current] = [toState(before), toState(now)];
  const report = runChecks(current, checks, { baseline });
  expect(listLossDisagreements(baseline, current)).toEqual([]);
  return report;
}

const NO_LOSS = { findings: [], skipped: [] };
const dropTraffic = () =>
  addPolicy(createDeploymentWithVms(), { match: "ip4.dst == 10.0.2.0/24", action: "drop" });
const withoutSwitchPort = () =>
  createDeploymentWithVms()
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] });

/** Replaces the exchange of routes in one direction with static routes. */
const withStaticRoutes = (...routes: Record<string, string>[]) =>
  setRoutes(createDeploymentWithVms(), "drop", ...routes).set("az1.nb", "NB_Global", "az1", {
    options: { "ic-route-learn": "false" },
  });

test.each([
  [
    "a drop policy",
    dropTraffic(),
    "az1",
    '2 paths lost since the baseline (closed): Logical_Router_Policy "ip4.dst == 10.0.2.0/24" was added (priority 1, action "drop")',
  ],
  [
    "an ACL for all UDP ports",
    addAcl(createDeploymentWithVms(), "udp"),
    "az2",
    "lost since the baseline (closed): ACL ",
  ],
  ["a deleted switch port", withoutSwitchPort(), "az1", "Logical_Switch_Port ts1-az1 was removed"],
  [
    "a deleted transit switch",
    withoutSwitchPort().drop("ic.nb", "Transit_Switch"),
    null,
    "Transit_Switch ts1 was removed",
  ],
])("%s is one error that names the row", (_, now, zone, text) => {
  expect(findLosses(now).findings).toMatchObject([
    { severity: "error", zone, text: expect.stringContaining(text) },
  ]);
});

test("a deleted static route is named, although the obstacle is its router", () => {
  const before = withStaticRoutes({ ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" });
  expect(findLosses(withStaticRoutes(), before).findings).toMatchObject([
    { id: "IC0655:az1/lr1/10.0.2.0/24/169.254.100.2", paths: { count: 2 } },
  ]);
});

test("a path that was already blocked in the baseline is not lost", () => {
  expect(findLosses(dropTraffic(), dropTraffic())).toMatchObject(NO_LOSS);
});

test("the removal of the route that defines a network is a warning", () => {
  expect(findLosses(createDeploymentWithVms(), withRoutedNetwork()).findings).toMatchObject([
    { zone: "az2", severity: "warning", grade: "removed", text: expect.stringContaining("172.16.1.0/24") },
  ]);
});

const withRoutedNetwork = () => addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]);
const setNexthop = (nexthop: string) =>
  withRoutedNetwork().set("az2.nb", "Logical_Router_Static_Route", "172.16.1.0/24", { nexthop });

test.each(["169.254.100.77", "192.0.2.1"])(
  "a route whose next hop becomes %s loses its network",
  (nexthop) => {
    expect(findLosses(setNexthop(nexthop), withRoutedNetwork()).findings).toMatchObject([
      { zone: "az2", text: expect.stringMatching(/Static_Route 172.16.1.0\/24.* was changed/) },
    ]);
  },
);

test.each([
  ["no ACL", withRoutedNetwork],
  ["an ACL for one port", () => addAcl(withRoutedNetwork(), "tcp.dst == 23")],
])("a route whose next-hop VM has stopped is removed, on a switch with %s", (_, build) => {
  const now = build().set("az2.sb", "Port_Binding", "vm2", { chassis: null });
  expect(findLosses(now, build()).findings).toMatchObject([
    { zone: "az2", severity: "warning", grade: "removed", text: expect.stringContaining("vm2 is not bound") },
  ]);
});

test.each([
  ["is pinned to another chassis", "closed", "vm2", { "requested-chassis": "gw9" }],
  ["is renamed", "closed", "vm9", { "requested-chassis": "gw2" }],
  ["is still pinned", "removed", "vm2", { "requested-chassis": "gw2" }],
  ["is no longer pinned", "removed", "vm2", {}],
])("a route whose unbound next-hop port %s is %s", (_, grade, name, options) => {
  const build = () =>
    withRoutedNetwork().set("az2.nb", "Logical_Switch_Port", "vm2", {
      options: { "requested-chassis": "gw2" },
    });
  const now = build()
    .set("az2.nb", "Logical_Switch_Port", "vm2", { _uuid: "vm2", name, options })
    .set("az2.sb", "Port_Binding", "vm2", { logical_port: name, chassis: null });
  expect(findLosses(now, build()).findings).toMatchObject([{ grade }]);
});

/** Adds a VM to az2's switch. It runs if it has a chassis. */
const addVm = (fixture: DeploymentFixture, chassis: string | null) =>
  fixture
    .add("az2.nb", "Logical_Switch_Port", { name: "vm3", addresses: ["aa:aa:aa:aa:02:11 10.0.2.11"] })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "vm3"] })
    .add("az2.sb", "Port_Binding", { logical_port: "vm3", datapath: "ls2", tunnel_key: 3, chassis });

test("a route whose new next-hop VM has not started is removed", () => {
  expect(findLosses(addVm(setNexthop("10.0.2.11"), null), withRoutedNetwork()).findings).toMatchObject([
    { severity: "warning", grade: "removed", text: expect.stringContaining("vm3 is not bound") },
  ]);
});

test("a route whose next-hop VM has a disabled port is closed", () => {
  const now = withRoutedNetwork().set("az2.nb", "Logical_Switch_Port", "vm2", { enabled: false });
  expect(findLosses(now, withRoutedNetwork()).findings).toMatchObject([{ grade: "closed" }]);
});

test("a route whose next-hop VM has stopped is removed although a policy for one port was added", () => {
  const now = addPolicy(withRoutedNetwork(), { match: "tcp.dst == 23", action: "drop" });
  now.set("az2.sb", "Port_Binding", "vm2", { chassis: null });
  const { losses, findings } = findLosses(now, withRoutedNetwork());
  expect(losses).toMatchObject({ closed: 0, removed: 1 });
  expect(findings.filter(({ grade }) => grade === "removed")).toMatchObject([
    { text: expect.stringContaining("port vm2 is not bound") },
  ]);
});

test("a VIP that loses UDP but not TCP because a next-hop VM has stopped is removed", () => {
  const vips = { "10.0.8.1:53": "10.0.2.10:53,172.16.1.5:53" };
  const route = { _uuid: "via vm3", ip_prefix: "172.16.1.0/24", nexthop: "10.0.2.11" };
  const build = (chassis: string | null) =>
    addVm(withStaticRoutes({ ip_prefix: "10.0.0.0/16", nexthop: "169.254.100.2" }), chassis)
      .add(
        "az2.nb",
        "Load_Balancer",
        ...["tcp", "udp"].map((protocol) => ({ name: protocol, protocol, vips })),
      )
      .add("az2.nb", "Logical_Router_Static_Route", route)
      .set("az2.nb", "Logical_Router", "lr2", {
        load_balancer: ["tcp", "udp"],
        static_routes: ["10.0.1.1/24", route._uuid],
      });
  const changes = compareReachability(toState(build("gw2")), toState(build(null)));
  const toVip = changes.filter(({ destinations }) =>
    destinations.some(({ prefix }) => prefix === "10.0.8.1/32"),
  );
  expect(toVip).toMatchObject([{ grade: "removed" }]);
});

const mayDrop = (port: number): AclRule => [
  "drop",
  `ip4.dst == 10.0.2.0/24 && tcp.dst == ${port} && reg0 == 1`,
];
const withUnknownAcl = (label?: string) => withAcls([mayDrop(80)], label);
const addUnknownPolicy = (fixture: DeploymentFixture) =>
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24 && tcp.dst == 80 && reg0 == 2", action: "drop" });

test.each([
  ["nothing has changed", 0, withUnknownAcl(), withUnknownAcl()],
  ["its ACL is recreated", 0, withUnknownAcl(), withUnknownAcl("recreated")],
  ["the first of two possible drops is deleted", 0, addUnknownPolicy(withUnknownAcl()), withUnknownAcl()],
  ["an earlier possible drop is added", 1, withUnknownAcl(), addUnknownPolicy(withUnknownAcl())],
  [
    "a later possible drop is added",
    1,
    addUnknownPolicy(createDeploymentWithVms()),
    addUnknownPolicy(withUnknownAcl()),
  ],
])(
  "if a path is unknown in the baseline and %s, the number of unknown losses is %i",
  (_, unknown, before, now) => {
    expect(findLosses(now, before).losses).toMatchObject({ unknown });
  },
);

test("an unknown loss names the new ACL instead of the one that the baseline has", () => {
  const { skipped } = findLosses(withAcls([mayDrop(80), mayDrop(443)]), withUnknownAcl());
  expect(skipped[0]?.reason).toContain("tcp.dst == 443");
});

test("a network is closed if the VMs on one of its two chassis lose their tunnel to the gateway", () => {
  const build = (type: "geneve" | "vxlan") => addSecondChassis(createDeploymentWithVms(), type);
  expect(findLosses(build("vxlan"), build("geneve")).findings).toMatchObject([
    { grade: "closed", paths: { count: 2 } },
  ]);
});

test("a path is closed if one of its two ECMP routes has an unreachable next hop", () => {
  const build = (...nexthops: string[]) =>
    withStaticRoutes(...nexthops.map((nexthop) => ({ _uuid: nexthop, ip_prefix: "10.0.2.0/24", nexthop })));
  const { findings } = findLosses(build("169.254.100.2", "169.254.100.77"), build("169.254.100.2"));
  expect(findings).toMatchObject([{ grade: "closed", paths: { count: 2 } }]);
});

test("a route that follows its network to another zone is not a loss", () => {
  const moved = setRoutes(setNexthop("169.254.100.1"), "keep", {
    ip_prefix: "172.16.1.0/24",
    nexthop: "10.0.1.10",
  }).drop("az1.nb", "Logical_Router_Static_Route", "172.16.1.0/24");
  expect(findLosses(moved, withRoutedNetwork())).toMatchObject(NO_LOSS);
});

test("a DNAT rule that becomes an SNAT rule removes its address, and is not a loss", () => {
  const withNat = (type: string) =>
    withStaticRoutes({ ip_prefix: "10.0.0.0/16", nexthop: "169.254.100.2" })
      .add("az2.nb", "NAT", { _uuid: "nat", type, external_ip: "10.0.8.1", logical_ip: "10.0.2.10" })
      .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  const texts = findLosses(withNat("snat"), withNat("dnat")).findings.map(({ text }) => text);
  expect(texts).toEqual([]);
});

const readdress = () =>
  createDeploymentWithVms().set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.77.1/24"] });
const withoutGateway = () =>
  createDeploymentWithVms()
    .drop("az2.nb", "Logical_Router_Port", "lr2-ls1")
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1"] });

test.each([
  ["changed", readdress(), 'removed from networks: "10.0.2.1/24", added to networks: "10.0.77.1/24"'],
  ["removed", withoutGateway(), 'networks "10.0.2.1/24", mac "aa:aa:aa:aa:02:01"'],
])("a router port that was %s while its VMs remain is a loss", (change, now, values) => {
  expect(findLosses(now).findings).toMatchObject([
    {
      zone: "az2",
      text: `no path of az2 works; 2 paths lost since the baseline (closed): Logical_Router_Port lr2-ls1 was ${change} (${values})`,
    },
  ]);
});

test("a network that was renumbered with its VMs is retired", () => {
  const renumbered = readdress().set("az2.nb", "Logical_Switch_Port", "vm2", {
    addresses: ["aa:aa:aa:aa:02:10 10.0.77.10"],
  });
  expect(findLosses(renumbered)).toMatchObject({ ...NO_LOSS, losses: { retired: 2 } });
});

const withoutInterface = () =>
  withoutGateway()
    .drop("az2.nb", "Logical_Switch_Port", "ls2-lr2")
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["vm2"] });

test("the paths of a deleted router interface are removed, and retired once the VM or the switch is deleted", () => {
  expect(findLosses(withoutInterface()).findings).toMatchObject([{ id: "IC0655:az2/lr2/lr2-ls1/removed" }]);
  const withoutVm = () => withoutInterface().drop("az2.nb", "Logical_Switch_Port", "vm2");
  for (const now of [
    withoutVm().set("az2.nb", "Logical_Switch", "ls2", { ports: [] }),
    withoutVm().drop("az2.nb", "Logical_Switch", "ls2"),
  ])
    expect(findLosses(now)).toMatchObject({ ...NO_LOSS, losses: { retired: 2 } });
});

test("the paths to an external network are removed with its interface, and closed with only the router port", () => {
  const makeExternal = (fixture: DeploymentFixture, ...ports: string[]) =>
    fixture
      .add("az2.nb", "Logical_Switch_Port", { name: "uplink", type: "localnet", addresses: ["unknown"] })
      .set("az2.nb", "Logical_Switch", "ls2", { ports: ["vm2", "uplink", ...ports] });
  const before = makeExternal(createDeploymentWithVms(), "ls2-lr2")
    .add("az2.nb", "Gateway_Chassis", { name: "uplink-gw", chassis_name: "gw2" })
    .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { gateway_chassis: ["uplink-gw"] });
  expect(findLosses(makeExternal(withoutInterface()), before).findings).toMatchObject([{ grade: "removed" }]);
  const dangling = makeExternal(withoutGateway(), "ls2-lr2");
  expect(findLosses(dangling, before).findings).toMatchObject([{ grade: "closed" }]);
});

test("a path whose replies are lost is closed, even if it is unknown whether its requests arrive", () => {
  const now = addAcl(createDeploymentWithVms(), "reg0 == 1").set(
    "az2.nb",
    "Logical_Router_Static_Route",
    "10.0.1.1/24",
    { nexthop: "169.254.100.77" },
  );
  expect(findLosses(now).losses).toMatchObject({ closed: 2, unknown: 0 });
});

test("a selected switch shows a removed router interface, but not whether the zone is cut off", () => {
  const pair = { before: toState(createDeploymentWithVms()), now: toState(withoutInterface()) };
  const { before, now } = selectDomainsInBoth(pair, { switches: ["ts1"] });
  const { findings } = runChecks(now, DOCTOR_CHECKS, { baseline: before });
  expect(findings.filter(({ grade }) => grade)).toMatchObject([{ grade: "removed", severity: "warning" }]);
});

test("the removal of a zone's last attachment is an error", () => {
  const detached = withoutSwitchPort()
    .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
    .drop("az1.nb", "Gateway_Chassis")
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] });
  expect(findLosses(detached).findings).toMatchObject([{ zone: "az1", severity: "error", grade: "removed" }]);
});

test("a drain is not a loss in either direction", () => {
  const withdrawn = (options: object) =>
    setRoutes(createDeploymentWithVms(), "drop").set("az2.nb", "NB_Global", "az2", {
      options: { "ic-route-adv": "false", ...options },
    });
  expect(findLosses(withdrawn({})).findings).toHaveLength(1);
  expect(findLosses(withdrawn({ "ovn-ic-drained": "true" }))).toMatchObject(NO_LOSS);
});

test("a decommissioned zone is not a loss", () => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop");
  for (const table of ["Availability_Zone", "Gateway", "Encap", "Port_Binding", "Route"])
    fixture.drop("ic.sb", table);
  const { dumps } = fixture.add("ic.sb", "Availability_Zone", { name: "az1" });
  const now = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  const { findings } = runChecks(now, DOCTOR_CHECKS, { baseline: toState(createDeploymentWithVms()) });
  expect(findings.map(({ name }) => name)).not.toContain("path-lost");
});

test("a path that can no longer be evaluated is unknown", () => {
  const now = addPolicy(createDeploymentWithVms(), { match: "ip4", action: "jump" });
  expect(findLosses(now)).toMatchObject({ findings: [], skipped: [{ zone: "az1" }, { zone: "az2" }] });
});

test("a path that was blocked for one port and can no longer be evaluated is unknown", () => {
  const blockSsh = () => addAcl(createDeploymentWithVms(), "tcp.dst == 22");
  const now = addPolicy(blockSsh(), { match: "ip4", action: "jump" });
  expect(findLosses(now, blockSsh()).losses).toMatchObject({ unknown: 2 });
});

test("a network that a peer has withdrawn makes the peer unknown", () => {
  const baseline = toState(addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]));
  const { dumps } = createDeploymentWithVms();
  const now = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  expect(computeStatus(now, { baseline }).zones).toMatchObject([{ state: "healthy" }, { state: "unknown" }]);
});

test("a warning that explains a loss becomes one error, and its paths count once", () => {
  const baseline = toState(createDeploymentWithVms());
  const now = toState(
    addPolicy(createDeploymentWithVms(), {
      match: "ip4.dst == 10.0.2.0/25",
      action: "reroute",
      nexthops: ["10.0.1.99"],
    }),
  );
  const listFaults = (options = {}) => diagnoseDeployment(now, options).findings.filter(({ paths }) => paths);
  const [warning] = listFaults();
  expect(warning).toMatchObject({ severity: "warning" });
  expect(listFaults({ baseline })).toMatchObject([
    { id: warning?.id, severity: "error", paths: { count: warning?.paths?.count } },
  ]);
});

test("a loss fails only its own tenant", () => {
  const { router, transit } = getTenantNames(1, 1);
  const now = buildTenantFixture(2)
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "policy", priority: 1, match: "ip4", action: "drop" })
    .set("az1.nb", "Logical_Router", router, { policies: ["policy"] });
  const { zones, transits } = computeStatus(toState(now), { baseline: toState(buildTenantFixture(2)) });
  expect(zones.map(({ state }) => state)).toEqual(["healthy", "healthy"]);
  expect(transits.filter(({ state }) => state !== "healthy")).toMatchObject([
    { name: transit, state: "failed", code: "IC0655" },
  ]);
});

test("a zone whose tenants have all lost their paths has one error, and the other zone is affected", () => {
  const fixture = buildTenantFixture(2);
  for (const { router } of [getTenantNames(1, 1), getTenantNames(2, 1)])
    fixture
      .add("az1.nb", "Logical_Router_Policy", { _uuid: router, priority: 1, match: "ip4", action: "drop" })
      .set("az1.nb", "Logical_Router", router, { policies: [router] });
  const [now, options] = [toState(fixture), { baseline: toState(buildTenantFixture(2)) }];
  expect(computeStatus(now, options).zones).toMatchObject([
    { state: "failed" },
    { state: "healthy", isAffected: true },
  ]);
  expect(
    diagnoseDeployment(now, options).findings.filter(({ severity }) => severity === "error"),
  ).toMatchObject([{ zone: "az1", paths: { count: 4 } }]);
});

type AclRule = readonly [action: string, match: string];

/** Adds ACLs, the first with the highest priority, and returns their labels. */
function addAclRows(fixture: DeploymentFixture, rules: readonly AclRule[], label = "acl"): string[] {
  const rows = rules.toReversed().map(([action, match], priority) => ({
    _uuid: `${label} ${match}`,
    direction: "to-lport",
    priority,
    action,
    match,
  }));
  fixture.add("az2.nb", "ACL", ...rows);
  return rows.map(({ _uuid }) => _uuid);
}

function withAcls(rules: readonly AclRule[], label?: string): DeploymentFixture {
  const fixture = createDeploymentWithVms();
  return fixture.set("az2.nb", "Logical_Switch", "ls2", { acls: addAclRows(fixture, rules, label) });
}

test.each([
  ["tcp.dst == 23", "narrowed"],
  ["icmp4", "narrowed"],
  ["ip4.dst == 10.0.2.99", "narrowed"],
  ["ip4.dst == 10.0.2.10 && tcp.dst == 80", "narrowed"],
  ["tcp", "closed"],
  ["ip4.dst == 10.0.2.10 && udp", "closed"],
  ["ip4.src == 10.0.1.10", "closed"],
])("a path with a new drop for %s is %s", (match, grade) => {
  expect(findLosses(withAcls([["drop", match]])).findings).toMatchObject([
    {
      grade,
      severity: grade === "closed" ? "error" : "note",
      text: expect.stringContaining(`"${match}" was added`),
    },
  ]);
});

test.each(["tcp.dst == 443", "icmp4"])(
  "the deletion of the only allow rule, for %s, closes the path and does not blame the recreated drop",
  (match) => {
    const before = withAcls([
      ["allow-related", match],
      ["drop", "ip4"],
    ]);
    const { findings } = findLosses(withAcls([["drop", "ip4"]], "recreated"), before);
    expect(findings).toMatchObject([
      { grade: "closed", text: expect.stringContaining(`"${match}" was removed`) },
    ]);
    expect(findings.flatMap(({ rows }) => rows.map(({ table }) => table))).not.toContain("ACL");
  },
);

test("an address set that a drop refers to is blamed instead of the unchanged ACL", () => {
  const withSet = (address: string) =>
    withAcls([["drop", "ip4.src == $banned"]])
      .add("az2.sb", "Address_Set", { name: "banned", addresses: [address] })
      .add("az2.nb", "Address_Set", {
        name: "banned",
        addresses: [address],
      });
  expect(findLosses(withSet("10.0.1.10"), withSet("192.0.2.1")).findings).toMatchObject([
    { text: expect.stringContaining("Address_Set banned was changed") },
  ]);
});

test("two new drops for different networks of one router each get their own grade and path", () => {
  const build = () => addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24", "172.16.2.0/24"]);
  const matches = ["ip4.dst == 172.16.1.0/24", "ip4.dst == 172.16.2.0/24 && tcp.dst == 23"];
  const now = build()
    .add(
      "az1.nb",
      "Logical_Router_Policy",
      ...matches.map((match) => ({ _uuid: match, priority: 1, match, action: "drop" })),
    )
    .set("az1.nb", "Logical_Router", "lr1", { policies: matches });
  expect(findLosses(now, build()).findings).toMatchObject(
    ["closed", "narrowed"].map((grade, i) => ({
      grade,
      text: expect.stringContaining(`"${matches[i]}" was added`),
      paths: { example: `az1/lr1 10.0.1.0/24 to az2/lr2 172.16.${i + 1}.0/24` },
    })),
  );
});

const withLoadBalancer = (ports: readonly number[], isAttached = true) =>
  withStaticRoutes({ ip_prefix: "10.0.0.0/16", nexthop: "169.254.100.2" })
    .add("az2.nb", "Load_Balancer", {
      name: "web",
      vips: Object.fromEntries(ports.map((port) => [`10.0.8.1:${port}`, `10.0.2.10:${port}`])),
    })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: isAttached ? ["web"] : [] });

test.each([
  ["is removed from its router", withLoadBalancer([80, 443], false), { removed: 1 }],
  ["loses one VIP", withLoadBalancer([80]), { retired: 1 }],
  ["loses all VIPs", withLoadBalancer([]), { retired: 1 }],
])("the path to a load balancer that %s has its own grade", (_, now, counts) => {
  expect(findLosses(now, withLoadBalancer([80, 443])).losses).toMatchObject({ closed: 0, ...counts });
});

test.each([
  ["one port", { "10.0.8.1:80": "" }],
  ["all ports", { "10.0.8.1:80": "", "10.0.8.1:443": "" }],
])("a VIP with an empty list of backends on %s is retired", (_, vips) => {
  const now = withLoadBalancer([80, 443]).set("az2.nb", "Load_Balancer", "web", { vips });
  expect(findLosses(now, withLoadBalancer([80, 443]))).toMatchObject({ ...NO_LOSS, losses: { retired: 1 } });
});

test("a VIP whose only backend fails its health check is closed", () => {
  const withBackend = (status: string) =>
    withLoadBalancer([80])
      .add("az2.nb", "Load_Balancer_Health_Check", { _uuid: "check", vip: "10.0.8.1:80" })
      .set("az2.nb", "Load_Balancer", "web", {
        health_check: ["check"],
        ip_port_mappings: { "10.0.2.10": "vm2:10.0.2.250" },
      })
      .add("az2.sb", "Service_Monitor", {
        ip: "10.0.2.10",
        port: 80,
        protocol: "tcp",
        logical_port: "vm2",
        status,
      });
  expect(findLosses(withBackend("offline"), withBackend("online")).findings).toMatchObject([
    { grade: "closed", severity: "error" },
  ]);
});

const withBackends = (backends: string) =>
  withLoadBalancer([80]).set("az2.nb", "Load_Balancer", "web", { vips: { "10.0.8.1:80": backends } });

const stopVm = (fixture: DeploymentFixture) =>
  fixture.set("az2.sb", "Port_Binding", "vm2", { chassis: null });

test.each([
  ["has stopped", stopVm(withLoadBalancer([80])), "10.0.2.10"],
  ["is mistyped within its network", withBackends("10.0.2.33:80"), "10.0.2.33"],
  ["is mistyped as an address of no network", withBackends("192.0.2.9:80"), "192.0.2.9"],
])("a VIP whose only backend %s is removed", (_, now, backend) => {
  const text = `no backend of 10.0.8.1:80 in load balancer web is a running VM: ${backend}`;
  expect(findLosses(now, withLoadBalancer([80])).findings).toMatchObject([
    { zone: "az2", severity: "warning", grade: "removed", text: expect.stringContaining(text) },
  ]);
});

test("status counts the path to a VIP whose backend has stopped as broken, not as reachable", () => {
  const count = (now: DeploymentFixture) =>
    computeStatus(toState(now), { baseline: toState(withLoadBalancer([80])) }).paths;
  const { reachable = 0 } = count(withLoadBalancer([80])) ?? {};
  expect(count(stopVm(withLoadBalancer([80])))).toMatchObject({ reachable: reachable - 1, broken: 1 });
});

test("a VIP loses nothing if one of two backends stops, or if its backend was not running before", () => {
  const withTwo = () => addVm(withBackends("10.0.2.10:80,10.0.2.11:80"), "gw2");
  expect(findLosses(stopVm(withTwo()), withTwo())).toMatchObject(NO_LOSS);
  expect(findLosses(stopVm(withLoadBalancer([80])), stopVm(withLoadBalancer([80])))).toMatchObject(NO_LOSS);
});

test("a VIP whose backend moves behind a port with the address unknown is not removed", () => {
  const build = (backends: string) =>
    withBackends(backends).set("az2.nb", "Logical_Switch_Port", "vm2", {
      addresses: ["aa:aa:aa:aa:02:10 10.0.2.10", "unknown"],
    });
  expect(findLosses(build("10.0.2.51:80"), build("10.0.2.10:80")).losses).toMatchObject({ removed: 0 });
});

test("a stopped SCTP VIP does not remove the TCP VIP that has its address and port", () => {
  const build = (backend: string) =>
    withLoadBalancer([80])
      .add("az2.nb", "Load_Balancer", { name: "sctp", protocol: "sctp", vips: { "10.0.8.1:80": backend } })
      .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["sctp", "web"] });
  expect(findLosses(build("10.0.2.33:80"), build("10.0.2.10:80"))).toMatchObject(NO_LOSS);
});

test("a VIP whose backend moves behind a router outside OVN is not removed", () => {
  const route = { _uuid: "default", ip_prefix: "0.0.0.0/0", nexthop: "10.0.2.10" };
  const build = (backends: string) =>
    withBackends(backends)
      .add("az2.nb", "Logical_Router_Static_Route", route)
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "default"] });
  expect(findLosses(build("172.16.1.5:80"), build("10.0.2.10:80")).losses).toMatchObject({ removed: 0 });
});

test("the manual page's list of grades has the rows of the decision table", () => {
  const manual = readFileSync(
    new URL("../../../../src/commands/icctl/subcommands/status/manual.mdoc", import.meta.url),
    "utf8",
  );
  const list = /^\.Ss Grades of a loss$.*?^\.El$/ms.exec(manual)?.[0];
  const grades = list?.match(new RegExp(`(?<=^\\.It Cm )(${LOSS_GRADES.join("|")})$`, "gm"));
  expect(grades).toEqual(LOSS_RULES.map(([, grade]) => grade));
});

test("a VIP with two backends is closed if one chassis of the clients reaches neither", () => {
  const build = (type: "geneve" | "vxlan") =>
    addSecondChassis(withBackends("10.0.2.10:80,10.0.2.11:80"), type).set(
      "az2.nb",
      "Logical_Switch_Port",
      "vm2",
      { addresses: ["aa:aa:aa:aa:02:10 10.0.2.10 10.0.2.11"] },
    );
  expect(findLosses(build("vxlan"), build("geneve")).losses).toMatchObject({ closed: 3, narrowed: 0 });
});

test("a VIP with an unreachable backend is closed by a failed chassis, which is the only cause", () => {
  const build = (type: "geneve" | "vxlan") =>
    addSecondChassis(withBackends("10.0.2.10:80,192.0.2.9:80"), type);
  expect(findLosses(build("vxlan"), build("geneve")).findings).toMatchObject([
    { grade: "closed", paths: { count: 3 }, text: expect.stringContaining("chassis hv8") },
  ]);
});

/** Gives the VIP two working backends, and az2 a static route to the clients for each next hop. */
function withReplyRoutes(...nexthops: string[]): DeploymentFixture {
  const routes = nexthops.map((nexthop) => ({ _uuid: nexthop, ip_prefix: "10.0.1.0/24", nexthop }));
  return withBackends("10.0.2.10:80,10.0.2.11:80")
    .set("az2.nb", "Logical_Switch_Port", "vm2", { addresses: ["aa:aa:aa:aa:02:10 10.0.2.10 10.0.2.11"] })
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "false" } })
    .drop("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24")
    .add("az2.nb", "Logical_Router_Static_Route", ...routes)
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: nexthops });
}

test("a VIP with two backends is closed if the replies of both fail on one ECMP route", () => {
  const { losses } = findLosses(
    withReplyRoutes("169.254.100.1", "169.254.100.77"),
    withReplyRoutes("169.254.100.1"),
  );
  expect(losses).toMatchObject({ closed: 3, narrowed: 0 });
});

test("a VIP with two backends is only narrowed if the replies of one are dropped", () => {
  const build = () => withReplyRoutes("169.254.100.1");
  const now = build()
    .add("az2.nb", "Logical_Router_Policy", {
      _uuid: "drop",
      priority: 1,
      match: "ip4.src == 10.0.2.11",
      action: "drop",
    })
    .set("az2.nb", "Logical_Router", "lr2", { policies: ["drop"] });
  const changes = compareReachability(toState(build()), toState(now));
  expect(changes.filter(({ destinations }) => destinations[0]?.prefix === "10.0.8.1/32")).toMatchObject([
    { grade: "narrowed" },
  ]);
});

test.each([
  ["tcp", "narrowed"],
  ["udp", "closed"],
])("a %s VIP is %s if one of its two backends is unreachable", (protocol, grade) => {
  const build = (backends: string) =>
    withBackends(backends).set("az2.nb", "Load_Balancer", "web", { protocol });
  const { findings } = findLosses(build("10.0.2.10:80,192.0.2.9:80"), build("10.0.2.10:80"));
  expect(findings).toMatchObject([{ grade }]);
});

const DENY: AclRule = ["drop", "outport == @sg && ip"];
const ALLOW: AclRule = ["allow-related", "outport == @sg && tcp.dst == 443"];

function withGroup(rules: readonly AclRule[], ports = ["vm2"], label?: string): DeploymentFixture {
  const fixture = createDeploymentWithVms();
  return fixture.add("az2.nb", "Port_Group", { name: "sg", ports, acls: addAclRows(fixture, rules, label) });
}

test.each([
  ["added", createDeploymentWithVms(), withGroup([DENY])],
  ["changed", withGroup([ALLOW, DENY]), withGroup([DENY])],
  ["deleted", withGroup([ALLOW]), createDeploymentWithVms()],
])("a port group with ACLs that was %s is named in a note with a trace to its VM", (change, before, now) => {
  expect(findLosses(now, before).findings).toMatchObject([
    {
      severity: "note",
      text: expect.stringContaining(`az2/sg (${change})`),
      fix: [
        {
          argv: [
            "ovn-icctl",
            "trace",
            "az1/10.0.1.2%lr1",
            "az2/vm2",
            ...(change === "added" ? [] : ["--tcp=443"]),
          ],
        },
      ],
    },
  ]);
});

test.each([
  ["gains its first member", withGroup([DENY], []), withGroup([DENY])],
  ["loses its last member", withGroup([DENY]), withGroup([DENY], [])],
  ["has recreated ACLs", withGroup([DENY]), withGroup([DENY], ["vm2"], "recreated")],
  ["is added without ACLs", createDeploymentWithVms(), withGroup([])],
])("a port group that %s is not named", (_, earlier, later) => {
  const { before, now } = selectDomainsInBoth(
    { before: toState(earlier), now: toState(later) },
    { switches: ["ts1"] },
  );
  const { findings } = runChecks(now, DOCTOR_CHECKS, { baseline: before });
  expect(findings.map(({ name }) => name)).not.toContain("port-group-changed");
});

test("a new switch ACL for one VM port is named in the note", () => {
  expect(findLosses(withAcls([["drop", 'outport == "vm2" && ip']])).findings).toMatchObject([
    { severity: "note", text: expect.stringContaining("switch az2/ls2 (changed)") },
  ]);
});

test.each([
  ["10.0.1.0/24", 1],
  ["10.0.2.10", 0],
])("the removal of %s from an address set of a port group gives %i notes", (address, count) => {
  const build = (...addresses: string[]) =>
    withGroup([["allow", "outport == @sg && ip4.src == $clients"]])
      .add("az2.nb", "Address_Set", { name: "clients", addresses })
      .add("az2.sb", "Address_Set", { name: "clients", addresses });
  expect(findLosses(build(), build(address)).findings).toHaveLength(count);
});

test("a drop for Telnet is not blamed for a path that another new drop closes", () => {
  expect(
    findLosses(
      withAcls([
        ["drop", "tcp.dst == 23"],
        ["drop", "udp"],
      ]),
    ).findings,
  ).toMatchObject([{ grade: "closed", text: expect.stringContaining('ACL "udp" was added') }]);
});

test.each([
  [
    "10.0.1.0/25",
    [{ zone: "az2", grade: "closed", text: expect.stringMatching(/10.0.1.0\/25.* was added/) }],
  ],
  ["10.0.1.128/25", []],
])(
  "a new route for %s closes the paths only if it takes the address of another zone's VM",
  (prefix, findings) => {
    expect(findLosses(addRoutedNetworks(createDeploymentWithVms(), [prefix])).findings).toMatchObject(
      findings,
    );
  },
);

test("the paths of a renamed zone are unknown, and not retired", () => {
  const { dumps } = createDeploymentWithVms();
  const now = new DeploymentState(JSON.parse(JSON.stringify(dumps).replaceAll('"az2"', '"az9"')));
  expect(computeStatus(now, { baseline: new DeploymentState(dumps) }).losses).toMatchObject({
    unknown: 2,
    retired: 0,
  });
});

test("a VM without an IP address in NB keeps its network from being retired", () => {
  const now = withoutInterface().set("az2.nb", "Logical_Switch_Port", "vm2", {
    addresses: ["aa:aa:aa:aa:02:10"],
  });
  expect(findLosses(now).losses).toMatchObject({ removed: 2 });
});

test("a default route that was deleted in another zone is not blamed for a changed router port", () => {
  const before = setRoutes(createDeploymentWithVms(), "keep", {
    ip_prefix: "0.0.0.0/0",
    nexthop: "10.0.1.10",
  });
  expect(findLosses(readdress(), before).findings).toMatchObject([{ zone: "az2" }]);
});

test("a harmless change to a transit port is not blamed for a router port that another zone has deleted", () => {
  const now = withoutGateway().set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: true });
  expect(findLosses(now).findings).toMatchObject([
    { zone: "az2", text: expect.stringContaining("was removed") },
  ]);
});

/** Moves the network of az2 to a second router behind lr2. */
function withInnerRouter({ hasLink = true, hasRoute = true } = {}): DeploymentFixture {
  const fixture = createDeploymentWithVms();
  const link = (name: string, peer: string, n: number) => ({
    name,
    peer,
    mac: `aa:aa:aa:aa:09:0${n}`,
    networks: [`100.64.0.${n}/30`],
  });
  if (hasLink) fixture.add("az2.nb", "Logical_Router_Port", link("down", "up", 1), link("up", "down", 2));
  if (hasRoute)
    fixture.add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "in",
      ip_prefix: "10.0.2.0/24",
      nexthop: "100.64.0.2",
    });
  else setRoutes(fixture, "drop").drop("ic.sb", "Route", "az2");
  return fixture
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "out",
      ip_prefix: "0.0.0.0/0",
      nexthop: "100.64.0.1",
    })
    .add("az2.nb", "Logical_Router", {
      name: "inner",
      ports: ["lr2-ls1", ...(hasLink ? ["up"] : [])],
      static_routes: ["out"],
    })
    .set("az2.nb", "Logical_Router", "lr2", {
      ports: ["lr2-ts1", ...(hasLink ? ["down"] : [])],
      static_routes: ["10.0.1.1/24", ...(hasRoute ? ["in"] : [])],
    });
}

test.each([
  [{ hasLink: false }, "removed"],
  [{ hasRoute: false }, "closed"],
])("with two routers in series, %j is blamed on their zone as %s", (change, grade) => {
  expect(findLosses(withInnerRouter(change), withInnerRouter()).findings).toMatchObject([
    { zone: "az2", grade },
  ]);
});

/** Lists the undo commands without their UUIDs, and checks that the monitor shows the same losses and commands. */
function listUndos(now: DeploymentFixture, before = createDeploymentWithVms()): string[] {
  const { findings } = findLosses(now, before);
  const monitored = followChange(toState(before), toState(now)).health.findings.filter(({ grade }) => grade);
  expect(monitored).toMatchObject(
    findings.map(({ text, fix }) => ({
      text: text.replace(" since the baseline", ""),
      fix: expect.arrayContaining([...fix]),
    })),
  );
  const commands = findings.flatMap(({ fix }) => fix.filter(isUndoFix));
  expect(listFixEdits(commands)).toEqual([]);
  return commands.map(({ argv }) =>
    argv
      .slice(1)
      .join(" ")
      .replace(/[\da-f-]{36}/g, "UUID"),
  );
}

test.each([
  ["an added policy", dropTraffic(), "remove Logical_Router UUID policies UUID"],
  ["an added ACL", withAcls([["drop", "ip"]]), "remove Logical_Switch UUID acls UUID"],
  [
    "a replaced network",
    readdress(),
    "add Logical_Router_Port UUID networks 10.0.2.1/24 -- remove Logical_Router_Port UUID networks 10.0.77.1/24",
  ],
  [
    "a disabled port",
    createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    "clear Logical_Router_Port UUID enabled",
  ],
])("%s has an undo command", (_, now, command) => {
  expect(listUndos(now)).toEqual([command]);
});

test.each([
  ["a deleted port", withoutGateway()],
  [
    "a changed learned route",
    createDeploymentWithVms().set("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24", {
      nexthop: "169.254.100.77",
    }),
  ],
])("%s has no undo command", (_, now) => {
  const { findings } = findLosses(now);
  expect(findings).not.toEqual([]);
  expect(findings.flatMap(({ fix }) => fix.filter(isUndoFix))).toEqual([]);
});

test("the undo for a detached load balancer returns it to its router", () => {
  expect(listUndos(withLoadBalancer([80], false), withLoadBalancer([80]))).toEqual([
    "add Logical_Router UUID load_balancer UUID",
  ]);
});

test.each([
  ["ip4.src == $hosts", ["10.0.1.99"], ["10.0.1.10", "192.0.2.1"], "remove"],
  ["ip4.src != $hosts", ["10.0.1.10", "192.0.2.1"], ["10.0.1.99"], "add"],
  ["!(ip4.src == $hosts)", ["10.0.1.10", "192.0.2.1"], ["10.0.1.99"], "add"],
])("the undo for a set that a drop tests with %s keeps the unrelated members", (term, old, now, verb) => {
  const build = (addresses: string[]) =>
    withAcls([["drop", `ip4.dst == 10.0.2.0/24 && ${term}`]])
      .add("az2.nb", "Address_Set", { name: "hosts", addresses })
      .add("az2.sb", "Address_Set", { name: "hosts", addresses });
  expect(listUndos(build(now), build(old))).toEqual([`${verb} Address_Set UUID addresses 10.0.1.10`]);
});

test("a disabled router keeps the explanation and the fix of its check, without the equivalent undo", () => {
  const { router } = getTenantNames(1, 1);
  const now = toState(buildTenantFixture(2).set("az1.nb", "Logical_Router", router, { enabled: false }));
  const findFault = (options = {}) => computeStatus(now, options).transits.find(({ code }) => code);
  const { code, text, fix = [] } = findFault() ?? {};
  expect(findFault({ baseline: toState(buildTenantFixture(2)) })).toMatchObject({
    code,
    text,
    fix,
  });
});

test("a filter for all routes keeps the explanation of its warning, and gets an undo", () => {
  const now = setRoutes(createDeploymentWithVms(), "drop").set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    options: { "ic-route-deny-learn": "10.0.2.0/24" },
  });
  const [zone] = computeStatus(toState(now), { baseline: toState(createDeploymentWithVms()) }).zones;
  expect(zone).toMatchObject({ state: "failed", code: "IC0508" });
  expect(zone?.fix?.map(isUndoFix)).toEqual([false, false, true]);
});

test("a loss that two changed rows can explain lists both, and has no undo", () => {
  const now = readdress().set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { other: "1" } });
  expect(listUndos(now)).toEqual([]);
  expect(findLosses(now).findings).toMatchObject([
    {
      text: expect.stringMatching(/lr2-ts1 was changed.*; 1 other possible cause/),
      otherCauses: [expect.stringMatching(/lr2-ls1 was changed in az2/)],
    },
  ]);
});

test("a new ECMP route to a new VM that has not started lists both rows, and has no undo", () => {
  const now = withRoutedNetwork()
    .add("az2.nb", "Logical_Switch_Port", { name: "vm3", addresses: ["aa:aa:aa:aa:02:11 10.0.2.11"] })
    .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "vm3"] })
    .add("az2.sb", "Port_Binding", { logical_port: "vm3", datapath: "ls2", tunnel_key: 3, chassis: null })
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "new",
      ip_prefix: "172.16.1.0/24",
      nexthop: "10.0.2.11",
    })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "172.16.1.0/24", "new"] });
  expect(listUndos(now, withRoutedNetwork())).toEqual([]);
  expect(findLosses(now, withRoutedNetwork()).findings).toMatchObject([
    {
      text: expect.stringMatching(/vm3 was added/),
      otherCauses: [expect.stringMatching(/Static_Route 172.16.1.0\/24.* was added/)],
    },
  ]);
});

test("the monitor's undo for a policy that was added and later widened restores its match", () => {
  const narrow = "ip4.dst == 172.16.1.0/24";
  const drop = (match: string) => toState(addPolicy(withRoutedNetwork(), { match, action: "drop" }));
  const { findings } = followChange(toState(withRoutedNetwork()), drop(narrow), drop("ip4")).health;
  expect(findings.flatMap(({ fix }) => fix.filter(isUndoFix))).toMatchObject([
    { argv: ["ovn-nbctl", "set", "Logical_Router_Policy", expect.any(String), `match="${narrow}"`] },
  ]);
});

/** Lists the commands for a change, as `doctor --baseline` and the monitor show them. */
function listShownFixes(fixture: DeploymentFixture) {
  const [baseline, now] = [toState(createDeploymentWithVms()), toState(fixture)];
  return [runChecks(now, DOCTOR_CHECKS, { baseline }), followChange(baseline, now).health].map(
    ({ findings }) => groupByCause(now, findings).flatMap(({ fix }) => fix),
  );
}

test("a disabled transit port has one command that enables it", () => {
  const now = createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false });
  for (const fixes of listShownFixes(now))
    expect(fixes.filter(({ argv }) => argv[0] === "ovn-nbctl")).toMatchObject([
      { argv: ["ovn-nbctl", "lrp-set-enabled", "lr1-ts1", "enabled"] },
    ]);
});

test.each([
  [
    "router port",
    createDeploymentWithVms()
      .drop("az1.nb", "Logical_Router_Port", "lr1-ts1")
      .drop("az1.nb", "Gateway_Chassis")
      .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ls1"] }),
  ],
  ["transit switch", withoutSwitchPort().drop("ic.nb", "Transit_Switch")],
])("the fix for a deleted %s has the former names instead of placeholders", (_, now) => {
  for (const fixes of listShownFixes(now)) {
    const attach = fixes.find(({ argv }) => argv[1] === "attach");
    expect(attach?.argv.slice(-2)).toEqual(["az1/lr1", "ts1"]);
    expect(fixes.filter(({ placeholders }) => placeholders)).toEqual([]);
  }
});

test("status and doctor name a deleted transit switch in the fix of each zone, and offer to remove the port", () => {
  const fixture = withoutSwitchPort()
    .drop("az2.nb", "Logical_Switch_Port", "ts1-az2")
    .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1"] })
    .drop("ic.nb", "Transit_Switch");
  const now = toState(fixture);
  const report = runChecks(now, DOCTOR_CHECKS, { baseline: toState(createDeploymentWithVms()) });
  const portSteps = deriveStatus(now, report).zones.flatMap(({ steps }) => steps);
  for (const shown of [groupByCause(now, report.findings), portSteps])
    expect(
      shown.filter(({ code }) => code === "IC0414").map(({ fix = [] }) => fix.map(({ argv }) => argv.at(-1))),
    ).toEqual([
      ["ts1", "ts1", "lr1-ts1"],
      ["ts1", "ts1", "lr2-ts1"],
    ]);
});

test.each([
  ["ip4.dst == 10.0.2.0/24", 0],
  ["ip4.dst == 192.0.2.0/24", 1],
])("a new drop policy that hides another one for %s has %i undos", (match, count) => {
  const now = createDeploymentWithVms()
    .add("az2.nb", "Logical_Router_Policy", {
      _uuid: "first",
      priority: 100,
      match: "ip4.src == 10.0.1.0/24",
      action: "drop",
    })
    .add("az2.nb", "Logical_Router_Policy", { _uuid: "second", priority: 90, match, action: "drop" })
    .set("az2.nb", "Logical_Router", "lr2", { policies: ["first", "second"] });
  expect(listUndos(now)).toHaveLength(count);
});

test("a loss through a long route filter shows only the entries that have changed", () => {
  const withFilter = (last: string) =>
    createDeploymentWithVms().set("az1.nb", "Logical_Router", "lr1", {
      options: { "ic-route-filter-learn": `10.7.0.0/24,10.8.0.0/24,10.9.0.0/24,${last}` },
    });
  const { findings } = findLosses(setRoutes(withFilter("10.0.3.0/24"), "drop"), withFilter("10.0.2.0/24"));
  expect(findings[0]?.text).toContain(
    'options:ic-route-filter-learn lost "10.0.2.0/24" and gained "10.0.3.0/24"',
  );
  expect(findings[0]?.text).not.toContain(" -> ");
});
