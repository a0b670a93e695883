/** Applies a mutation, and records the databases and the packets for the judges. */
import { learnedOverConnected } from "#analysis/doctor/checks/routes/learned-over-connected";
import { runChecks } from "#analysis/doctor/index";
import type { PathNetwork } from "#analysis/paths/paths";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";
import { listOwnAddresses } from "#test/harness/packets/packet-oracle";
import { changesFilter, disableFilters } from "./filters.ts";
import type { BrokenPath, PathEnds } from "./judge.ts";
import {
  containsEnd,
  findUnnamedFlows,
  hasNarrowedPath,
  isBlocked,
  listNewlyBrokenPaths,
  listStoppedPaths,
  reportsUnreachableVm,
} from "./judge.ts";
import { listHostlessPackets } from "./judge-zone-views.ts";
import type { MutationInstance } from "./mutation.ts";
import type { HostlessPacket, MutationTestbed, WorkingFlow } from "./mutation-testbed.ts";
import { SERVICES } from "./mutation-testbed.ts";
import { listSuggestedUndos } from "./suggested-undo.ts";

/** All inputs of the judges. */
export interface MutationRecording {
  /** See `Mutation.setting`. */
  readonly setting: string;
  readonly mutation: MutationInstance;
  readonly hosts: readonly PacketHost[];
  readonly before: DeploymentState;
  readonly after: DeploymentState;
  /** The regular flows that work with the mutation. */
  readonly working: readonly WorkingFlow[];
  /** The regular flows that fail with the mutation. */
  readonly failed: readonly WorkingFlow[];
  /** The failed flows that work again after the undo. */
  readonly restored: readonly WorkingFlow[];
  /** The restored flows that still failed after the suggested undo commands; absent if no command was run. */
  readonly failedAfterSuggestion?: readonly WorkingFlow[] | undefined;
  /** The restored flows, and the additional flows that work only without the mutation. */
  readonly lost: readonly WorkingFlow[];
  /** The lost flows that a filter was shown to stop. */
  readonly filtered: readonly WorkingFlow[];
  /** The lost flows between whose ends the protocol still works on another port. For ICMP, any protocol counts. */
  readonly narrowed: readonly WorkingFlow[];
  /** The lost flows that can fail without the mutation, on another ECMP route or gateway port. */
  readonly unreliable: readonly WorkingFlow[];
  /** The packets to a peer's networks without hosts that their zone forwards only without the mutation. */
  readonly stopped: readonly HostlessPacket[];
  /**
   * The VMs that another host of their zone reaches only without the mutation. All filters are disabled for this test,
   * because a filter must not hide a routing fault. Empty if a regular flow fails.
   */
  readonly cutOffVms: readonly string[];
  /** The newly broken paths that got additional flows, with the result of each flow under the mutation. */
  readonly tested: readonly { readonly path: BrokenPath; readonly works: readonly boolean[] }[];
}

/** The number of source ports that a broken path is tested with. They spread the flows over the ECMP routes. */
const SOURCE_PORT_COUNT = 4;
const FIRST_SOURCE_PORT = 15_000;
/** The maximum number of broken paths, and of other lost paths, on which a mutation gets additional flows. */
const MAX_TESTED_PATHS = 6;
/** Includes the ports that only a few ACLs and policies match. */
const PATH_SERVICES = [...SERVICES, { protocol: "tcp", port: 22 }, { protocol: "tcp", port: 443 }] as const;
/** Starts with a port that no rule names, which is the most likely one to remain open. */
const REMAINING_PORTS = [9000, 80, 443, 22];
/** Enough source ports to reach each of a few backends. */
const REMAINING_SOURCE_PORT_COUNT = 12;

