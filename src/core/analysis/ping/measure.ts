// Tests each target, and records the measurements without interpreting them.

import { encodeEchoRequest } from "#core/net/echo-request";
import type { EchoPath, EchoResponseKind } from "./echo-session.ts";
import { ECHO_REQUEST_BYTES, formatResponseMatch, withEchoSession } from "./echo-session.ts";
import type { IntegrationBridge } from "./integration-bridge.ts";
import type { LocalGateway, TunnelPort } from "./local-gateway.ts";
import { measureAnsweredSizes, measurePathMtus } from "./path-mtu.ts";
import type { SwitchControl } from "./pipeline.ts";
import { traceRequest, traceToRouter } from "./pipeline.ts";
import type { PingTarget } from "./targets.ts";

const REQUESTS_PER_TARGET = 5;
/** Limits the size of each burst, and keeps each exchange shorter than the hard timeout of the flows. */
const MAX_PATHS_PER_SESSION = 32;
/** The connection tracking state of each response to a tracked request. A stateful ACL allows both. */
const TRACKED_RESPONSE_STATES = { reply: "trk,est,rpl", "too-big": "trk,rel,rpl" } as const;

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
  /** Present if the MTU was tested. */
  readonly mtu?: MtuMeasurement;
}

/** The size limits of a path, in bytes of an IP packet. */
export interface MtuMeasurement {
  /** The largest packet that gets a reply; null if the test was inconclusive. */
  readonly path: number | null;
  /** The largest packet that gets a reply or an ICMP error; null if the test was inconclusive. */
  readonly answered: number | null;
  /** `options:gateway_mtu` of the local port; null if it is not set. */
  readonly gateway: number | null;
}

/** The tunnel to a target's gateway, and the path of the requests. The path is null if no request may be sent. */
export type TracedTarget =
  | { readonly tunnel: TunnelPort; readonly path: EchoPath }
  | { readonly tunnel: TunnelPort | null; readonly path: null };

/**
 * Checks that a request would leave through exactly one tunnel, and that the tunnel leads to the target's gateway.
 *
 * @throws ProblemError if the trace fails
 */
export async function traceTarget(
  gateway: LocalGateway,
  control: SwitchControl,
  target: PingTarget,
): Promise<TracedTarget> {
  const all = gateway.tunnels.filter(({ chassis }) => chassis === target.gateway);
  const tunnels = all.filter(({ ofport }) => ofport !== null);
  const untested = { tunnel: tunnels[0] ?? all[0] ?? null, path: null };
  if (target.addresses === null || tunnels.length === 0) return untested;
  const frame = encodeEchoRequest({ ...target.addresses, size: ECHO_REQUEST_BYTES, dscp: 0 });
  const { outputs, isTracked } = await traceRequest(control, gateway.bridge, target.local, frame);
  const tunnel = tunnels.find(({ ofport }) => ofport === outputs[0]);
  if (tunnel === undefined || outputs.length !== 1) return untested;
  return { tunnel, path: { port: target.local, ...target.addresses, tunnels, isTracked } };
}

/**
 * Sends echo requests to the targets. Returns one measurement per target, in the same order.
 *
 * @throws ProblemError if an Open vSwitch program fails; `signal.reason` if the signal is aborted
 */
export async function pingTargets(
  gateway: LocalGateway,
  bridge: IntegrationBridge,
  targets: readonly PingTarget[],
  { testsMtu, signal }: { readonly testsMtu: boolean; readonly signal: AbortSignal },
): Promise<PingMeasurement[]> {
  const measurements = new Map<PingTarget, PingMeasurement>();
  const traced: { target: PingTarget; tunnel: TunnelPort; path: EchoPath }[] = [];
  for (const target of targets) {
    signal.throwIfAborted();
    const { tunnel, path } = await traceTarget(gateway, bridge, target);
    measurements.set(target, { target, tunnel, sent: 0, received: null });
    if (path !== null) traced.push({ target, tunnel, path });
  }
  for (let start = 0; start < traced.length; start += MAX_PATHS_PER_SESSION) {
    const batch = traced.slice(start, start + MAX_PATHS_PER_SESSION);
    const paths = batch.map(({ path }) => path);
    const sizes = new Array<number>(REQUESTS_PER_TARGET).fill(ECHO_REQUEST_BYTES);
    const { replies, mtuPaths, mtus } = await withEchoSession(
      bridge,
      paths,
      "reply",
      signal,
      async (exchange) => {
        const replies = await exchange(new Map(paths.map((path) => [path, sizes])));
        const mtuPaths = testsMtu ? paths.filter((path) => replies.get(path) === sizes.length) : [];
        return { replies, mtuPaths, mtus: await measurePathMtus(mtuPaths, exchange) };
      },
    );
    const answered =
      mtus.size === 0
        ? mtus
        : await withEchoSession(bridge, [...mtus.keys()], "too-big", signal, (exchange) =>
            measureAnsweredSizes(mtus, exchange),
          );
    for (const { target, tunnel, path } of batch) {
      signal.throwIfAborted();
      const accepts = (kind: EchoResponseKind) =>
        traceToRouter(
          bridge,
          gateway.bridge,
          target.local,
          formatResponseMatch(path, tunnel, kind),
          path.isTracked ? TRACKED_RESPONSE_STATES[kind] : "trk,new",
        );
      const mtu = mtuPaths.includes(path) && {
        path: mtus.get(path) ?? null,
        // An ICMP error that this gateway drops never reaches the sender.
        answered: ((await accepts("too-big")) ? answered : mtus).get(path) ?? null,
        gateway: await bridge.readGatewayMtu(target.local),
      };
      measurements.set(target, {
        target,
        tunnel,
        sent: sizes.length,
        received: replies.get(path) ?? null,
        dropsReplies: !(await accepts("reply")),
        ...(mtu && { mtu }),
      });
    }
  }
  return [...measurements.values()];
}
