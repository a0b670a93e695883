import { describe, expect, test } from "vitest";
import type { RoutingDomain, RoutingDomainMember } from "#deployment/domains/routing-domains";
import { findRoutingDomain, listRoutingDomains } from "#deployment/domains/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { uuidToLabel } from "#test/harness/memory/fixture-database";
import type { Zone } from "./tenant-deployment.ts";
import { buildTenants, getRouterUuid, TenantDeployment } from "./tenant-deployment.ts";

const router = (zone: string, name: string) => ({ kind: "router", zone, uuid: getRouterUuid(name) }) as const;
const transitSwitch = (name: string) => ({ kind: "transit-switch", name }) as const;

/** Formats a domain. A router of a zone that was not read is in parentheses. */
function format({ transitSwitches, transitRouters, routers, unreadZones, complete }: RoutingDomain): string {
  return [
    ...transitSwitches,
    ...transitRouters,
    ...routers.map(({ zone, uuid, name }) => `${zone}/${name ?? `(${uuidToLabel(uuid)})`}`),
    ...(complete ? [] : [`incomplete[${unreadZones.join()}]`]),
  ].join(" ");
}

function listMembers({ routers, transitSwitches, transitRouters }: RoutingDomain): RoutingDomainMember[] {
  return [
    ...routers.map(({ zone, uuid }) => ({ kind: "router", zone, uuid }) as const),
    ...transitSwitches.map(transitSwitch),
    ...transitRouters.map((name) => ({ kind: "transit-router", name }) as const),
  ];
}

function countReads({ ic, loadedZones }: DeploymentState): number {
  return [...loadedZones.values()].reduce((sum, { view }) => sum + view.reads.rows, ic.reads.rows);
}

interface Case {
  readonly title: string;
  /** Adds rows to a deployment with az1/a on ts-a and az1/b on ts-b. */
  readonly change: (deployment: TenantDeployment) => unknown;
  readonly unread?: readonly (Zone | "icNb" | "icSb")[];
  readonly domains: readonly string[];
}

const SEPARATE = ["ts-a az1/a", "ts-b az1/b"];
const JOINED = ["ts-a ts-b az1/a az1/b"];
const connectBothInAz2 = (deployment: TenantDeployment) =>
  deployment.connect("az2", "c", "ts-a").connect("az2", "c", "ts-b");

const CASES: readonly Case[] = [
  { title: "transit switches without a common router are separate", change: () => {}, domains: SEPARATE },
  {
    title: "a router on two transit switches joins them",
    change: connectBothInAz2,
    domains: ["ts-a ts-b az1/a az1/b az2/c"],
  },
  {
    title: "router peers are joined",
    change: (deployment) => deployment.peer("az1", "a", "b"),
    domains: JOINED,
  },
  {
    title: "routers are joined if only one port names its peer",
    change: (deployment) =>
      deployment
        .addRouterPort("az1", "a", { name: "pa", peer: "pb" })
        .addRouterPort("az1", "b", { name: "pb" }),
    domains: JOINED,
  },
  {
    title: "a switch between two routers joins them",
    change: (deployment) => deployment.connect("az1", "a", "join").connect("az1", "b", "join"),
    domains: JOINED,
  },
  {
    title: "a switch with a localnet port does not join its routers",
    change: (deployment) =>
      deployment.connect("az1", "a", "ext").connect("az1", "b", "ext").addUplink("az1", "ext"),
    domains: SEPARATE,
  },
  {
    title: "a transit switch with a localnet port keeps its routers",
    change: (deployment) => deployment.addUplink("az1", "ts-a"),
    domains: SEPARATE,
  },
  {
    title: "a disabled router port keeps its link",
    change: (deployment) =>
      deployment
        .addRouterPort("az1", "a", { name: "p", enabled: false })
        .addSwitchPort("az1", "ts-b", { name: "q", type: "router", options: { "router-port": "p" } }),
    domains: JOINED,
  },
  {
    title: "options:router-port on a VM port is not a link",
    change: (deployment) =>
      deployment.addSwitchPort("az1", "ts-b", { name: "vm", options: { "router-port": "a-ts-a" } }),
    domains: SEPARATE,
  },
  {
    title: "ports of type switch extend a transit switch to the routers of another switch",
    change: (deployment) =>
      deployment
        .connect("az2", "c", "lan")
        .addSwitchPort("az2", "lan", { name: "up", type: "switch", peer: "down" })
        .addSwitchPort("az2", "ts-a", { name: "down", type: "switch" }),
    domains: ["ts-a az1/a az2/c", "ts-b az1/b"],
  },
  {
    title: "a transit router joins its peers and switches in all zones",
    change: (deployment) =>
      deployment.peer("az1", "a", "tr-1").connect("az2", "tr-1", "lan").connect("az2", "c", "lan"),
    domains: ["ts-a tr-1 az1/a az2/c", "ts-b az1/b"],
  },
  {
    title: "a router with the same name and UUID in another zone has its own domain",
    change: (deployment) => deployment.connect("az2", "a", "lan"),
    domains: [...SEPARATE, "az2/a"],
  },
  {
    title: "an IC-SB port that contradicts the zone's NB is not a link",
    change: (deployment) => deployment.register("az1", "ts-b", "stale", "a"),
    domains: SEPARATE,
  },
  {
    title: "in an unread zone, IC-SB ports with one router-id join their switches",
    change: connectBothInAz2,
    unread: ["az2"],
    domains: ["ts-a ts-b az1/a az1/b az2/(c) incomplete[az2]"],
  },
  {
    title: "the same router-id in two unread zones does not join switches",
    change: (deployment) => deployment.connect("az2", "a", "ts-c"),
    unread: ["az1", "az2"],
    domains: ["ts-a az1/(a) incomplete[az1]", "ts-b az1/(b) incomplete[az1]", "ts-c az2/(a) incomplete[az2]"],
  },
  {
    title: "an unread zone's port without a router makes only its own domain incomplete",
    change: (deployment) => deployment.register("az2", "ts-a", "layer2"),
    unread: ["az2"],
    domains: ["ts-a az1/a incomplete[az2]", "ts-b az1/b"],
  },
  {
    title: "any unread zone makes the domain of a transit router incomplete",
    change: (deployment) => deployment.peer("az1", "a", "tr-1"),
    unread: ["az2"],
    domains: ["ts-a tr-1 az1/a incomplete[az2]", "ts-b az1/b"],
  },
  { title: "without IC-NB, the domains are complete", change: () => {}, unread: ["icNb"], domains: SEPARATE },
  {
    title: "without IC-SB, only a domain within one zone is complete",
    change: (deployment) => deployment.connect("az1", "c", "lan"),
    unread: ["icSb", "az2"],
    domains: ["ts-a az1/a incomplete[az2]", "ts-b az1/b incomplete[az2]", "az1/c"],
  },
];

