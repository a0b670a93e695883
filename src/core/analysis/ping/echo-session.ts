// Sends echo requests, and counts the replies with temporary OpenFlow flows.
//
// OpenFlow cannot match the ICMP identifier. The transit addresses do not identify a reply either, because
// SNAT can give a tenant's ping the same addresses. Each session therefore marks its requests with a DSCP
// value, which the remote router copies to the reply. OVN does not copy it to an ICMP error.

import { randomInt } from "node:crypto";
import type { EchoEndpoint } from "#core/net/echo-request";
import { encodeEchoRequest } from "#core/net/echo-request";
import { formatAddress } from "#core/net/prefix";
import { ProblemError } from "#core/util/problem";
import type { IntegrationBridge } from "./integration-bridge.ts";
import type { TunnelPort } from "./local-gateway.ts";
import type { ActiveTransitPort } from "./targets.ts";

/** The IP packet size of an ordinary echo request, in bytes. */
export const ECHO_REQUEST_BYTES = 84;

/**
 * The timeout after which Open vSwitch removes the flows that a killed process left behind. Each exchange of
 * requests and replies restarts the timer.
 */
export const FLOW_HARD_TIMEOUT_SECONDS = 10;
/** The priority of the temporary flows, which is above that of OVN's flows in table 0. */
export const FLOW_PRIORITY = 65000;
const REPLY_TIMEOUT_MS = 1000;

/** The code point of `gateway ping --watch`. RFC 2474 reserves those that end in binary 11 for local use. */
export const WATCH_DSCP = 3;
/** The other code points for local use. */
const LOCAL_USE_DSCPS = Array.from({ length: 15 }, (_, i) => WATCH_DSCP + 4 * (i + 1));

/**
 * The actions of a counting flow. The packet continues through OVN's flows, so a counting flow never drops
 * traffic. Setting reg0 prevents a second match. OVN clears that register before the egress pipeline.
 */
const COUNTING_ACTIONS = "actions=set_field:0xffffffff->reg0,resubmit(,0)";

/**
 * The OpenFlow fields of each kind of response, by address family. `too-big` is the ICMP error of path MTU
 * discovery (RFC 1191, RFC 8201).
 */
const RESPONSE_FIELDS = {
  reply: { 4: "icmp,icmp_type=0", 6: "icmp6,icmpv6_type=129" },
  "too-big": { 4: "icmp,icmp_type=3,icmp_code=4", 6: "icmp6,icmpv6_type=2" },
} as const;

/** The kind of response to an echo request that a session counts. */
export type EchoResponseKind = keyof typeof RESPONSE_FIELDS;

/** The path of the echo requests for one pair of transit addresses. */
export interface EchoPath {
  readonly port: ActiveTransitPort;
  /** The tunnel key of the remote port. */
  readonly remoteKey: number;
  readonly source: EchoEndpoint;
  readonly destination: EchoEndpoint;
  /** The tunnels on which a reply can arrive. */
  readonly tunnels: readonly TunnelPort[];
  /** Whether the requests pass through connection tracking. */
  readonly isTracked: boolean;
}

/**
 * Sends one request for each listed packet size on each path, and returns the number of responses per path. A
 * path is omitted from the result if its counter is unreliable because the flow was removed or matched other
 * packets.
 */
export type EchoExchange = (
  sizes: ReadonlyMap<EchoPath, readonly number[]>,
) => Promise<Map<EchoPath, number>>;

/**
 * Returns the OpenFlow fields of a response that arrives through `tunnel`. The fields include the tunnel keys and
 * the MAC address, because a reply with an outdated value crosses the tunnel but never reaches the router.
 * ovn-architecture(7) describes the encoding of the keys.
 */
export function formatResponseMatch(
  path: EchoPath,
  { type, ofport }: TunnelPort,
  kind: EchoResponseKind,
): string {
  const { port, remoteKey, source, destination } = path;
  const localKey = Number(port.switchPort.tunnel_key);
  const keys =
    type === "vxlan"
      ? `tun_id=${(localKey << 12) | (port.switchKey & 0xfff)}`
      : `tun_id=${port.switchKey},tun_metadata0=0x${((remoteKey << 16) | localKey).toString(16)}`;
  const { family } = source.address;
  const prefix = family === 4 ? "nw" : "ipv6";
  return [
    `in_port=${ofport},${keys},dl_src=${destination.mac},dl_dst=${source.mac}`,
    RESPONSE_FIELDS[kind][family],
    `${prefix}_src=${formatAddress(destination.address)}`,
    `${prefix}_dst=${formatAddress(source.address)}`,
  ].join(",");
}

/**
 * Installs the counting flows for `paths`, runs `work`, and removes the flows.
 *
 * @throws ProblemError if an Open vSwitch program fails; `signal.reason` if the signal is aborted
 */
export async function withEchoSession<T>(
  bridge: IntegrationBridge,
  paths: readonly EchoPath[],
  kind: EchoResponseKind,
  signal: AbortSignal,
  work: (exchange: EchoExchange) => Promise<T>,
): Promise<T> {
  const session = new EchoSession(bridge, paths, kind, signal);
  try {
    await session.start();
    return await work((sizes) => session.exchange(sizes));
  } finally {
    await session.removeFlows();
  }
}

