/** Tests the result of each assertion. Real packets judge them in test/oracle/analysis/mutation. */
import { expect, test } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/assertions/assertions";
import { traceFamily } from "#analysis/trace/trace-traffic";
import { parseAssertions } from "#core/model/transit/assertions";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import { addAssertion } from "../doctor/cases/ports.ts";
import { addAcl, addPolicy, addRoutedNetworks, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms, secureVmPorts } from "../trace/fixtures.ts";

const keep: ChainedMutation = (fixture) => fixture;
const blockSsh: ChainedMutation = (fixture) => addAcl(fixture, "tcp.dst == 22");
const blockHalf: ChainedMutation = (fixture) =>
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.128/25", action: "drop" });
const dropRoute: ChainedMutation = (fixture) => setRoutes(fixture, "drop");
const addOtherTenant: ChainedMutation = (fixture) =>
  fixture.add("az2.nb", "Logical_Router", { name: "blue" });

function build(change: ChainedMutation, assertion: object, zones = 2): DeploymentState {
  const { dumps } = addAssertion(change(createDeploymentWithVms()), assertion);
  return new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, zones) });
}

/** Each result is the state of `reachable`, followed by that of `unreachable`. */
const CASES: readonly [string, ChainedMutation, object, both: string, fromAz1: string][] = [
  ["a working path", keep, {}, "satisfied violated", "undecided undecided"],
  ["all traffic, of which one port is blocked", blockSsh, {}, "violated violated", "undecided undecided"],
  ["a blocked port", blockSsh, { protocol: "tcp", port: 22 }, "violated satisfied", "undecided undecided"],
  ["the next port", blockSsh, { protocol: "tcp", port: 23 }, "satisfied violated", "undecided undecided"],
  ["another protocol", blockSsh, { protocol: "udp" }, "satisfied violated", "undecided undecided"],
  ["a blocked prefix", blockHalf, { to_prefix: "10.0.2.128/25" }, "violated satisfied", "violated satisfied"],
  ["the other half", blockHalf, { to_prefix: "10.0.2.0/25" }, "satisfied violated", "undecided undecided"],
  ["a missing route", dropRoute, {}, "violated satisfied", "violated satisfied"],
  [
    "requests without a reply",
    dropRoute,
    { from: "az2/lr2", to: "az1/lr1" },
    "violated violated",
    "violated undecided",
  ],
  ["a prefix that no zone has", keep, { to_prefix: "10.9.0.0/24" }, "violated unknown", "violated undecided"],
  [
    "a policy that is not simulated",
    (fixture) => addPolicy(fixture, { match: "ip4", action: "jump" }),
    {},
    "unknown unknown",
    "undecided undecided",
  ],
  [
    "a router that is not attached",
    addOtherTenant,
    { to: "az2/blue" },
    "violated obsolete",
    "undecided undecided",
  ],
  [
    "a router's UUID",
    keep,
    { to: `az2/${labelToUuid("nb", "Logical_Router", "lr2")}` },
    "invalid invalid",
    "undecided undecided",
  ],
  ["a missing router", keep, { to: "az2/blue" }, "invalid invalid", "undecided undecided"],
];

test.for(CASES)(
  "assertions about %s are decided from both zones, in a scope and from one zone",
  ([, change, assertion, both, fromAz1]) => {
    const decide = (zones: number, select = (state: DeploymentState) => state) =>
      ["reachable", "unreachable"]
        .map(
          (kind) =>
            evaluateAssertions(select(build(change, { ...assertion, expect: kind }, zones)))[0]?.state,
        )
        .join(" ");
    expect([decide(2), decide(2, (state) => selectDomains(state, { switches: ["ts1"] })), decide(1)]).toEqual(
      [both, both, fromAz1],
    );
  },
);

/** Leaves lr1 only a route to 172.16.0.0/24, where lr2 has its public addresses. */
const routePublic: ChainedMutation = (fixture) =>
  setRoutes(fixture, "drop", { ip_prefix: "172.16.0.0/24", nexthop: "169.254.100.2" });
