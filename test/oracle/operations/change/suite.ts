/**
 * Tests the safety property of all write commands. A flow that worked before a command must still work
 * afterwards with the same source address, unless the plan's impact report listed the flow. In addition, a
 * refused command must not change any row, and `doctor --fix` must not break any flow. ovn-trace decides
 * whether a flow works.
 *
 * `OVSDB_TEST_SEED` selects the sequences. Each sequence is a separate test, so `-t "sequence 12 "` reruns a
 * single sequence.
 */
import { beforeAll, expect, test } from "vitest";
import type { PlatformName } from "#sandbox/layouts/index";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { SEED } from "#test/harness/random";
import { Deployment } from "./deployment.ts";
import { FlowTracer } from "./flows.ts";
import { Coverage, Sequence } from "./sequence.ts";

const RELEASES: readonly OvnRelease[] = ["23.03.1", "sid"];
const PLATFORMS: readonly PlatformName[] = ["kube-ovn", "incus", "neutron"];

/**
 * Defines the tests for one release. `total` is the combined number of sequences for all releases. The thresholds
 * of the last test assume at least 20 sequences per release.
 */
export function defineSequenceTests(release: OvnRelease, total = "40"): void {
  const numbers = [...Array(Number(total)).keys()].filter((n) => RELEASES[n % RELEASES.length] === release);
  const coverage = new Coverage();
  let deployment: Deployment;
  let tracer: FlowTracer;

  beforeAll(async () => {
    deployment = await Deployment.start(release);
    tracer = new FlowTracer(deployment);
    return () => deployment.stop();
  }, INSTALL_TIMEOUT_MS);

  for (const n of numbers) {
    const platform = PLATFORMS[n % PLATFORMS.length] ?? "incus";
    test(`sequence ${n} on ${platform} with OVN ${release} breaks only the flows that its plans name`, () =>
      new Sequence(deployment, tracer, coverage, SEED * 1_000_003 + n).run(platform));
  }

  test(`the sequences with OVN ${release} apply, force and refuse commands, and break flows`, () => {
    console.log(`OVN ${release}: ${JSON.stringify(coverage)}`);
    const sum = (counts: Readonly<Record<string, number>>) =>
      Object.values(counts).reduce((sum, value) => sum + value, 0);
    const { length } = numbers;
    expect(sum(coverage.applied)).toBeGreaterThanOrEqual(length * 0.75);
    expect(Object.keys(coverage.applied).length).toBeGreaterThanOrEqual(length < 200 ? 4 : 9);
    expect(coverage.refused).toBeGreaterThanOrEqual(length / 5);
    expect(coverage.forced).toBeGreaterThanOrEqual(Math.floor(length / 50));
    expect(coverage.judgedFlows).toBeGreaterThanOrEqual(length * 4);
    expect(sum(coverage.excusedFlows)).toBeGreaterThanOrEqual(length / 5);
    expect(sum(coverage.excusedFlows)).toBeLessThan(coverage.judgedFlows / 2);
  });
}
