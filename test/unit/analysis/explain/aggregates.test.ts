// Tests how `route explain`, `route list` and `doctor` treat an aggregate in az2 that az1 learns.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute, findBlockingOption, listRoutes } from "#analysis/explain/index";
import { formatRouteVerdict, suggestRouteCommands } from "#commands/icctl/format/route-explanation";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addLocalRoute, aggregateInAz2, rejectInAz1 } from "../doctor/cases/aggregates.ts";
import { nbUuid } from "../doctor/cases/mutations.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const build = (prefix?: string) => aggregateInAz2(new DeploymentFixture(), prefix);
const explain = ({ dumps }: DeploymentFixture, text: string) =>
  explainRoute(new DeploymentState(dumps), { text, from: null, to: null });
const diagnose = ({ dumps }: DeploymentFixture, verbose = false) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS, { verbose }).findings.map(
    ({ severity, code, text }) => `${severity} ${code} ${text}`,
  );

const UNUSED =
  "is in an unused part of aggregate 10.0.2.0/23: its discard route on az2/lr2 drops the traffic.";

test.each([
  [
    "10.0.2.0/24",
    "learned",
    "is reachable through aggregate 10.0.2.0/23. The aggregate is learned by az1/lr1.",
  ],
  ["10.0.2.0/23", "learned", "is learned by az1/lr1. It is an aggregate of 1 route."],
  ["10.0.3.7", "not-found", UNUSED],
  ["10.0.3.0/24", "not-found", UNUSED],
])("explains %s as %s", (text, verdict, message) => {
  const found = explain(build(), text);
  expect([found.verdict, formatRouteVerdict(found)]).toEqual([verdict, `${text} ${message}`]);
});

test.each<[string, () => DeploymentFixture, string, string, string]>([
  [
    "an advertised route whose aggregate is missing",
    () =>
      new DeploymentFixture().set("az2.nb", "Logical_Router", "lr2", {
        options: { "ic-route-aggregate": "10.0.2.0/23" },
      }),
    "10.0.2.0/24",
    "is learned by az1/lr1. The route stays in az2",
    "10.0.2.0/23",
  ],
  [
    "a removed aggregate whose contributor is missing",
    () => build().set("az2.nb", "Logical_Router", "lr2", { options: { "ic-route-aggregate": undefined } }),
    "10.0.2.0/23",
    "It is an aggregate. The route stays in az2",
    "10.0.2.0/24",
  ],
  [
    "a learned route whose aggregate is not learned",
    () => build().set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { ip_prefix: "10.0.2.1/24" }),
    "10.0.2.0/24",
    "The route stays in az1/lr1",
    "10.0.2.0/23",
  ],
])("explains that %s waits for its replacement", (_, create, text, message, replacement) => {
  const found = explain(create(), text);
  expect(formatRouteVerdict(found)).toContain(
    `${message} while it waits for its replacement ${replacement}.`,
  );
  expect(suggestRouteCommands(found)).toEqual([`Next: ovn-icctl route explain ${replacement}`]);
});

test("does not report that OVN's controller waits for a replacement", () => {
  const fixture = build()
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { ip_prefix: "10.0.2.1/24" })
    .runOvnController("az1", "26.03.1");
  expect(explain(fixture, "10.0.2.0/24").held).toEqual([]);
});

test("lists the aggregate and the suppressed route, which blocks only a wait for the suppressed route", () => {
  const fixture = build();
  expect(listRoutes(new DeploymentState(fixture.dumps)).filter(({ from }) => from === "az2")).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ state: "aggregated", prefix: "10.0.2.1/24", suppressedBy: "10.0.2.0/23" }),
      expect.objectContaining({ state: "advertised", prefix: "10.0.2.0/23", isAggregate: true }),
      expect.objectContaining({ state: "learned", prefix: "10.0.2.0/23", isAggregate: true }),
    ]),
  );
  expect(findBlockingOption(explain(fixture, "10.0.2.0/24"))?.reason).toBe("aggregated");
  expect(findBlockingOption(explain(fixture, "10.0.2.0/23"))).toBeNull();
  expect(diagnose(fixture, true)).toEqual([]);
});

test("a rejected aggregate makes the suppressed route unreachable, and the fix accepts the aggregate", () => {
  const fixture = rejectInAz1(build(), { "ic-route-learn-min-plen": "24" });
  const found = explain(fixture, "10.0.2.0/24");
  expect(formatRouteVerdict(found)).toMatch(
    /^10.0.2.0\/24 is suppressed by aggregate 10.0.2.0\/23. The aggregate from az2\/lr2 is not learned by az1\/lr1: prefix-too-short/,
  );
  expect(suggestRouteCommands(found)).toEqual([
    expect.stringMatching(/az1: .*min-plen=23\n {2}This admits all IPv4 prefixes of length 23 or more, on /),
  ]);
  expect(diagnose(fixture)).toEqual([
    "warning IC0636 router lr1 cannot reach 10.0.2.0/24 in aggregate 10.0.2.0/23 of zone az2: it rejects the aggregate (prefix-too-short: ic-route-learn-min-plen=24)",
  ]);
});

