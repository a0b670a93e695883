// Compares the classes of traffic with a trace of every packet. Other tests compare `trace` with
// real packets. OVSDB_TEST_RULE_SETS sets the number of random deployments.
import { expect, test } from "vitest";
import type { PathEnd } from "#analysis/reachability/ends/networks";
import { decodeAddress } from "#analysis/reachability/packets/encoding";
import { getProbedPairs, traceInStates } from "#analysis/reachability/probed-paths";
import type { ProbeResult } from "#analysis/reachability/probes/probes";
import { runSteps } from "#core/util/steps";
import { withMemoization } from "#deployment/state/deployment-state";
import { createRandom, pickRandom } from "#test/harness/random";
import type { ZoneRules } from "./subnet-fixture.ts";
import { buildDeployment, countTraces, range } from "./subnet-fixture.ts";

type Row = Readonly<Record<string, unknown>>;

function generateRules(random: () => number, n: number): ZoneRules {
  const pick = <T>(...values: T[]) => pickRandom(random, values);
  const some = (create: (i: number) => Row) => range(pick(0, 0, 1, 3)).map(create);
  const host = (zone = pick(1, 2)) => `10.${zone}.${pick(0, 1, 2)}.${pick(2, 3, 5)}`;
  const prefix = (zone = pick(1, 2)) =>
    pick(host(zone), `10.${zone}.${pick(0, 1, 2)}.${pick("0/29", "4/30")}`, `10.${zone}.0.0/23`);
  const address = () =>
    `ip4.${pick("src", "dst")} ${pick("==", "==", "!=")} {${prefix()}, ${pick(prefix(), `10.${pick(1, 2)}.9.1`)}}`;
  const term = () =>
    pick(address(), address(), pick("tcp", "udp", "icmp4", "tcp.dst == 80", "tcp.src > 80", "pkt.mark == 1"));
  const match = () => pick(address(), `${term()} && ${term()}`, `(${term()} || ${term()}) && ${address()}`);
  const nexthop = () => pick(`169.254.100.${3 - n}`, "169.254.100.99");
  return {
    acls: some(() => ({
      direction: pick("from-lport", "to-lport"),
      priority: pick(1, 2, 3),
      match: match(),
      action: pick("drop", "drop", "allow-related", "allow-stateless"),
    })),
    policies: some((priority) => ({
      priority,
      match: match(),
      action: pick("drop", "allow", "reroute"),
      nexthops: [nexthop()],
    })),
    static_routes: some(() =>
      pick<Row>(
        { ip_prefix: prefix(3 - n), nexthop: pick(nexthop(), "discard") },
        { ip_prefix: prefix(n), policy: "src-ip", nexthop: nexthop() },
      ),
    ),
    nat: some((i) => ({
      external_ip: `10.${n}.9.${i + 1}`,
      ...pick({ type: "snat", logical_ip: prefix(n) }, { type: "dnat_and_snat", logical_ip: host(n) }),
    })),
    load_balancer: some((i) => ({
      name: `lb${i}`,
      vips: { [`${pick(`10.${n}.8.${i + 1}`, host(3 - n))}:80`]: `${host(n)}:${pick(80, 81)}` },
    })),
  };
}

const SERVICES = [
  null,
  ...[9, 80, 81].map((port) => ({ protocol: "tcp", port }) as const),
  { protocol: "udp", port: 9 } as const,
];

function listAddresses({ addresses }: PathEnd) {
  return addresses.flatMap(({ first, last }) =>
    range(Number(last - first) + 1).map((i) => decodeAddress(4, first + BigInt(i))),
  );
}

/** Omits the rows, because one rule stands for all rules that have the same effect. */
function summarize(results: readonly (ProbeResult | null)[]): string[] {
  const texts = results.map((result) => {
    const causes = new Set(result?.causes.map(({ verdict, cause, zone }) => `${verdict} ${cause} ${zone}`));
    return `${result?.works} ${[...causes].sort()}`;
  });
  return [...new Set(texts)].sort();
}

test.each(range(Number(process.env.OVSDB_TEST_RULE_SETS ?? 1)))(
  "random rules %i: each path has the same results as all of its packets",
  (i) => {
    const random = createRandom(i);
    const deployment = buildDeployment(3, 29, (zone) => generateRules(random, zone));
    const traceAll = (from: PathEnd, to: PathEnd) => {
      const accepted = to.states[0]?.services ?? [];
      const addresses = listAddresses(from).flatMap((source) =>
        listAddresses(to).map((destination) => ({ source, destination })),
      );
      return (accepted.length > 0 ? accepted : SERVICES).flatMap((service) =>
        addresses.flatMap(
          (addressPair) => traceInStates({ from, to, service, ...addressPair }, [[0, deployment]]).result,
        ),
      );
    };
    expect.hasAssertions();
    for (const { from, to, paths } of runSteps(getProbedPairs(deployment)))
      for (const source of from.ends)
        for (const destination of to.ends) {
          const own = paths.filter(
            (path) =>
              path.sources.includes(source.network) && path.destinations.includes(destination.network),
          );
          expect(
            own.map(({ results }) => summarize(results[0] ?? [])),
            `${source.network.prefix} to ${destination.network.prefix}`,
          ).toEqual([summarize(withMemoization(deployment, () => traceAll(source, destination)))]);
        }
  },
);

test("the number of traces is linear in the floating IPs on the transit ports", () => {
  const count = (size: number) =>
    countTraces(
      buildDeployment(1, 24, (n) => ({
        nat: range(size).map((i) => ({
          type: "dnat_and_snat",
          logical_ip: `10.${n}.0.${i + 2}`,
          external_ip: `10.${n}.9.${i + 2}`,
        })),
      })),
    );
  expect(count(4) + count(12)).toBe(2 * count(8));
});
