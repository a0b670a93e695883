import { getTunnelOverhead } from "#deployment/gateways/tunnels";
import type { TunnelPort } from "./local-gateway.ts";
import type { EchoPath } from "./pipeline.ts";
import { ECHO_REQUEST_BYTES } from "./prober.ts";

/**
 * Sends one request for each listed packet size on each path, and returns the number of responses per path. The
 * result is empty if the temporary flows were removed.
 */
export type EchoExchange = (
  sizes: ReadonlyMap<EchoPath, readonly number[]>,
) => Promise<Map<EchoPath, number>>;

/** The largest IP packet that is tested, in bytes. */
export const MAX_TESTED_MTU = 9216;

/** With 20 sizes per exchange, three exchanges cover all sizes. */
const SIZES_PER_EXCHANGE = 20;
const CONFIRMATION_REQUESTS = 3;

const STANDARD_UNDERLAY_MTU = 1500;

/** Returns the usual MTU of a VM, in bytes: that of a standard underlay minus the headers of the tunnel. */
export function getStandardMtu({
  type,
  remoteIp,
  ipsec,
}: Pick<TunnelPort, "type" | "remoteIp" | "ipsec">): number {
  return STANDARD_UNDERLAY_MTU - getTunnelOverhead(type, remoteIp, ipsec);
}

/** Returns the size of the request that tests a value of `gateway_mtu`. */
export function getFullSize(gatewayMtu: number): number {
  return Math.min(Math.max(gatewayMtu, ECHO_REQUEST_BYTES), MAX_TESTED_MTU);
}

/**
 * Finds the largest IP packet that gets a reply on each path. Each path must already be known to carry echo
 * requests of ordinary size. A path is omitted from the result if its replies were inconsistent, for example
 * because of random packet loss.
 */
export function measurePathMtus(
  paths: readonly EchoPath[],
  exchange: EchoExchange,
): Promise<Map<EchoPath, number>> {
  return findSizeLimits(new Map(paths.map((path) => [path, ECHO_REQUEST_BYTES])), exchange);
}

/**
 * Finds the largest IP packet that gets a reply or an ICMP error on each path. The underlay can drop a large
 * packet before it reaches the router that would send the error, so one error does not prove that path MTU
 * discovery works. A path is omitted from the result if its responses were inconsistent.
 * @param mtus the MTU of each path
 * @param exchange an exchange that counts the ICMP errors
 */
export async function measureAnsweredSizes(
  mtus: ReadonlyMap<EchoPath, number>,
  exchange: EchoExchange,
): Promise<Map<EchoPath, number>> {
  const errors = await exchange(new Map([...mtus].map(([path, mtu]) => [path, repeatSize(mtu + 1)])));
  const select = (count: number) => [...mtus].filter(([path]) => errors.get(path) === count);
  const answered = new Map(select(CONFIRMATION_REQUESTS).map(([path, mtu]) => [path, mtu + 1]));
  return new Map([...select(0), ...(await findSizeLimits(answered, exchange))]);
}

/**
 * Finds the largest packet that gets a response on each path, and omits the paths with inconsistent results.
 * @param known for each path, a size that gets a response
 */
async function findSizeLimits(
  known: ReadonlyMap<EchoPath, number>,
  exchange: EchoExchange,
): Promise<Map<EchoPath, number>> {
  const ranges = new Map([...known].map(([path, passes]) => [path, { passes, fails: MAX_TESTED_MTU + 1 }]));
  for (;;) {
    const open = [...ranges].filter(([, { passes, fails }]) => fails - passes > 1);
    if (open.length === 0) break;
    const sizes = new Map(open.map(([path, { passes, fails }]) => [path, listSizesBetween(passes, fails)]));
    const replies = await exchange(sizes);
    for (const [path, { passes, fails }] of open) {
      // Only packets up to the size limit get a reply, so the number of replies indicates where the limit is.
      const [count, sent = []] = [replies.get(path), sizes.get(path)];
      if (count === undefined) ranges.delete(path);
      else ranges.set(path, { passes: sent[count - 1] ?? passes, fails: sent[count] ?? fails });
    }
  }
  if (ranges.size === 0) return new Map();
  // Random packet loss makes the result too small. In that case, the next size above the result also gets
  // replies.
  const replies = await exchange(
    new Map(
      [...ranges].map(([path, { passes, fails }]) => [path, [...repeatSize(passes), ...repeatSize(fails)]]),
    ),
  );
  const confirmed = [...ranges].filter(([path]) => replies.get(path) === CONFIRMATION_REQUESTS);
  return new Map(confirmed.map(([path, { passes }]) => [path, passes]));
}

function repeatSize(size: number): number[] {
  return new Array<number>(size > MAX_TESTED_MTU ? 0 : CONFIRMATION_REQUESTS).fill(size);
}

/** Returns evenly spaced sizes in ascending order, excluding both bounds. */
function listSizesBetween(low: number, high: number): number[] {
  const step = Math.ceil((high - low) / (SIZES_PER_EXCHANGE + 1));
  return Array.from({ length: SIZES_PER_EXCHANGE }, (_, i) => low + (i + 1) * step).filter(
    (size) => size < high,
  );
}
