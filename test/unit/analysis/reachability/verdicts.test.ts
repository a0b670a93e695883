/** Tests the verdict of each path. Real packets judge the analysis in test/oracle. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { countPaths, isBroken } from "#analysis/paths/paths";
import { analyzeReachability } from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { traceFamily } from "#analysis/trace/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { PlatformFixture } from "../doctor/platform-fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addAcl, addPolicy, addRoutedNetworks, formatPaths, LEARNED_ROUTE, setRoutes } from "./fixtures.ts";

const FORWARD = "10.0.1.0/24 > 10.0.2.0/24";
const BACK = "10.0.2.0/24 > 10.0.1.0/24";

function summarize({ dumps }: { dumps: DeploymentDumps }): Record<string, string> {
  const { groups } = analyzeReachability(new DeploymentState(dumps));
  return Object.fromEntries(
    groups.map((group) => [
      formatPaths(group),
      [group.verdict, ...group.causes.map(({ cause }) => cause)].join(" "),
    ]),
  );
}

function withOptions(options: Record<string, string>) {
  return (fixture: DeploymentFixture) =>
    setRoutes(fixture, "drop").set("az1.nb", "NB_Global", "az1", { options });
}

function addSourceRoute(vendor: string, prefix: string) {
  return (fixture: DeploymentFixture) =>
    setRoutes(
      fixture,
      "drop",
      { ip_prefix: prefix, nexthop: "169.254.100.2" },
      { ip_prefix: "10.0.1.0/24", policy: "src-ip", nexthop: "169.254.100.9" },
    ).set("az1.nb", "Logical_Router", "lr1", { external_ids: { vendor } });
}

function addUnlistedOption(fixture: DeploymentFixture, northd = "99.03.0") {
  return fixture
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: northd } })
    .set("az1.nb", "Logical_Router", "lr1", { options: { unlisted: "true" } });
}

const CASES: readonly [string, (fixture: DeploymentFixture) => DeploymentFixture, string, string?][] = [
  ["no change", (f) => f, "reachable"],
  [
    "a disabled VM port",
    (f) => f.set("az2.nb", "Logical_Switch_Port", "vm2", { enabled: false }),
    "reachable",
  ],
  ["a route that is missing without a reason", (f) => setRoutes(f, "drop"), "broken no-route"],
  ["a deny list", withOptions({ "ic-route-denylist": "10.0.2.0/24" }), "blocked no-route"],
  ["learning turned off", withOptions({ "ic-route-learn": "false" }), "not-connected no-route"],
  [
    "a manual route whose next hop is on no network",
    (f) =>
      setRoutes(f, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "192.0.2.1" }).set(
        "az1.nb",
        "NB_Global",
        "az1",
        {
          options: { "ic-route-learn": "false" },
        },
      ),
    "broken no-route",
  ],
  [
    "a BFD session that is down",
    (f) =>
      f
        .add("az1.nb", "BFD", {
          _uuid: "bfd",
          logical_port: "lr1-ts1",
          dst_ip: "169.254.100.2",
          status: "down",
        })
        .set("az1.nb", "Logical_Router_Static_Route", LEARNED_ROUTE, { bfd: "bfd" }),
    "broken no-route",
  ],
  [
    "a wrong route to a quarter of the network",
    (f) => setRoutes(f, "keep", { ip_prefix: "10.0.2.192/26", nexthop: "169.254.100.9" }),
    "partly-broken no-neighbor",
  ],
  [
    "a discard route",
    (f) => setRoutes(f, "keep", { ip_prefix: "10.0.2.64/26", nexthop: "discard" }),
    "blocked discard-route",
  ],
  [
    "a drop policy for one host",
    (f) => addPolicy(f, { match: "ip4.dst == 10.0.2.77", action: "drop" }),
    "blocked policy",
  ],
  ["an ACL for one TCP port", (f) => addAcl(f, "tcp.dst == 22"), "blocked acl", "reachable"],
  [
    "a disabled transit port",
    (f) => f.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false }),
    "broken router-port-disabled",
  ],
  [
    "a disabled transit port and a deny list",
    (f) =>
      withOptions({ "ic-route-denylist": "10.0.2.0/24" })(f).set("az2.nb", "Logical_Router_Port", "lr2-ts1", {
        enabled: false,
      }),
    "blocked no-route",
  ],
  ["a policy that jumps to a chain", (f) => addPolicy(f, { match: "ip4", action: "jump" }), "unknown policy"],
  ["a src-ip route and a shorter route", addSourceRoute("other", "10.0.0.0/16"), "broken no-neighbor"],
  ["a src-ip route and a shorter route in kube-ovn", addSourceRoute("kube-ovn", "10.0.0.0/16"), "reachable"],
  [
    "a src-ip route and a default route in kube-ovn",
    addSourceRoute("kube-ovn", "0.0.0.0/0"),
    "broken no-neighbor",
  ],
  ["an option that OVN ignores", (f) => addUnlistedOption(f, "26.03.1"), "reachable"],
  ["an option that a newer OVN may read", addUnlistedOption, "unknown unsupported"],
  [
    "such an option and a disabled transit port",
    (f) => addUnlistedOption(f).set("az2.nb", "Logical_Router_Port", "lr2-ts1", { enabled: false }),
    "broken router-port-disabled",
  ],
  [
    "a drop policy for ICMP and a wrong route",
    (f) =>
      addPolicy(setRoutes(f, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.9" }), {
        match: "icmp4",
        action: "drop",
      }),
    "broken no-neighbor policy",
  ],
];

test.each(CASES)("gives the verdict for %s", (_, change, forward, back = forward) => {
  expect(summarize(change(createDeploymentWithVms()))).toEqual({ [FORWARD]: forward, [BACK]: back });
});

test.each(CASES)("gives a trace command that reproduces each cause for %s", (_, change) => {
  const deployment = new DeploymentState(change(createDeploymentWithVms()).dumps);
  for (const { trace, text } of analyzeReachability(deployment).groups.flatMap(({ causes }) => causes)) {
    const [source = "", target = "", option = ""] = trace ?? [];
    const service = option === "" ? null : ({ protocol: "tcp", port: Number(option.slice(6)) } as const);
    const traced = traceFamily(deployment, { source, target, service });
    const obstacles = [...traced.forward.paths, ...traced.return.paths].flatMap((path) => path.obstacles);
    expect(obstacles.map((obstacle) => obstacle.text)).toContain(text.split("; the route of ")[0]);
  }
});

test("a router port without a switch is not connected", () => {
  const verdict = "not-connected no-switch-port";
  expect(summarize(new DeploymentFixture())).toEqual({ [FORWARD]: verdict, [BACK]: verdict });
});

test("a request that leaves OVN remains unknown if the direct return path is broken", () => {
  const route = { ip_prefix: "10.0.2.0/24", nexthop: "10.0.1.10" };
  const fixture = setRoutes(createDeploymentWithVms(), "drop", route)
    .set("az1.nb", "NB_Global", "az1", { options: { "ic-route-adv": "true" } })
    .set("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24", { nexthop: "169.254.100.77" });
  expect(summarize(fixture)[FORWARD]).toContain("leaves-ovn");
});

test("networks that both zones use are not connected", () => {
  const fixture = createDeploymentWithVms();
  for (const n of [1, 2] as const)
    fixture.set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ls1`, {
      networks: [`10.0.${n}.1/24`, "100.64.0.1/24", "100.64.1.1/24"],
    });
  expectPathsOfEveryPair(new DeploymentState(fixture.dumps));
  const verdicts = Object.entries(summarize(fixture)).filter(([paths]) => paths.includes("100.64"));
  expect(new Set(verdicts.map(([, verdict]) => verdict))).toEqual(new Set(["not-connected shared-network"]));
});

test.each(["kube-ovn", "incus", "neutron"] as const)("a healthy %s layout has no broken path", (platform) => {
  const { groups } = analyzeReachability(new DeploymentState(new PlatformFixture(platform).dumps));
  expect(groups.filter(({ verdict }) => isBroken(verdict))).toEqual([]);
  expect(groups.map(({ verdict }) => verdict)).toContain("reachable");
});

test("200 routed networks form one group of paths", () => {
  const prefixes = Array.from({ length: 200 }, (_, i) => `172.16.${i}.0/24`);
  const { groups } = analyzeReachability(
    new DeploymentState(addRoutedNetworks(createDeploymentWithVms(), prefixes).dumps),
  );
  expect(groups.map((group) => `${countPaths(group)} ${group.verdict}`).sort()).toEqual([
    "1 reachable",
    "1 reachable",
    "200 reachable",
  ]);
});

test("an advertised default route excludes the transit link and the source zone's own routes", () => {
  const fixture = addRoutedNetworks(createDeploymentWithVms(), ["0.0.0.0/0"])
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "192.168.0.0/16",
      nexthop: "10.0.1.10",
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [LEARNED_ROUTE, "0.0.0.0/0", "own"] });
  expect(summarize(fixture)).toEqual({
    [FORWARD]: "reachable",
    [BACK]: "reachable",
    "10.0.1.0/24 > 0.0.0.0/0": "reachable",
  });
});

test("a path to a zone that was not read is unknown, unless the sending zone breaks it", () => {
  const withoutAz2 = ({ dumps }: DeploymentFixture) => ({
    dumps: {
      ...dumps,
      zones: dumps.zones.map((zone) =>
        zone.name === "az2" ? { ...zone, nb: buildUnreachable("nb") } : zone,
      ),
    },
  });
  const healthy = withoutAz2(createDeploymentWithVms());
  expect(summarize(healthy)).toEqual({
    [FORWARD]: "unknown zone-unavailable",
    [BACK]: "unknown zone-unavailable",
  });
  const deployment = new DeploymentState(healthy.dumps);
  const [source = "", target = ""] = analyzeReachability(deployment).groups[0]?.causes[0]?.trace ?? [];
  // Without the zone, the address would select the port of another tenant in az1.
  expect(target).toBe("az2/10.0.2.1");
  expect(traceFamily(deployment, { source, target, service: null })).toMatchObject({
    verdict: "unknown",
    to: null,
  });
  expect(analyzeReachability(new DeploymentState(healthy.dumps)).unreadZones).toEqual(["az2"]);
  expect(summarize(withoutAz2(setRoutes(createDeploymentWithVms(), "drop")))).toEqual({
    [FORWARD]: "broken no-route",
    [BACK]: "unknown zone-unavailable",
  });
});

function viewFrom(zone: string, { dumps }: DeploymentFixture) {
  return { dumps: { ...dumps, zones: dumps.zones.filter(({ name }) => name === zone) } };
}

const NEXTHOP_CASES = CASES.filter(([, , verdict]) => verdict.includes("no-neighbor"));

test.for(NEXTHOP_CASES)(
  "with %s, the path is unknown in one zone alone, because the peer can have the next hop",
  ([, change]) => {
    const fixture = change(createDeploymentWithVms());
    expect(summarize(viewFrom("az1", fixture))[FORWARD]).toMatch(/^unknown.* no-neighbor/);
  },
);

// A zone cannot see that a filter in its peer makes its own fault harmless.
test.for(
  CASES.filter(
    (testCase) =>
      testCase[0] !== "a disabled transit port and a deny list" && !NEXTHOP_CASES.includes(testCase),
  ),
)("with %s, one zone alone finds a fault only if both zones together do", ([, change]) => {
  const fixture = change(createDeploymentWithVms());
  const [whole, az1, az2] = [fixture, viewFrom("az1", fixture), viewFrom("az2", fixture)].map((view) =>
    Object.values(summarize(view)).join(),
  );
  expect(`${az1} ${az2}`.includes("broken")).toBe(whole?.includes("broken"));
  expect(`${az1} ${az2}`).not.toContain("reachable");
});

test("a zone with a peer is healthy, and its traces end at the peer in both directions", () => {
  const own = viewFrom("az1", createDeploymentWithVms());
  expect(summarize(own)).toEqual({ [FORWARD]: "peer", [BACK]: "peer" });
  const deployment = new DeploymentState(own.dumps);
  expect(summarizeStatus(computeStatus(deployment))).toEqual({
    state: "healthy",
    text: "az1 is healthy; az2 is a peer",
  });
  expect(traceFamily(deployment, { source: "vm1", target: "10.0.2.10" }).verdict).toBe("peer");
  expect(traceFamily(deployment, { source: "az2/10.0.2.10", target: "vm1" }).verdict).toBe("peer");
});

test("a network that is not advertised to a peer is broken, unless a filter or static routes explain it", () => {
  const withdraw = (options: Record<string, string>) =>
    createDeploymentWithVms().drop("ic.sb", "Route", "az1").set("az1.nb", "NB_Global", "az1", { options });
  const judge = (fixture: DeploymentFixture) => summarize(viewFrom("az1", fixture))[BACK];
  expect(judge(withdraw({}))).toBe("broken no-route");
  expect(judge(withdraw({ "ic-route-denylist": "10.0.1.0/24" }))).toBe("blocked not-advertised");
  const route = { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" };
  expect(judge(setRoutes(withdraw({ "ic-route-adv": "false" }), "drop", route))).toBe("peer");
});

test("a peer's route to the range of a local VIP is not a network of the peer", () => {
  const fixture = setRoutes(addRoutedNetworks(createDeploymentWithVms(), ["10.8.0.0/24"]), "keep")
    .drop("az1.nb", "Logical_Router_Static_Route", "10.8.0.0/24")
    .add("az1.nb", "Load_Balancer", { _uuid: "lb", name: "lb", vips: { "10.8.0.5": "10.0.1.10" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["lb"] });
  expect(summarize(viewFrom("az1", fixture))).toEqual({ [FORWARD]: "peer", [BACK]: "peer" });
});

test.each([
  ["no other route", "broken", []],
  ["a route to a possible SNAT range", "unknown", [{ ip_prefix: "10.8.0.0/24", nexthop: "169.254.100.2" }]],
])("with a missing route and %s to a peer, the path from the peer is %s", (_, verdict, routes) => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop", ...routes);
  expect(summarize(viewFrom("az1", fixture))).toMatchObject({
    [FORWARD]: "broken no-route",
    [BACK]: `${verdict} no-route`,
  });
});

test("a policy that returns a peer's packets to the peer may be a loop", () => {
  const fixture = createDeploymentWithVms();
  addPolicy(fixture, { match: "ip4.src == 10.0.2.0/24", action: "reroute", nexthops: ["169.254.100.2"] });
  expect(summarize(viewFrom("az1", fixture))).toEqual({ [FORWARD]: "unknown loop", [BACK]: "unknown loop" });
});

test("a VIP that returns a peer's request to that peer is not certainly broken", () => {
  // With this option, the router does not translate the reply.
  const options = { lb_force_snat_ip: "169.254.100.1" };
  const fixture = createDeploymentWithVms()
    .set("az1.nb", "NB_Global", "az1", {
      options: {
        "ic-route-adv": "true",
        "ic-route-learn": "true",
        northd_internal_version: "23.03.1-20.27.0-70.6",
      },
    })
    .add("az1.nb", "Load_Balancer", { _uuid: "lb", name: "lb", vips: { "10.8.0.5": "10.0.2.77" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["lb"], options })
    .add(
      "ic.sb",
      "Route",
      ...["10.8.0.5", "10.0.2.0/24"].map((ip_prefix) => ({
        _uuid: `az1 ${ip_prefix}`,
        ip_prefix,
        nexthop: "169.254.100.1",
        transit_switch: "ts1",
        availability_zone: "az1",
        origin: "static",
      })),
    );
  expect(summarize(viewFrom("az1", fixture))["10.0.2.0/24 > 10.8.0.5/32"]).toBe("unknown reply-mismatch");
});

test.for([
  ["az1", "broken reply-mismatch"],
  ["az2", "unknown leaves-ovn"],
] as const)("a reply that az2 does not translate, and that leaves OVN in %s, is %s", ([zone, expected]) => {
  const n = zone === "az1" ? 1 : 2;
  const fixture = createDeploymentWithVms()
    .set("az2.nb", "NB_Global", "az2", {
      options: {
        "ic-route-adv": "true",
        "ic-route-learn": "true",
        northd_internal_version: "23.03.1-20.27.0-70.6",
      },
    })
    .add("az2.nb", "Load_Balancer", { _uuid: "lb", name: "lb", vips: { "10.8.0.5": "10.0.2.10" } })
    // With this option, the router does not translate the reply.
    .set("az2.nb", "Logical_Router", "lr2", {
      load_balancer: ["lb"],
      options: { lb_force_snat_ip: "169.254.100.2" },
    })
    .add(`${zone}.nb`, "Logical_Switch_Port", {
      name: "firewall",
      addresses: [`aa:aa:aa:aa:0${n}:99 10.0.${n}.99`],
    })
    .set(`${zone}.nb`, "Logical_Switch", `ls${n}`, { ports: [`ls${n}-lr${n}`, `vm${n}`, "firewall"] })
    .add(`${zone}.sb`, "Port_Binding", {
      logical_port: "firewall",
      datapath: `ls${n}`,
      tunnel_key: 2,
      chassis: `gw${n}`,
    });
  const toVip = { ip_prefix: "10.8.0.5", nexthop: "169.254.100.2" };
  const toFirewall = { ip_prefix: "10.0.2.10", policy: "src-ip", nexthop: `10.0.${n}.99` };
  if (zone === "az1") setRoutes(fixture, "keep", toVip, toFirewall);
  else
    setRoutes(fixture, "keep", toVip)
      .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "to firewall", ...toFirewall })
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "to firewall"] });
  expect(summarize(fixture)["10.0.1.0/24 > 10.8.0.5/32"]).toBe(expected);
});

test("a router's SNAT address is not a host behind its default route to a peer", () => {
  const fixture = setRoutes(addSnat(createDeploymentWithVms(), "198.51.100.1"), "keep", {
    ip_prefix: "0.0.0.0/0",
    nexthop: "169.254.100.2",
  });
  const verdicts = summarize(viewFrom("az1", fixture));
  expect(Object.keys(verdicts).join()).toContain("0.0.0.0/0");
  expect(Object.values(verdicts).join()).not.toContain("not-translated");
});

test.for([
  ["static", "unknown no-route"],
  ["connected", "broken no-route"],
])("a peer's %s route into a connected network, if it is not learned, is %s", ([origin, expected]) => {
  const fixture = createDeploymentWithVms().add("ic.sb", "Route", {
    _uuid: "nested",
    ip_prefix: "10.0.1.128/25",
    nexthop: "169.254.100.2",
    transit_switch: "ts1",
    availability_zone: "az2",
    origin,
  });
  expect(summarize(viewFrom("az1", fixture))["10.0.1.0/24 > 10.0.1.128/25"]).toBe(expected);
});

test("a reroute policy leads to a peer that advertises nothing", () => {
  const fixture = setRoutes(createDeploymentWithVms(), "drop", {
    ip_prefix: "0.0.0.0/0",
    nexthop: "10.0.1.10",
  }).drop("ic.sb", "Route", LEARNED_ROUTE);
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops: ["169.254.100.2"] });
  expect(summarize(viewFrom("az1", fixture))).toEqual({ [FORWARD]: "peer", [BACK]: "peer" });
});

test("doctor reports a next hop that no router of a peer has", () => {
  const fixture = setRoutes(createDeploymentWithVms(), "keep", {
    ip_prefix: "10.8.0.0/24",
    nexthop: "169.254.100.77",
  });
  const { findings } = runChecks(new DeploymentState(viewFrom("az1", fixture).dumps), DOCTOR_CHECKS);
  expect(findings.map(({ code }) => code)).toContain("IC0620");
});

test("a peer's port without a gateway is reported as the peer's fault", () => {
  const fixture = createDeploymentWithVms()
    .set("ic.sb", "Port_Binding", "ts1-az2", { gateway: "" })
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
  const status = computeStatus(new DeploymentState(viewFrom("az1", fixture).dumps));
  expect(summarizeStatus(status).text).toBe("az2 (peer) has failed; 2 paths are broken");
});

test("the cause of a path that a filter blocks names the filter", () => {
  const { dumps } = withOptions({ "ic-route-denylist": "10.0.2.0/24" })(createDeploymentWithVms());
  const [group] = analyzeReachability(new DeploymentState(dumps)).groups;
  expect(group?.causes).toMatchObject([
    {
      text: expect.stringContaining(
        "; the route of az2 is rejected: deny-list (NB_Global options:ic-route-denylist=10.0.2.0/24)",
      ),
      row: { table: "NB_Global", option: "ic-route-denylist" },
    },
  ]);
});

test("the probe for a rule on the lower half of a network does not use the network's own address", () => {
  const { dumps } = addPolicy(createDeploymentWithVms(), { match: "ip4.dst == 10.0.2.0/25", action: "drop" });
  const [group] = analyzeReachability(new DeploymentState(dumps)).groups;
  expect(group?.causes[0]?.trace?.[1]).toBe("az2/10.0.2.2%lr2");
});

const addSnat = (fixture: DeploymentFixture, address = "169.254.100.1") =>
  fixture
    .add("az1.nb", "NAT", { _uuid: "snat", type: "snat", logical_ip: "10.0.1.0/24", external_ip: address })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });
const addWrongRoute = (fixture: DeploymentFixture, options = {}) =>
  setRoutes(fixture, "drop", { ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.9", options });
const addStatefulAcl = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "ACL", { _uuid: "acl", direction: "from-lport", match: "ip", action: "allow-related" })
    .set("az1.nb", "Logical_Switch", "ls1", { acls: ["acl"] });
const addLocalnet = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Logical_Switch_Port", { name: "uplink", type: "localnet" })
    .set("az1.nb", "Logical_Switch", "ls1", { ports: ["ls1-lr1", "vm1", "uplink"] });

test.each([
  ["use_common_zone", "true", "NB_Global", "az1", addSnat],
  ["acl_ct_translation", "true", "NB_Global", "az1", addStatefulAcl],
  ["ct-commit-all", "true", "Logical_Router", "lr1", addSnat],
  ["reside-on-redirect-chassis", "true", "Logical_Router_Port", "lr1-ls1", addLocalnet],
  ["arp_proxy", "169.254.100.9", "Logical_Switch_Port", "ts1-az1", addWrongRoute],
] as const)("%s makes a path unknown only if it applies", (key, value, table, name, makeRelevant) => {
  const link = table === "Logical_Switch_Port" && { "router-port": "lr1-ts1" };
  const fixture = createDeploymentWithVms().set("az1.nb", table, name, {
    options: { ...link, [key]: value },
  });
  expect(summarize(fixture)).toEqual({ [FORWARD]: "reachable", [BACK]: "reachable" });
  expect(Object.values(summarize(makeRelevant(fixture)))).toContain("unknown unsupported");
});

test("a setting that affects only replies does not hide the loss of the request", () => {
  const fixture = addWrongRoute(createDeploymentWithVms(), { ecmp_symmetric_reply: "true" });
  expect(summarize(fixture)[FORWARD]).toBe("broken no-neighbor");
});

test.each([
  ["on no network", "198.51.100.1"],
  ["on a network that is not routed", "10.9.0.9"],
])("SNAT to an address %s breaks the path, and doctor lists the rule once", (_, address) => {
  const fixture = addSnat(createDeploymentWithVms(), address)
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "10.9.0.1/24"] })
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "false" } });
  expect(summarize(fixture)[FORWARD]).toBe("broken no-route");
  const { findings } = runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS);
  expect(findings.filter(({ text }) => /route/.test(text) && text.includes(address))).toMatchObject([
    { code: "IC0627", zone: "az1", paths: { count: 1 } },
  ]);
});

test("a stateless drop of an allowed request's reply is a warning, and only the path suggests connection tracking", () => {
  const { dumps } = createDeploymentWithVms()
    .set("az2.nb", "NB_Global", "az2", { options: { northd_internal_version: "26.03.1" } })
    .add(
      "az2.nb",
      "ACL",
      { _uuid: "in", direction: "to-lport", match: "tcp.dst == 443", action: "allow-related" },
      { _uuid: "out", direction: "from-lport", match: "ip4", action: "drop" },
    )
    .set("az2.nb", "Logical_Switch", "ts1", { acls: ["in", "out"] });
  expect(summarize({ dumps })).toEqual({ [FORWARD]: "blocked acl stateless-acl", [BACK]: "blocked acl" });
  const deployment = new DeploymentState(dumps);
  const causes = analyzeReachability(deployment).groups.flatMap((group) => group.causes);
  expect(causes.find(({ cause }) => cause === "stateless-acl")?.fix?.argv.join(" ")).toBe(
    "ovn-nbctl set Logical_Switch_Port ts1-az2 options:enable_router_port_acl=true",
  );
  const finding = runChecks(deployment, DOCTOR_CHECKS).findings.find(({ code }) => code === "IC0306");
  expect([finding?.severity, finding?.fix.map(({ argv }) => argv[1])]).toEqual([
    "warning",
    ["list", "trace"],
  ]);
});