class EchoSession {
  readonly #bridge: IntegrationBridge;
  readonly #paths: readonly EchoPath[];
  readonly #kind: EchoResponseKind;
  readonly #signal: AbortSignal;
  /** The upper 32 bits of each cookie. OVN uses only the lower 32 bits, which here hold the index of the path. */
  readonly #id = `0x${randomInt(1, 2 ** 32).toString(16)}`;
  readonly #ownFlows = `table=0,cookie=${this.#id}00000000/0xffffffff00000000`;
  /** The counter of each path after the previous exchange. Paths with unreliable counters are omitted. */
  #counters = new Map<EchoPath, number>();
  #dscp = 0;

  constructor(
    bridge: IntegrationBridge,
    paths: readonly EchoPath[],
    kind: EchoResponseKind,
    signal: AbortSignal,
  ) {
    this.#bridge = bridge;
    this.#paths = paths;
    this.#kind = kind;
    this.#signal = signal;
  }

  async start(): Promise<void> {
    await this.#addFlows();
    // Each gateway can drop the first packet while it resolves the next hop. These two requests have DSCP 0,
    // so their replies are not counted. The two waits also ensure that the datapath uses the new flows.
    for (let i = 0; i < 2; i++) {
      this.#signal.throwIfAborted();
      await this.#send(
        this.#paths.map((path) => [path, ECHO_REQUEST_BYTES]),
        0,
      );
      await this.#bridge.waitForRevalidation();
    }
    this.#counters = new Map([...(await this.#readCounters())].filter(([, count]) => count === 0));
  }

  async exchange(sizes: ReadonlyMap<EchoPath, readonly number[]>): Promise<Map<EchoPath, number>> {
    await this.#bridge.commitBundle([`flow modify ${this.#ownFlows},${COUNTING_ACTIONS}`]);
    // Send one packet per path at a time, because a larger burst could overflow a queue.
    const longest = [...sizes.values()].reduce((most, { length }) => Math.max(most, length), 0);
    for (let i = 0; i < longest; i++)
      await this.#send(
        [...sizes].flatMap(([path, list]) => list.slice(i, i + 1).map((size) => [path, size] as const)),
        this.#dscp,
      );
    const deadline = performance.now() + REPLY_TIMEOUT_MS;
    // Counters lag behind the datapath. A reply is considered lost only if it is still uncounted after a full
    // revalidation pass that follows the deadline.
    for (let waitsAfterDeadline = 0; ; ) {
      this.#signal.throwIfAborted();
      if (performance.now() >= deadline) waitsAfterDeadline++;
      await this.#bridge.waitForRevalidation();
      const counters = await this.#readCounters();
      const replies = new Map<EchoPath, number>();
      let isComplete = true;
      for (const [path, before] of this.#counters) {
        const [received, sent] = [(counters.get(path) ?? -1) - before, sizes.get(path)?.length ?? 0];
        if (received < 0 || received > sent) continue;
        replies.set(path, received);
        if (received < sent) isComplete = false;
      }
      if (!isComplete && waitsAfterDeadline < 2) continue;
      this.#counters = new Map([...counters].filter(([path]) => replies.has(path)));
      return replies;
    }
  }

  /** Removes the flows. A failure is ignored, because the hard timeout also removes the flows. */
  async removeFlows(): Promise<void> {
    await this.#bridge.commitBundle([`flow delete ${this.#ownFlows}`]).catch(() => {});
  }

  /** Adds the flows with a DSCP value that no other session uses for the same paths. */
  async #addFlows(): Promise<void> {
    const first = randomInt(LOCAL_USE_DSCPS.length);
    for (const dscp of [...LOCAL_USE_DSCPS.slice(first), ...LOCAL_USE_DSCPS.slice(0, first)]) {
      this.#dscp = dscp;
      try {
        return await this.#bridge.commitBundle(this.#paths.flatMap((path, i) => this.#formatFlows(path, i)));
      } catch (error) {
        if (!(error instanceof ProblemError && error.message.includes("OFPFMFC_OVERLAP"))) throw error;
      }
    }
    throw new ProblemError("too many pings are running on this gateway", {
      hints: [`retry in ${FLOW_HARD_TIMEOUT_SECONDS} seconds`],
    });
  }

  #formatFlows(path: EchoPath, index: number): string[] {
    return path.tunnels.map((tunnel) =>
      [
        `flow add table=0,priority=${FLOW_PRIORITY},hard_timeout=${FLOW_HARD_TIMEOUT_SECONDS}`,
        `cookie=${this.#id}${index.toString(16).padStart(8, "0")}`,
        // Open vSwitch replaces an identical flow instead of reporting an overlap, so the mask is used to
        // make the flows of two sessions differ. Any mask matches, because reg0 is zero when a packet
        // arrives.
        `check_overlap,reg0=0/${this.#id}`,
        formatResponseMatch(path, tunnel, this.#kind),
        ...(this.#kind === "reply" ? [`ip_dscp=${this.#dscp}`] : []),
        COUNTING_ACTIONS,
      ].join(","),
    );
  }

  #send(packets: readonly (readonly [path: EchoPath, size: number])[], dscp: number): Promise<void> {
    return this.#bridge.send(
      packets.map(([path, size]) => ({ port: path.port, frame: encodeEchoRequest({ ...path, size, dscp }) })),
    );
  }

  async #readCounters(): Promise<Map<EchoPath, number>> {
    const flows = await this.#bridge.dumpFlows(this.#ownFlows);
    const counters = new Map<EchoPath, number>();
    for (const [, index, packets] of flows.matchAll(/cookie=0x\w+(\w{8}),.* n_packets=(\d+)/g)) {
      const path = this.#paths[Number(`0x${index}`)];
      if (path !== undefined) counters.set(path, (counters.get(path) ?? 0) + Number(packets));
    }
    return counters;
  }
}