test.each([
  [
    "10.0.1.9",
    "rejected",
    [expect.stringMatching(/^warning IC0636 .*static route 10.0.2.0\/23 takes precedence/)],
  ],
  ["169.254.100.2", "learned", []],
])(
  "a route via %s that is more specific than the aggregate gives the verdict %s",
  (nexthop, verdict, expected) => {
    const fixture = addLocalRoute(build("10.0.0.0/16"), 1, "10.0.2.0/23", nexthop);
    expect(explain(fixture, "10.0.2.0/24").verdict).toBe(verdict);
    expect(diagnose(fixture).filter((line) => line.includes("IC0636") || line.startsWith("error"))).toEqual(
      expected,
    );
  },
);

test("reports a port whose route table had the connected route but lacks the aggregate", () => {
  const fixture = build().set("az1.nb", "Logical_Router_Port", "lr1-ls1", {
    options: { route_table: "red" },
  });
  expect(diagnose(fixture)).toContainEqual(expect.stringMatching(/^warning IC0636 .* route table red$/));
});

test("an aggregate that replaces a connected route breaks the paths of a port whose route table has other routes", () => {
  const fixture = addLocalRoute(aggregateInAz2(createDeploymentWithVms()), 1, "192.0.2.0/24", "10.0.1.10")
    .set("az1.nb", "Logical_Router_Static_Route", "own", { route_table: "red" })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "red" } });
  expect(runChecks(new DeploymentState(fixture.dumps), DOCTOR_CHECKS).paths).toMatchObject({ broken: 2 });
});

test("follows a static route that is advertised instead of an aggregate with the same prefix", () => {
  const fixture = build()
    .set("az2.nb", "Logical_Router_Static_Route", "discard", { external_ids: { "ic-aggregate": undefined } })
    .set("ic.sb", "Route", "az2", {
      external_ids: { "ic-aggregate": undefined, "nb-id": nbUuid("Logical_Router_Static_Route", "discard") },
    });
  expect(explain(fixture, "10.0.2.0/24").verdict).toBe("learned");
  expect(diagnose(fixture)).toEqual([]);
  rejectInAz1(fixture, { "ic-route-learn-min-plen": "24" });
  expect(diagnose(fixture)).toEqual([expect.stringMatching(/^warning IC0636 /)]);
});

test("reports that the aggregate attracts the traffic for a filtered route", () => {
  const fixture = build().set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
    networks: ["10.0.2.1/24", "10.0.3.1/24"],
  });
  fixture.set("az2.nb", "Logical_Router", "lr2", { options: { "ic-route-deny-adv": "10.0.3.0/24" } });
  expect(formatRouteVerdict(explain(fixture, "10.0.3.0/24"))).toMatch(
    /deny-list .* Routers that learn aggregate 10.0.2.0\/23 still send the traffic to az2\/lr2\.$/,
  );
});

test("a default route behind the discard route is a warning", () => {
  const local = addLocalRoute(build(), 2, "0.0.0.0/0", "10.0.2.9");
  const hidden = (fixture: DeploymentFixture) => diagnose(fixture).filter((line) => line.includes("IC0634"));
  expect(hidden(local)).toEqual([expect.stringMatching(/^warning .* such as 10.0.3.0\/24, /)]);
  const remote = addLocalRoute(build("10.0.0.0/16"), 2, "0.0.0.0/0", "169.254.100.1")
    .drop("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["discard", "own"] });
  expect(hidden(remote)).toEqual([expect.stringMatching(/^warning .* 10.0.1.0\/24 of zone az1, /)]);
});

test("an unused address has no overrides from other parts of the aggregate", () => {
  const { routers } = explain(build("10.0.0.0/8"), "10.9.9.9");
  expect(routers).toMatchObject([{ router: "lr1", overrides: [] }]);
});

test("a router with the same aggregate rejects the route because of its option", () => {
  const fixture = build()
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "own",
      ip_prefix: "10.0.2.0/23",
      nexthop: "discard",
      external_ids: { "ic-aggregate": "true" },
    })
    .drop("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24")
    .set("az1.nb", "Logical_Router", "lr1", {
      options: { "ic-route-aggregate": "10.0.2.0/23" },
      static_routes: ["own"],
    });
  expect(formatRouteVerdict(explain(fixture, "10.0.2.0/24"))).toContain(
    "own-aggregate-wins (Logical_Router lr1 has the same aggregate in ic-route-aggregate)",
  );
});

const DEFAULT_ROUTE_WARNING = expect.stringMatching(/^warning .* to unused addresses .* default route$/);
const findHiddenRoutes = (fixture: DeploymentFixture) =>
  diagnose(fixture).filter((line) => line.includes("IC0634"));

