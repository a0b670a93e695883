// Tests each target, and records the measurements without interpreting them.

import { setTimeout as delay } from "node:timers/promises";
import type { EchoResponseKind } from "#core/net/echo-request";
import { encodeEchoRequest } from "#core/net/echo-request";
import type { LocalGateway, TunnelPort } from "./local-gateway.ts";
import type { EchoExchange } from "./path-mtu.ts";
import { getFullSize, getStandardMtu, measureAnsweredSizes, measurePathMtus } from "./path-mtu.ts";
import type { EchoPath } from "./pipeline.ts";
import { traceGatewayMtu, traceRequest, traceResponse } from "./pipeline.ts";
import type { Prober } from "./prober.ts";
import { ECHO_REQUEST_BYTES, MAX_PROBES_PER_BURST } from "./prober.ts";
import type { SwitchConnection } from "./switch-connection.ts";
import type { PingTarget } from "./targets.ts";

const REQUESTS_PER_TARGET = 5;
/** The pause between two requests on a path. A burst could overflow a queue. */
const REQUEST_INTERVAL_MS = 20;
const RESPONSE_TIMEOUT_MS = 1500;

/** The measurements for one target. */
export interface PingMeasurement {
  readonly target: PingTarget;
  /** The tunnel to the remote gateway, or null if there is none. */
  readonly tunnel: TunnelPort | null;
  /** The number of requests. Zero if the target has no usable tunnel, or a request would not enter the tunnel. */
  readonly sent: number;
  /** The number of replies, or null if no request was sent or the replies could not be counted. */
  readonly received: number | null;
  /** True if `ofproto/trace` shows that this gateway drops the replies after they have left the tunnel. */
  readonly dropsReplies?: boolean;
  /** `options:gateway_mtu` of the local port; null if it is not set. Present if every request got a reply. */
  readonly gatewayMtu?: number | null | undefined;
  /** Present if the MTU was measured. */
  readonly mtu?: MtuMeasurement;
}

/** The size limits of a path, in bytes of an IP packet. */
export interface MtuMeasurement {
  /** The largest packet that gets a reply; null if the test was inconclusive. */
  readonly path: number | null;
  /** The largest packet that gets a reply or an ICMP error; null if the test was inconclusive. */
  readonly answered: number | null;
}

/** The tunnel to a target's gateway, and the path of the requests. The path is null if no request may be sent. */
export type TracedTarget =
  | { readonly tunnel: TunnelPort; readonly path: EchoPath }
  | { readonly tunnel: TunnelPort | null; readonly path: null };

interface TestedTarget {
  readonly target: PingTarget;
  readonly tunnel: TunnelPort;
  readonly path: EchoPath;
}

/**
 * Checks that a request would leave through exactly one tunnel, and that the tunnel leads to the target's gateway.
 *
 * @throws ProblemError if the trace fails
 */
export async function traceTarget(
  gateway: LocalGateway,
  connection: SwitchConnection,
  target: PingTarget,
): Promise<TracedTarget> {
  const all = gateway.tunnels.filter(({ chassis }) => chassis === target.gateway);
  const tunnels = all.filter(({ ofport }) => ofport !== null);
  const untested = { tunnel: tunnels[0] ?? all[0] ?? null, path: null };
  if (target.addresses === null || tunnels.length === 0) return untested;
  const frame = encodeEchoRequest({ ...target.addresses, size: ECHO_REQUEST_BYTES, dscp: 0 });
  const { outputs, isTracked } = await traceRequest(connection, target.local, frame);
  const tunnel = tunnels.find(({ ofport }) => ofport === outputs[0]);
  if (tunnel === undefined || outputs.length !== 1) return untested;
  return { tunnel, path: { port: target.local, ...target.addresses, tunnels, isTracked } };
}

/**
 * Sends echo requests to the targets. Returns one measurement per target, in the same order.
 *
 * @throws ProblemError if a request to ovs-vswitchd fails; `signal.reason` if the signal is aborted
 */