const addFloatingIp =
  (external_ip: string): ChainedMutation =>
  (fixture) =>
    routePublic(fixture)
      .add("az2.nb", "NAT", { _uuid: "nat", type: "dnat_and_snat", external_ip, logical_ip: "10.0.2.10" })
      .set("az2.nb", "Logical_Router", "lr2", { nat: ["nat"] });
const addVip: ChainedMutation = (fixture) =>
  routePublic(fixture)
    .add("az2.nb", "Load_Balancer", { name: "lb", vips: { "172.16.0.1:2222": "10.0.2.10:22,10.0.2.11:22" } })
    .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["lb"] });
/** Adds a router behind lr2 whose network has the same prefix as that of lr2. */
const addTwin: ChainedMutation = (fixture) =>
  fixture
    .add(
      "az2.nb",
      "Logical_Router_Port",
      { name: "down", mac: "aa:aa:aa:aa:03:01", networks: ["100.64.0.1/30"], peer: "up" },
      { name: "up", mac: "aa:aa:aa:aa:03:02", networks: ["100.64.0.2/30"], peer: "down" },
      { name: "twin-ls3", mac: "aa:aa:aa:aa:03:03", networks: ["10.0.2.1/24"] },
    )
    .add("az2.nb", "Logical_Switch_Port", {
      name: "ls3-twin",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "twin-ls3" },
    })
    .add("az2.nb", "Logical_Switch", { name: "ls3", ports: ["ls3-twin"] })
    .add("az2.nb", "Logical_Router", { name: "twin", ports: ["up", "twin-ls3"] })
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1", "lr2-ls1", "down"] });
const addDeadEcmpRoute: ChainedMutation = (fixture) =>
  setRoutes(
    fixture,
    "drop",
    ...[2, 9].map((n) => ({ ip_prefix: "10.0.2.0/24", nexthop: `169.254.100.${n}` })),
  );
