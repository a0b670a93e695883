/** Runs the mutations of a range of seeds, and summarizes the outcomes. */
import type { PathNetwork } from "#analysis/reachability/index";
import type { PacketFlow } from "#test/harness/packets/packet-oracle";
import { createRandom, pickRandom } from "#test/harness/random";
import { MUTATIONS } from "./catalog.ts";
import type { Baseline, BrokenPath } from "./judge.ts";
import {
  containsEnd,
  describeVerdicts,
  findUnnamedFlows,
  isReportedByStatus,
  listBrokenPaths,
  listNewlyBrokenPaths,
} from "./judge.ts";
import type { AssertionJudgement } from "./judge-assertions.ts";
import { judgeAssertions } from "./judge-assertions.ts";
import type { ZoneViewResult } from "./judge-zone-views.ts";
import { judgeZoneViews } from "./judge-zone-views.ts";
import type { MutationContext, MutationInstance } from "./mutation.ts";
import type { MutationTestbed, WorkingFlow } from "./mutation-testbed.ts";
import { SERVICES } from "./mutation-testbed.ts";

/** The outcomes of a mutation, with their descriptions. */
const OUTCOMES = {
  harmless: "no flow is lost, and no path becomes broken",
  reported: "the lost flows are reported",
  unknown: "some lost flows are reported as unknown",
  "vm-port": "a VM's own port loses flows, which is outside a path",
  "never-worked": "a path becomes broken, and its failing flows did not work before either",
  "no-host": "a path becomes broken that has no host to test it with",
  rehashed: "the lost flows have moved to an ECMP route that fails without the mutation too",
  discarded: "the lost flows do not work without the mutation either",
  "not-named": "MISS: the comparison omits the path of a lost flow",
  "not-reported": "MISS: flows are lost, but the status has neither an error nor a broken path",
  "false-alarm": "MISS: a path becomes broken, but no flow is lost",
} as const;

export interface MutationResult extends ZoneViewResult {
  readonly seed: number;
  readonly setting: string;
  readonly description: string;
  readonly outcome: keyof typeof OUTCOMES;
  readonly lostFlows: number;
  readonly unknownFlows: number;
  /** The evidence for an outcome other than `harmless` and `reported`. */
  readonly detail: string;
  readonly assertions: AssertionJudgement;
}

/** Consecutive seeds share a deployment, because a deployment costs as much as several mutations. */
const SEEDS_PER_DEPLOYMENT = 20;
/** The number of source ports that a broken path is tested with. They spread the flows over the ECMP routes. */
const SOURCE_PORT_COUNT = 4;
const FIRST_SOURCE_PORT = 15_000;
/** The maximum number of broken paths on which a mutation gets additional flows. */
const MAX_TESTED_PATHS = 6;

/** Runs one mutation for each seed. A seed determines the deployment and the mutation. */
export async function* runMutations(
  testbed: MutationTestbed,
  seeds: readonly number[],
): AsyncGenerator<MutationResult> {
  let deployed: number | undefined;
  let brokenPaths: readonly BrokenPath[] = [];
  for (const seed of seeds) {
    const wanted = Math.floor(seed / SEEDS_PER_DEPLOYMENT);
    if (deployed !== wanted) await testbed.deploy(wanted);
    const state = await testbed.readBaseline();
    if (deployed !== wanted) brokenPaths = listBrokenPaths(state);
    const { setting, instance } = drawMutation(testbed, seed);
    const { description } = instance;
    const processIds = testbed.processIds;
    const result = await runMutation(testbed, { deployment: state, brokenPaths }, instance).catch(
      (cause: unknown) => {
        if (processIds !== testbed.processIds) return null;
        throw new Error(`cannot run mutation ${seed} on OVN ${testbed.release}: ${description}`, { cause });
      },
    );
    // After a restart of northd or a server, the result does not depend on the mutation alone.
    const isValid = result !== null && processIds === testbed.processIds;
    deployed = isValid ? wanted : undefined;
    if (isValid) yield { seed, setting, description, ...result };
  }
}

export function drawMutation({ release, deployment, rows }: MutationTestbed, seed: number) {
  const random = createRandom(seed);
  const context: MutationContext = {
    release,
    deployment,
    rows,
    pick: (values) => pickRandom(random, values),
  };
  for (;;) {
    const { setting, instantiate } = context.pick(MUTATIONS);
    const instance = instantiate(context);
    if (instance !== undefined) return { setting, instance };
  }
}

