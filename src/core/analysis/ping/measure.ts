// Tests each target, and records the measurements without interpreting them.

import { encodeEchoRequest } from "#core/net/echo-request";
import type { EchoPath } from "./echo-session.ts";
import { ECHO_REQUEST_BYTES, formatReplyMatch, withEchoSession } from "./echo-session.ts";
import type { IntegrationBridge } from "./integration-bridge.ts";
import type { LocalGateway, TunnelPort } from "./local-gateway.ts";
import { measurePathMtus } from "./path-mtu.ts";
import type { PingTarget } from "./targets.ts";

const REQUESTS_PER_TARGET = 5;
/** Limits the size of each burst, and keeps each exchange shorter than the hard timeout of the flows. */
const MAX_PATHS_PER_SESSION = 32;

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
  /** Present if the MTU was tested. `path` is null if the test was inconclusive. */
  readonly mtu?: { readonly path: number | null; readonly gateway: number | null };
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
    const all = gateway.tunnels.filter(({ chassis }) => chassis === target.gateway);
    const tunnels = all.filter(({ ofport }) => ofport !== null);
    measurements.set(target, { target, tunnel: tunnels[0] ?? all[0] ?? null, sent: 0, received: null });
    if (target.addresses === null || tunnels.length === 0) continue;
    const frame = encodeEchoRequest({ ...target.addresses, size: ECHO_REQUEST_BYTES, dscp: 0 });
    const outputs = await bridge.traceToTunnels(target.local, frame);
    const tunnel = tunnels.find(({ ofport }) => ofport === outputs[0]);
    if (tunnel !== undefined && outputs.length === 1)
      traced.push({ target, tunnel, path: { port: target.local, ...target.addresses, tunnels } });
  }
  for (let start = 0; start < traced.length; start += MAX_PATHS_PER_SESSION) {
    const batch = traced.slice(start, start + MAX_PATHS_PER_SESSION);
    const paths = batch.map(({ path }) => path);
    const sizes = new Array<number>(REQUESTS_PER_TARGET).fill(ECHO_REQUEST_BYTES);
    const { replies, mtuPaths, mtus } = await withEchoSession(bridge, paths, signal, async (exchange) => {
      const replies = await exchange(new Map(paths.map((path) => [path, sizes])));
      const mtuPaths = testsMtu ? paths.filter((path) => replies.get(path) === sizes.length) : [];
      return { replies, mtuPaths, mtus: await measurePathMtus(mtuPaths, exchange) };
    });
    for (const { target, tunnel, path } of batch) {
      signal.throwIfAborted();
      const mtu = mtuPaths.includes(path)
        ? { mtu: { path: mtus.get(path) ?? null, gateway: await bridge.readGatewayMtu(target.local) } }
        : {};
      measurements.set(target, {
        target,
        tunnel,
        sent: sizes.length,
        received: replies.get(path) ?? null,
        dropsReplies: !(await bridge.traceToRouter(target.local, formatReplyMatch(path, tunnel))),
        ...mtu,
      });
    }
  }
  return [...measurements.values()];
}
