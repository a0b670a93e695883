/**
 * Compares `trace` with real packets on generated deployments.
 *
 * OVSDB_TEST_FLOWS sets the number of flows per release. OVSDB_TEST_DEPLOYMENT runs only the deployment with
 * that seed, as printed in a failure.
 */
import { beforeAll, describe, expect, it } from "vitest";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import {
  createHost,
  networkCommands,
  transitCommands,
  twoZoneDeployment,
} from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { selectReleases } from "#test/harness/select-releases";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import type { FlowComparison } from "./compare-packets.ts";
import {
  compareFlows,
  expectAgreement,
  formatComparison,
  formatDeployment,
  listCauses,
} from "./compare-packets.ts";
import { generateCase } from "./generate-deployment.ts";

const FLOWS_PER_DEPLOYMENT = 40;
const DEPLOYMENT_COUNT = Math.ceil(Number(process.env.OVSDB_TEST_FLOWS ?? 320) / FLOWS_PER_DEPLOYMENT);
const ONLY_SEED = process.env.OVSDB_TEST_DEPLOYMENT;
const SEEDS =
  ONLY_SEED === undefined
    ? Array.from({ length: DEPLOYMENT_COUNT }, (_, i) => SEED * 10_000 + i)
    : [Number(ONLY_SEED)];

const MAX_UNKNOWN_SHARE = 0.05;
/**
 * An ambiguous verdict can never be proved wrong, so the test also limits the proportion of ambiguous
 * verdicts.
 */
const MAX_AMBIGUOUS_SHARE = 0.1;
/** The minimum proportion of flows that must work. At least the same proportion of flows must fail. */
const MIN_OUTCOME_SHARE = 0.2;

const isWrong = ({ result }: FlowComparison) => result.startsWith("wrong");

describe.each(selectReleases("sid"))("trace and real packets on OVN %s", (release) => {
  let oracle: PacketOracle;
  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ["az1", "az2", "az3"]);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  it("agree on generated deployments", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
    const all: FlowComparison[] = [];
    for (const seed of SEEDS) {
      const { deployment, flows } = generateCase(seed, FLOWS_PER_DEPLOYMENT);
      const title = `OVN ${release}, OVSDB_TEST_DEPLOYMENT=${seed}`;
      const comparisons = await compareFlows(oracle, deployment, flows).catch((cause: unknown) => {
        throw new Error(`cannot compare flows on ${title}`, { cause });
      });
      all.push(...comparisons);
      const wrong = new Set(comparisons.filter(isWrong).map(formatComparison));
      if (wrong.size > 0) console.log([title, formatDeployment(deployment), ...wrong].join("\n"));
    }
    console.log(`OVN ${release}: ${formatCounts(all)}`);
    const share = (matches: (comparison: FlowComparison) => boolean) =>
      all.filter(matches).length / all.length;
    expect.soft(all.filter(isWrong).length, "wrong answers").toBe(0);
    if (ONLY_SEED !== undefined) return;
    expect
      .soft(
        share(({ result }) => result === "unknown"),
        "unknown",
      )
      .toBeLessThanOrEqual(MAX_UNKNOWN_SHARE);
    expect
      .soft(
        share(({ result }) => result === "ambiguous"),
        "ambiguous",
      )
      .toBeLessThanOrEqual(MAX_AMBIGUOUS_SHARE);
    expect
      .soft(
        share(({ packets }) => packets.works),
        "working flows",
      )
      .toBeGreaterThan(MIN_OUTCOME_SHARE);
    expect
      .soft(
        share(({ packets }) => !packets.works),
        "failing flows",
      )
      .toBeGreaterThan(MIN_OUTCOME_SHARE);
  });

  it("agree that a drop policy in the server's zone blocks a flow", async () => {
    const deployment = twoZoneDeployment(["az2 lr-policy-add lr2 10 'tcp.dst == 80' drop"]);
    await expectAgreement(
      oracle,
      deployment,
      { from: "vm1-1", to: "10.2.1.10", protocol: "tcp", port: 80 },
      "unreachable",
    );
  });

  it("agree that a router with two gateway ports receives nothing from another gateway of its zone", async () => {
    const neighbor = ["az3 lr-add lr3", ...networkCommands(3, 1), ...transitCommands(3, 1)];
    const commands = [
      ...neighbor.map((command) => command.replace("az3", "az1")),
      "az1 lrp-set-gateway-chassis lr3-ts1 az1-gw2",
      "az1 lrp-add lr1 lr1-uplink 02:00:00:01:09:01 10.1.9.1/24",
      "az1 lrp-set-gateway-chassis lr1-uplink az1-gw1",
    ];
    const host = { ...createHost(3, 1, 2), zone: "az1", chassis: "az1-gw2" };
    const flow = { from: host.name, to: "10.1.1.10", protocol: "icmp" } as const;
    await expectAgreement(oracle, twoZoneDeployment(commands, [host]), flow, "unreachable");
  });
});

/** Formats the number of flows for each result. Unknown and wrong verdicts are grouped by reason. */
function formatCounts(comparisons: readonly FlowComparison[]): string {
  const counts = new Map<string, number>();
  for (const comparison of comparisons) {
    const reason = describeReason(comparison);
    const keys =
      reason === null ? [comparison.result] : [comparison.result, `${comparison.result}: ${reason}`];
    for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  const working = comparisons.filter(({ packets }) => packets.works).length;
  const lines = [...counts.keys()].sort().map((key) => `${String(counts.get(key)).padStart(6)} ${key}`);
  return [`${comparisons.length} flows, of which ${working} work`, ...lines].join("\n");
}

function describeReason({ result, packets, trace }: FlowComparison): string | null {
  if (result === "unknown") return listCauses(trace, false).join(", ");
  if (result !== "wrong verdict") return null;
  return packets.works
    ? `works despite ${listCauses(trace, true).join(", ")}`
    : `fails at ${packets.failedAt}`;
}