const routeOnlyIpv6: ChainedMutation = (fixture) => {
  for (const n of [1, 2] as const)
    fixture
      .set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ls1`, {
        networks: [`10.0.${n}.1/24`, `fd0${n}::1/64`],
      })
      .set(`az${n}.nb`, "Logical_Router_Port", `lr${n}-ts1`, {
        networks: [`169.254.100.${n}/24`, `fd00::${n}/64`],
      });
  fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az2", {
    addresses: ["aa:aa:aa:aa:aa:02 169.254.100.2/24 fd00::2/64"],
  });
  return setRoutes(fixture, "drop", { ip_prefix: "fd02::/64", nexthop: "fd00::2" });
};

test.for<[string, string, ChainedMutation, object]>([
  ["a host with a floating IP", "violated", addFloatingIp("172.16.0.1"), { to_prefix: "10.0.2.10" }],
  ["its neighbor", "satisfied", addFloatingIp("172.16.0.1"), { to_prefix: "10.0.2.11" }],
  ["a floating IP on the transit subnet", "violated", addFloatingIp("169.254.100.2"), {}],
  ["a floating IP without a route", "satisfied", addFloatingIp("172.17.0.1"), {}],
  ["the port of a backend", "violated", addVip, { protocol: "tcp", port: 22 }],
  ["another port of a backend", "satisfied", addVip, { protocol: "tcp", port: 23 }],
  [
    "a backend that gets no request",
    "satisfied",
    (fixture) => addVip(secureVmPorts(fixture)),
    { to_prefix: "10.0.2.11" },
  ],
  [
    "an address that another router has too",
    "satisfied",
    addTwin,
    { to: "az2/twin", to_prefix: "10.0.2.10" },
  ],
  [
    "the address of another router's backend",
    "satisfied",
    (fixture) => addVip(addTwin(secureVmPorts(fixture))),
    { to: "az2/twin" },
  ],
  ["one working ECMP route", "violated", addDeadEcmpRoute, {}],
  ["a path that only IPv6 has", "violated", routeOnlyIpv6, {}],
])("an unreachable assertion about %s is %s", ([, state, change, assertion]) => {
  const deployment = build(change, { ...assertion, expect: "unreachable" });
  const [result] = evaluateAssertions(deployment);
  expect(result).toMatchObject({ state });
  const [source, target = "", option] = result?.trace ?? [];
  if (source === undefined) return;
  const service = option ? ({ protocol: "tcp", port: Number(option.split("=")[1]) } as const) : null;
  const { paths } = traceFamily(deployment, { source, target, service }).forward;
  expect(paths.map(({ verdict }) => verdict)).toContain("reachable");
});

test("a VM of another router with the same address does not satisfy a reachable assertion", () => {
  const deployment = build(addTwin, { to: "az2/twin", to_prefix: "10.0.2.10" });
  expect(evaluateAssertions(deployment)).toMatchObject([{ state: "violated" }]);
});

test.for<[object, string]>([
  [{ to_prefix: "10.5.0.10" }, "satisfied"],
  [{ to_prefix: "10.4.0.0/14" }, "satisfied"],
  [{ to_prefix: "198.51.100.0/24" }, "satisfied"],
  [{ to_prefix: "0.0.0.0/0" }, "satisfied"],
  [{ to_prefix: "10.6.0.10" }, "unknown"],
  [{ from: "az2/lr2", to: "az1/lr1", from_prefix: "10.6.0.10" }, "unknown"],
])(
  "with a default route and a route to 10.5.0.0/24, the reachable assertion %j is %s",
  ([assertion, state]) => {
    const deployment = build(
      (fixture) => addRoutedNetworks(fixture, ["0.0.0.0/0", "10.5.0.0/24"]),
      assertion,
    );
    expect(evaluateAssertions(deployment)).toMatchObject([{ state }]);
  },
);

test.for<[string, string, ChainedMutation]>([
  ["is advertised", "violated", keep],
  ["is not advertised", "satisfied", (fixture) => fixture.drop("ic.sb", "Route", "az2")],
])("with a blocked uplink that %s, a reachable assertion is %s", ([, state, change]) => {
  const addUplink: ChainedMutation = (fixture) =>
    addRoutedNetworks(fixture, ["10.5.0.0/24"])
      .add("az2.nb", "Logical_Switch_Port", { name: "localnet", type: "localnet" })
      .set("az2.nb", "Logical_Switch", "ls2", { ports: ["ls2-lr2", "vm2", "localnet"] });
  const deployment = build((fixture) => change(blockHalf(addUplink(fixture))), {});
  expect(evaluateAssertions(deployment)).toMatchObject([{ state }]);
});

test("an assertion about a zone that cannot be read is unknown", () => {
  const { dumps } = addAssertion(createDeploymentWithVms(), {});
  const zones = dumps.zones.map((zone, i) => (i === 0 ? zone : { ...zone, nb: buildUnreachable("nb") }));
  expect(evaluateAssertions(new DeploymentState({ ...dumps, zones }))).toMatchObject([{ state: "unknown" }]);
});

test("a change is refused only for a new violation", async () => {
  const listCodes = async (before: ChainedMutation, after: ChainedMutation) => {
    const state = build(before, {});
    const { errors } = await planChange(state, { edits: listEditsBetween(state, build(after, {})) });
    return errors.map(({ code }) => code);
  };
  expect([
    await listCodes(keep, blockSsh),
    await listCodes(
      (fixture) => blockSsh(fixture).set("az1.nb", "NB_Global", "az1", { external_ids: { label: "a" } }),
      blockSsh,
    ),
    await listCodes(blockSsh, keep),
  ]).toEqual([["IC0651"], [], []]);
});

const VALID = { from: "az1/a", to: "az2/b", expect: "reachable" };

test.for([
  ["not valid JSON", "[", 0],
  ["not a list", "{}", 0],
  ["longer than", JSON.stringify(Array(2000).fill(VALID)), 0],
  ["different routers", JSON.stringify([VALID, { ...VALID, to: "az1/a" }]), 1],
  ["needs protocol", JSON.stringify([{ ...VALID, port: 80 }]), 0],
  ["one address family", JSON.stringify([{ ...VALID, from_prefix: "10.0.0.0/8", to_prefix: "fd00::/8" }]), 0],
] as const)('a stored value with the error "%s" keeps only its valid entries', ([error, text, count]) => {
  expect(parseAssertions(text)).toEqual({
    assertions: Array(count).fill(VALID),
    error: expect.stringContaining(error),
  });
});