export async function pingTargets(
  gateway: LocalGateway,
  prober: Prober,
  targets: readonly PingTarget[],
  { testsMtu, signal }: { readonly testsMtu: boolean; readonly signal: AbortSignal },
): Promise<PingMeasurement[]> {
  const measurements = new Map<PingTarget, PingMeasurement>();
  const traced: TestedTarget[] = [];
  for (const target of targets) {
    signal.throwIfAborted();
    const { tunnel, path } = await traceTarget(gateway, prober.connection, target);
    measurements.set(target, { target, tunnel, sent: 0, received: null });
    if (path !== null) traced.push({ target, tunnel, path });
  }
  for (let start = 0; start < traced.length; start += MAX_PROBES_PER_BURST) {
    const batch = traced.slice(start, start + MAX_PROBES_PER_BURST);
    const paths = batch.map(({ path }) => path);
    const sizes = new Array<number>(REQUESTS_PER_TARGET).fill(ECHO_REQUEST_BYTES);
    const exchange = await prepareExchange(prober, paths, "reply", signal);
    const replies = await exchange(new Map(paths.map((path) => [path, sizes])));
    const working = paths.filter((path) => replies.get(path) === sizes.length);
    const gatewayMtus = new Map<EchoPath, number | null>();
    for (const path of working) gatewayMtus.set(path, await traceGatewayMtu(prober.connection, path));
    const mtuPaths = testsMtu ? working : await findFullSizeLosses(batch, gatewayMtus, exchange);
    const mtus = await measurePathMtus(mtuPaths, exchange);
    const answered =
      mtus.size === 0
        ? mtus
        : await measureAnsweredSizes(mtus, await prepareExchange(prober, mtuPaths, "too-big", signal));
    for (const { target, tunnel, path } of batch) {
      signal.throwIfAborted();
      const accepts = (kind: EchoResponseKind) => traceResponse(prober.connection, path, tunnel, kind);
      const mtu = mtuPaths.includes(path) && {
        path: mtus.get(path) ?? null,
        // An ICMP error that this gateway drops never reaches the sender.
        answered: ((await accepts("too-big")) ? answered : mtus).get(path) ?? null,
      };
      measurements.set(target, {
        target,
        tunnel,
        sent: sizes.length,
        received: replies.get(path) ?? null,
        dropsReplies: !(await accepts("reply")),
        gatewayMtu: gatewayMtus.get(path),
        ...(mtu && { mtu }),
      });
    }
  }
  return [...measurements.values()];
}

/**
 * Sends one request on each path whose local port has `gateway_mtu`, and returns the paths without a reply. The request
 * has the largest size that either end is known to send.
 *
 * The caller must measure the MTU of these paths. A missing reply alone does not prove a
 * fault: the packet may have been lost at random, or may have caused an ICMP error to which a sender adapts.
 */
async function findFullSizeLosses(
  targets: readonly TestedTarget[],
  gatewayMtus: ReadonlyMap<EchoPath, number | null>,
  exchange: EchoExchange,
): Promise<EchoPath[]> {
  const sizes = new Map<EchoPath, number[]>();
  for (const { target, tunnel, path } of targets) {
    const [local = null, remote = 0] = [gatewayMtus.get(path), target.remoteRouterPort?.gatewayMtu];
    if (local !== null) sizes.set(path, [getFullSize(Math.max(local, remote ?? getStandardMtu(tunnel)))]);
  }
  const replies = await exchange(sizes);
  return [...sizes.keys()].filter((path) => replies.get(path) !== 1);
}

/** Prepares the paths for a measurement, and returns an exchange that counts one kind of response. */
async function prepareExchange(
  prober: Prober,
  paths: readonly EchoPath[],
  kind: EchoResponseKind,
  signal: AbortSignal,
): Promise<EchoExchange> {
  // Each gateway can drop the first packet while it resolves the next hop. The second wait also covers a full
  // revalidation pass, after which the datapath uses the new flows.
  for (let i = 0; i < 2; i++) {
    signal.throwIfAborted();
    await prober.send(paths.map((path) => ({ path, kind, size: ECHO_REQUEST_BYTES })));
    await prober.connection.appctl("revalidator/wait");
  }
  return async (sizes) => {
    const counts = new Map([...sizes.keys()].map((path) => [path, 0]));
    const queues = [...sizes].map(([path, list]) => {
      const onResponse = () => counts.set(path, (counts.get(path) ?? 0) + 1);
      return list.map((size, i) => ({ path, kind, size, renewsFlows: i === 0, onResponse }));
    });
    prober.startRound();
    for (let idleMs = 0; idleMs < RESPONSE_TIMEOUT_MS; ) {
      signal.throwIfAborted();
      if ([...sizes].every(([path, { length }]) => counts.get(path) === length)) return counts;
      const probes = queues.flatMap((queue) => queue.shift() ?? []);
      if (probes.length === 0) idleMs += REQUEST_INTERVAL_MS;
      await prober.send(probes);
      await delay(REQUEST_INTERVAL_MS);
    }
    // A late response must not change the result, so the counts are copied.
    return new Map((await prober.hasFlows()) ? counts : []);
  };
}