test.each([
  ["10.0.3.128/25", [expect.stringMatching(/^warning .* to 10.0.3.128\/25, .* by its policy 700 /)]],
  ["10.0.0.0/8", [expect.stringMatching(/^warning .* to 10.0.3.0\/24, .* by its policy 700 /)]],
  ["10.0.2.128/25", [DEFAULT_ROUTE_WARNING]],
])("a reroute policy for %s is reported only if the discard route drops its traffic", (prefix, expected) => {
  const policy = { priority: 700, match: `ip4.dst == ${prefix}`, action: "reroute", nexthops: ["10.0.2.8"] };
  const fixture = addLocalRoute(build(), 2, "0.0.0.0/0", "10.0.2.9")
    .add("az2.nb", "Logical_Router_Policy", { _uuid: "policy", ...policy })
    .set("az2.nb", "Logical_Router", "lr2", { policies: ["policy"] });
  expect(findHiddenRoutes(fixture)).toEqual(expected);
});

test.each([
  ["10.0.3.7", [expect.stringMatching(/^warning .* NAT address 10.0.3.7 of .* az1\/lr1 .* default route$/)]],
  ["10.0.2.7", []],
])("the NAT address %s is reported only if it is in the unused part of an aggregate", (address, expected) => {
  const nat = { type: "dnat_and_snat", external_ip: address, logical_ip: "10.0.2.5" };
  const fixture = addLocalRoute(build(), 1, "0.0.0.0/0", "10.0.1.9")
    .add("az2.nb", "NAT", { _uuid: "nat", ...nat })
    .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
  expect(findHiddenRoutes(fixture)).toEqual(expected);
});

test.each([
  [1, [expect.stringMatching(/^warning .* VIP 10.0.3.7 of router az1\/lr1, which router az2\/lr2 /)]],
  [2, [DEFAULT_ROUTE_WARNING]],
] as const)(
  "a VIP of lr%i in an aggregate of lr2 is reported only if lr2 discards its traffic",
  (n, expected) => {
    const fixture = addLocalRoute(build(), 2, "0.0.0.0/0", "10.0.2.9")
      .add(`az${n}.nb`, "Load_Balancer", { name: "lb", vips: { "10.0.3.7:80": "10.0.1.5:80" } })
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { load_balancer: ["lb"] });
    expect(findHiddenRoutes(fixture)).toEqual(expected);
  },
);

const redistribute = (value: string) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Router", "lr1", {
    options: { "dynamic-routing": "true", "dynamic-routing-redistribute": value },
  });

test.each([
  ["connected", [expect.stringMatching(/^warning IC0636 router lr1 does not redistribute 10.0.2.0\/24 /)]],
  ["connected,static", []],
])("warns if a router that redistributes %s routes omits the aggregate", (value, expected) => {
  expect(diagnose(redistribute(value)(build()))).toEqual(expected);
});

test("a learned route that ties with a connected network is not reported as a src-ip route", () => {
  const policy = { priority: 100, match: "ip4.src == 192.0.2.1", action: "drop" };
  const fixture = new DeploymentFixture()
    .add("az1.nb", "Logical_Router_Policy", { _uuid: "policy", ...policy })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["policy"] })
    .set("az1.nb", "NB_Global", "az1", { options: { northd_internal_version: "26.03.1-20.27.0-70.6" } })
    .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "10.0.2.9/24"] })
    .add("az1.nb", "Logical_Switch", { name: "ls1", ports: ["ls1-lr1", "vm1"] })
    .add(
      "az1.nb",
      "Logical_Switch_Port",
      { name: "ls1-lr1", type: "router", addresses: ["router"], options: { "router-port": "lr1-ls1" } },
      { name: "vm1", addresses: ["02:00:00:00:00:05 10.0.1.5"] },
    );
  const codes = diagnose(fixture).map((line) => line.split(" ")[1]);
  expect(codes).toContain("IC0610");
  expect(codes).not.toContain("IC0616");
});

test("a VIP in the unused part of a learned aggregate is not reported", () => {
  const findVipFindings = (vip: string) =>
    diagnose(
      build()
        .add("az1.nb", "Load_Balancer", { name: "lb", vips: { [vip]: "10.0.1.5" } })
        .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["lb"] }),
    ).filter((line) => line.includes("IC0622"));
  expect(findVipFindings("10.0.3.7")).toEqual([]);
  expect(findVipFindings("10.0.2.7")).toHaveLength(1);
});

test("detects a takeover by OVN's controller from its advertisement of the discard route", () => {
  const fixture = build().set("ic.sb", "Route", "az2", {
    external_ids: { "nb-id": nbUuid("Logical_Router_Static_Route", "discard") },
  });
  const codes = diagnose(fixture).map((line) => line.split(" ")[1]);
  expect(codes).toEqual(expect.arrayContaining(["IC0511", "IC0704"]));
  expect(diagnose(fixture).filter((line) => line.includes(" IC07"))).toEqual([
    expect.stringContaining("stale discard route"),
  ]);
});
