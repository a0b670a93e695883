// Compares the analysis with a full trace of every pair. OVSDB_TEST_RULE_SETS sets the number of random hubs of each kind.
import { describe, expect, test } from "vitest";
import {
  expectAssertionsOfEveryPair,
  expectPathsOfEveryPair,
  expectPredictionOfEveryPair,
} from "#test/harness/analysis/every-pair";
import { sampleCases } from "#test/harness/combinations";
import type { HubRouter } from "./hub-fixture.ts";
import type { Separation } from "./random-hubs.ts";
import { generateHubStates, SEPARATIONS } from "./random-hubs.ts";
import { buildHub, DEFAULT_ROUTE, describeTenantPaths } from "./tenant-hub.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);
// The cast is safe because the object has no other keys.
const KINDS = Object.keys(SEPARATIONS) as Separation[];

const SEPARATED = KINDS.filter((kind) => kind !== "mesh");

const RULES: Record<string, (n: number, i: number) => Partial<HubRouter>> = {
  "no other rules": () => ({}),
  "default routes to an uplink": () => DEFAULT_ROUTE,
  "default routes, policies, ACLs, SNAT and load balancers": (n, i) => ({
    ...DEFAULT_ROUTE,
    policies: [{ priority: 1, match: `udp && ip4.src == 10.${i}.${n}.0/25`, action: "drop" }],
    acls: [{ direction: "from-lport", priority: 1, match: "tcp.dst == 25", action: "drop" }],
    nat: [{ type: "snat", logical_ip: `10.${i}.${n}.0/24`, external_ip: `192.0.2.${i}` }],
    load_balancer: [{ name: `lb${i}`, vips: { [`10.${i}.8.${n}:80`]: `10.${i}.${n}.10:80` } }],
  }),
};

test.each(Object.keys(RULES).map((rules, i) => [SEPARATED[(2 * i) % 3] ?? "tags", rules] as const))(
  "the tenants that are separated by %s form one group, with %s",
  async (separation, rules) => {
    const deployment = await buildHub(separation, (n, i) => RULES[rules]?.(n, i) ?? {});
    const { groups } = expectPathsOfEveryPair(deployment);
    expect(describeTenantPaths(groups)).toContainEqual(expect.stringMatching(/^blocked .*r2-3,r2-4,r2-5$/));
  },
);

describe.each<Separation>(["mesh", ...sampleCases(SEPARATED)])("a hub with %s", (separation) => {
  const seeds = Array.from({ length: COUNT }, (_, i) => KINDS.length * i + KINDS.indexOf(separation));

  test.each(seeds)("and random rules %i has the results of tracing every pair", async (seed) => {
    const [before, after] = await generateHubStates(separation, seed);
    const { groups, pairs } = expectPathsOfEveryPair(before);
    expect(groups).not.toEqual([]);
    expectPathsOfEveryPair(after);
    expectPredictionOfEveryPair(before, after);
    expectAssertionsOfEveryPair(before, pairs);
  });
});