test.each(CASES.map((testCase) => [testCase.title, testCase] as const))(
  "%s",
  (_, { change, unread = [], domains }) => {
    const rows = new TenantDeployment().connect("az1", "a", "ts-a").connect("az1", "b", "ts-b");
    change(rows);
    const listed = listRoutingDomains(rows.load(...unread));
    expect(listed.map(format)).toEqual(domains);
    // Each search gets a new deployment, so that it cannot use the result of another search.
    for (const domain of listed)
      for (const member of listMembers(domain))
        expect(findRoutingDomain(rows.load(...unread), member)).toEqual(domain);
  },
);

test.each<[RoutingDomainMember, NonNullable<Case["unread"]>, string | null]>([
  [transitSwitch("ts-x"), [], null],
  [transitSwitch("ts-x"), ["icNb", "icSb"], "ts-x incomplete[]"],
  [{ kind: "transit-router", name: "ts-a" }, [], null],
  [router("az1", "x"), [], null],
  [router("az1", "x"), ["az1"], "az1/(x) incomplete[az1]"],
  [router("az9", "a"), [], null],
  [router("az1", "tr-1"), [], "ts-a tr-1 az1/a"],
])("the domain of %j with unread databases %j is %s", (start, unread, expected) => {
  const rows = new TenantDeployment().connect("az1", "a", "ts-a").peer("az1", "a", "tr-1");
  const domain = findRoutingDomain(rows.load(...unread), start);
  expect(domain && format(domain)).toBe(expected);
});

describe.each([
  ["kube-ovn", "ts-a az1/a az1/a-gw az2/a az2/a-gw", /^(a-join a-ovn-default ?){2}$/],
  ["incus", "ts-a az1/a az2/a", /^(a-incus-net2-ls-int ?){2}$/],
  ["neutron", "ts-a az1/a az2/a", /^(a-neutron-\S+2 ?){2}$/],
] as const)("%s tenants with the same prefixes", (platform, expected, switches) => {
  const load = (others: number) =>
    buildTenants(platform, ["a", ...Array.from({ length: others }, (_, i) => `t${i}`)]).load();

  test("each tenant has its own domain, without the external network", () => {
    const domains = listRoutingDomains(load(2));
    expect(domains.map(({ transitSwitches }) => transitSwitches)).toEqual([["ts-a"], ["ts-t0"], ["ts-t1"]]);
    expect(domains.map(format)[0]).toBe(expected);
    expect(domains[0]?.switches.map(({ name }) => name).join(" ")).toMatch(switches);
  });

  test("a domain is the same when only its own rows are loaded", () => {
    const rows = buildTenants(platform, ["a", "b", "c"]);
    const domain = findRoutingDomain(rows.load(), transitSwitch("ts-a"));
    if (domain === null) throw new Error("ts-a has no domain");
    rows.keepOnly(domain);
    expect(listRoutingDomains(rows.load())).toEqual([domain]);
    for (const member of listMembers(domain)) expect(findRoutingDomain(rows.load(), member)).toEqual(domain);
  });

  test("a search reads as many rows with 20 other tenants as with 5", () => {
    const [few, many] = [load(5), load(20)].map((deployment) => {
      const before = countReads(deployment);
      findRoutingDomain(deployment, router("az1", "a"));
      return countReads(deployment) - before;
    });
    expect(few).toBeGreaterThan(0);
    expect(many).toBe(few);
  });

  test("a second lookup returns the same object and reads no rows", () => {
    const deployment = load(1);
    const domain = findRoutingDomain(deployment, transitSwitch("ts-a"));
    const before = countReads(deployment);
    expect(findRoutingDomain(deployment, router("az2", "a"))).toBe(domain);
    expect(countReads(deployment)).toBe(before);
    expect(findRoutingDomain(deployment, router("az2", "t0"))).not.toBe(domain);
  });
});