async function runMutation(
  testbed: MutationTestbed,
  before: Baseline,
  mutation: MutationInstance,
): Promise<Omit<MutationResult, "seed" | "setting" | "description">> {
  await testbed.apply(mutation);
  const after = await testbed.readDeploymentState();
  // The oracle does not wait for ARP, so it loses the first packet to a next hop that has no static entry.
  const failed = await testbed.findLost(await testbed.findLost(testbed.flows));
  const working = testbed.flows.filter((flow) => !failed.includes(flow));
  // The regular flows can miss a loss that affects only one direction, protocol or ECMP route.
  const broken = failed.length > 0 ? [] : listNewlyBrokenPaths(before, after);
  const tested = broken
    .map((path) => ({ path, flows: createPathFlows(testbed, path) }))
    .filter(({ flows }) => flows.length > 0)
    .slice(0, MAX_TESTED_PATHS);
  const extraFlows = tested.flatMap(({ flows }) => flows);
  const unaffected = new Set((await testbed.send(extraFlows)).map(({ flow }) => flow));
  await testbed.undo(mutation);
  const restored = await testbed.restoreFlows(failed);
  const assertions = judgeAssertions({
    before: before.deployment,
    after,
    hosts: testbed.deployment.hosts,
    working,
    lost: mutation.kind === "vm-port" ? [] : (restored ?? []),
  });

  const finish = (
    outcome: MutationResult["outcome"],
    detail = "",
    lost: WorkingFlow[] = [],
    unknownFlows = 0,
  ) => ({
    outcome,
    detail,
    assertions,
    lostFlows: lost.length,
    unknownFlows,
    ...judgeZoneViews(before.deployment, after, mutation, lost),
  });
  if (restored === null || (restored.length === 0 && failed.length > 0)) return finish("discarded");
  const lost = [...restored, ...(await testbed.send(extraFlows.filter((flow) => !unaffected.has(flow))))];
  if (lost.length === 0) {
    if (broken.length === 0) return finish("harmless");
    // A partly broken path still carries some of its flows.
    const isWorking = (flow: PacketFlow) => unaffected.has(flow);
    const refuted = tested.find(({ path, flows }) =>
      path.isPartial ? flows.every(isWorking) : flows.some(isWorking),
    );
    if (refuted !== undefined) return finish("false-alarm", refuted.path.description);
    return finish(
      tested.length > 0 ? "never-worked" : "no-host",
      (tested[0]?.path ?? broken[0])?.description,
    );
  }
  if (mutation.kind === "vm-port") return finish("vm-port");

  const { unknown, omitted } = findUnnamedFlows(before.deployment, after, lost);
  const report = (outcome: MutationResult["outcome"], [example]: typeof lost) => {
    const detail =
      example &&
      `${JSON.stringify(example.flow)}\n    before: ${describeVerdicts(before.deployment, example)}\n    after: ${describeVerdicts(after, example)}`;
    return finish(outcome, detail, lost, unknown.length);
  };
  // Any change can reorder the routes of an ECMP group, and so move a flow to a route that already lost packets.
  const rehashed = await testbed.findUnreliable(omitted);
  const missed = omitted.filter((flow) => !rehashed.includes(flow));
  if (missed.length > 0) return report("not-named", missed);
  if (rehashed.length === lost.length) return finish("rehashed");
  // The status cannot report a path whose verdict is unknown.
  const certain = lost.filter((flow) => !unknown.includes(flow) && !rehashed.includes(flow));
  if (mutation.kind === "fault" && certain.length > 0 && !isReportedByStatus(before, after, certain))
    return report("not-reported", certain);
  return report(unknown.length > 0 ? "unknown" : "reported", unknown);
}

/** Creates flows for each service between a host at each end of a path. Returns none if an end has no host. */
function createPathFlows(
  { deployment: { hosts, services } }: MutationTestbed,
  { source, destination }: BrokenPath,
): PacketFlow[] {
  const findAddress = (network: PathNetwork, zone: string, addresses: readonly string[]) =>
    addresses.find((address) => containsEnd(network, { zone, addresses: [address] }));
  const client = hosts.find((host) => containsEnd(source, host));
  const targets = [
    ...hosts.map(({ zone, addresses }) => findAddress(destination, zone, addresses)),
    ...services.map(({ to }) => findAddress(destination, destination.zone, [to])),
  ].filter((address) => address !== undefined);
  if (client === undefined) return [];
  return targets.flatMap((to) =>
    SERVICES.flatMap((service) =>
      Array.from({ length: SOURCE_PORT_COUNT }, (_, i) => ({
        from: client.name,
        to,
        ...service,
        sourcePort: FIRST_SOURCE_PORT + i,
      })),
    ),
  );
}

/** Checks whether a result violates a requirement. */
export function isMiss({ outcome, falseClaims, assertions }: MutationResult): boolean {
  return OUTCOMES[outcome].startsWith("MISS") || falseClaims.length > 0 || assertions.wrong.length > 0;
}

/** Returns the share of lost flows whose path is reported as unknown. */
export function getUnknownShare(results: readonly MutationResult[]): number {
  return sum(results, "unknownFlows") / Math.max(1, sum(results, "lostFlows"));
}

/** Formats a result with its seed and its evidence. */
export function formatResult({
  seed,
  outcome,
  setting,
  description,
  detail,
  falseClaims,
  assertions,
}: MutationResult): string {
  return [
    `seed ${seed}: ${outcome}: ${setting}`,
    description,
    detail,
    ...falseClaims,
    ...assertions.wrong,
  ].join("\n  ");
}

/** Formats the number of mutations with each outcome. */
export function formatSummary(results: readonly MutationResult[]): string {
  const settings = new Set(results.map(({ setting }) => setting)).size;
  const faults = results.filter(({ isFound }) => isFound !== null);
  const missed = faults.filter(({ isFound }) => !isFound).map(({ seed }) => seed);
  return [
    `${results.length} mutations of ${settings} settings lose ${sum(results, "lostFlows")} flows, of which ${sum(results, "unknownFlows")} are unknown`,
    ...Object.entries(OUTCOMES).map(([name, text]) => {
      const count = results.filter(({ outcome }) => outcome === name).length;
      return `${String(count).padStart(6)} ${name.padEnd(13)} ${text}`;
    }),
    `the mutated zone alone finds ${faults.length - missed.length} of ${faults.length} faults; missed seeds: ${missed.join(", ") || "none"}`,
    `${results.reduce((total, one) => total + one.assertions.decided, 0)} generated assertions are decided`,
  ].join("\n");
}

function sum(results: readonly MutationResult[], key: "lostFlows" | "unknownFlows"): number {
  return results.reduce((total, result) => total + result[key], 0);
}