/** Applies and undoes a mutation. The analysis selects only the flows that are sent in addition to the regular ones. */
export async function recordMutation(
  testbed: MutationTestbed,
  setting: string,
  mutation: MutationInstance,
): Promise<MutationRecording> {
  const before = await testbed.readBaseline();
  await testbed.apply(mutation);
  const after = await testbed.readDeploymentState();
  const failed = await testbed.findLostAfterArp(testbed.flows);
  const working = testbed.flows.filter((flow) => !failed.includes(flow));
  // The regular flows can miss a loss that affects only one direction, protocol or ECMP route.
  const addFlows = <P extends PathEnds>(listPaths: (...states: [DeploymentState, DeploymentState]) => P[]) =>
    (failed.length > 0 ? [] : listPaths(before, after))
      .map((path) => ({ path, flows: createPathFlows(testbed, path) }))
      .filter(({ flows }) => flows.length > 0)
      .slice(0, MAX_TESTED_PATHS);
  const extra = addFlows(listNewlyBrokenPaths);
  const suspected = addFlows(listStoppedPaths);
  const extraFlows = [...extra, ...suspected].flatMap(({ flows }) => flows);
  const unaffected = new Set((await testbed.send(extraFlows)).map(({ flow }) => flow));
  const affected = extraFlows.filter((flow) => !unaffected.has(flow));
  const failing = [...failed.map(({ flow }) => flow), ...affected];
  const narrowed = await findNarrowed(testbed, failing, hasNarrowedPath(before, after));
  const { hosts } = testbed.deployment;
  const localFlows = failed.length > 0 ? [] : createLocalFlows(hosts, after);
  const hostless = listHostlessPackets(after, hosts);
  const forwarded = await testbed.findForwarded(hostless);
  const isFilter = changesFilter(setting, mutation);
  let filtered = isFilter ? failing : [];
  let remaining: WorkingFlow[] | undefined;
  let failingLocally: PacketFlow[] = [];
  const mayBeFiltered = suspected.length > 0 || failed.some((flow) => isBlocked(after, flow));
  if (!isFilter && (mayBeFiltered || localFlows.length > 0)) {
    const withoutFilters = disableFilters(testbed.rows);
    await testbed.apply(withoutFilters);
    filtered = (await testbed.send(failing)).map(({ flow }) => flow);
    failingLocally = await testbed.findFailing(localFlows);
    await testbed.undo(mutation, withoutFilters);
  } else {
    const suggested = failed.length > 0 ? listSuggestedUndos(before, after) : [];
    if (suggested.length > 0) {
      await testbed.apply(...suggested);
      remaining = await testbed.findLostAfterArp(failed);
    }
    await testbed.undo(mutation, ...suggested);
  }
  const stopped = await testbed.findForwarded(hostless.filter((packet) => !forwarded.includes(packet)));
  const restored = (await testbed.restoreFlows(failed)) ?? [];
  const lost = [...restored, ...(await testbed.send(affected))];
  // Any change can reorder the routes of an ECMP group, and so move a flow to a route that already lost packets.
  const omitted = mutation.kind === "vm-port" ? [] : findUnnamedFlows(before, after, lost).omitted;
  const unreliable = await testbed.findUnreliableInAnyOrder(omitted);
  const tested = extra.map(({ path, flows }) => ({ path, works: flows.map((flow) => unaffected.has(flow)) }));
  return {
    setting,
    mutation,
    hosts,
    before,
    after,
    working,
    failed,
    restored,
    failedAfterSuggestion: remaining?.filter((flow) => restored.includes(flow)),
    lost,
    filtered: lost.filter(({ flow }) => filtered.includes(flow)),
    narrowed: lost.filter(({ flow }) => narrowed.includes(flow)),
    unreliable,
    stopped,
    cutOffVms: await findReachableVms(testbed, failingLocally),
    tested,
  };
}

/**
 * Returns the failing flows that work with another port. See `MutationRecording.narrowed`.
 *
 * @param variesSourcePort whether to try other source ports too, which can select a backend or route that still works
 */
async function findNarrowed(
  testbed: MutationTestbed,
  failing: readonly PacketFlow[],
  variesSourcePort: boolean,
): Promise<PacketFlow[]> {
  const hasOpenPort = async (flow: PacketFlow) => {
    for (const protocol of flow.protocol === "icmp" ? (["udp", "tcp"] as const) : [flow.protocol])
      for (const port of REMAINING_PORTS)
        if ((await testbed.send([{ ...flow, protocol, port }])).length > 0) return true;
    for (let i = 0; variesSourcePort && i < REMAINING_SOURCE_PORT_COUNT; i++)
      if ((await testbed.send([{ ...flow, sourcePort: FIRST_SOURCE_PORT + i }])).length > 0) return true;
    return false;
  };
  const narrowed: PacketFlow[] = [];
  for (const flows of groupByKeys(failing, ({ from, to, protocol }) => [
    `${from} ${to} ${protocol}`,
  ]).values())
    if (flows[0] !== undefined && (await hasOpenPort(flows[0]))) narrowed.push(...flows);
  return narrowed;
}

/** Creates flows to each VM that is reported as unreachable, from the other hosts of its zone. */
function createLocalFlows(hosts: readonly PacketHost[], deployment: DeploymentState): PacketFlow[] {
  const { findings } = runChecks(deployment, [learnedOverConnected], { withoutPaths: true });
  return hosts
    .filter(({ name }) => findings.some((finding) => reportsUnreachableVm(finding, name)))
    .flatMap((vm) =>
      hosts
        .filter((client) => client !== vm && client.zone === vm.zone)
        .flatMap(({ name: from }) =>
          listOwnAddresses(vm).map((to) => ({ from, to, protocol: "icmp" as const })),
        ),
    );
}

/** Returns the names of the VMs to which one of the flows works while all filters are disabled. */
async function findReachableVms(testbed: MutationTestbed, flows: readonly PacketFlow[]): Promise<string[]> {
  if (flows.length === 0) return [];
  const withoutFilters = disableFilters(testbed.rows);
  await testbed.apply(withoutFilters);
  const failing = await testbed.findFailing(flows);
  await testbed.undo(withoutFilters);
  const reached = flows.filter((flow) => !failing.includes(flow)).map(({ to }) => to);
  return testbed.deployment.hosts
    .filter((host) => listOwnAddresses(host).some((address) => reached.includes(address)))
    .map(({ name }) => name);
}

/** Creates flows for each service between a host at each end of a path. Returns none if an end has no host. */
function createPathFlows(
  { deployment: { hosts, services } }: MutationTestbed,
  { source, destination }: PathEnds,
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
    PATH_SERVICES.flatMap((service) =>
      Array.from({ length: SOURCE_PORT_COUNT }, (_, i) => ({
        from: client.name,
        to,
        ...service,
        sourcePort: FIRST_SOURCE_PORT + i,
      })),
    ),
  );
}
