// Tests whether a working tunnel carries packets of the size that `gateway_mtu` allows.

import type { LocalGateway } from "../local-gateway.ts";
import { traceTarget } from "../measure.ts";
import { getFullSize } from "../path-mtu.ts";
import { traceGatewayMtu, traceResponse } from "../pipeline.ts";
import type { Prober } from "../prober.ts";
import { ECHO_REQUEST_BYTES } from "../prober.ts";
import type { WatchedTunnel } from "./tunnel-state.ts";

/** Sends the requests of a tunnel's next size test, unless its target has no `gateway_mtu`. */
export async function sendSizeTest(
  gateway: LocalGateway,
  prober: Prober,
  watched: WatchedTunnel,
): Promise<void> {
  const test = watched.startSizeTest();
  if (test === null) return;
  const { tunnel, path } = await traceTarget(gateway, prober.connection, test.target);
  const mtu = path && (await traceGatewayMtu(prober.connection, path));
  if (path === null || mtu === null) return;
  const large = { path, size: getFullSize(mtu), onResponse: () => (test.hasLargeResponse = true) };
  // A remote port with a smaller gateway_mtu responds with an ICMP error, to which a sender adapts.
  const acceptsErrors = await traceResponse(prober.connection, path, tunnel, "too-big");
  await prober.send([
    { path, kind: "reply", size: ECHO_REQUEST_BYTES, onResponse: () => (test.hasSmallReply = true) },
    { ...large, kind: "reply" },
    ...(acceptsErrors ? [{ ...large, kind: "too-big" } as const] : []),
  ]);
}
