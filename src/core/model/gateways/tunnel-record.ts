/**
 * The record in which `gateway ping --watch` stores its results: one key in `external_ids` of the gateway's
 * Chassis_Private row. The value is JSON, and has no free text.
 */

export const TUNNEL_RECORD_KEY = "interconn-tunnels";

const VERSION = 1;

/** The maximum number of tunnels in a record. */
export const MAX_RECORDED_TUNNELS = 64;

export const TUNNEL_STATES = ["up", "down", "unknown"] as const;

/** The reasons why a tunnel is down, as the recording gateway sees them. */
export const TUNNEL_CAUSES = [
  "no-tunnel-port",
  "tunnel-port-down",
  /** The key of the transit switch is too large for VXLAN. */
  "key-too-large",
  /** `ovn-encap-ip` is not an address of the host. */
  "encap-ip-not-local",
  "no-route",
  /** The route to the remote gateway selects a source address other than `ovn-encap-ip`. */
  "wrong-source-address",
  "no-ipsec-association",
  /** There is no reply, and this host shows no fault. */
  "no-reply",
] as const;

export type TunnelCause = (typeof TUNNEL_CAUSES)[number];

/** The state of the tunnel to one remote gateway. */
export interface RecordedTunnel {
  /** The chassis name of the remote gateway. */
  readonly gateway: string;
  readonly state: (typeof TUNNEL_STATES)[number];
  /** The start of `state`, in milliseconds since the Unix epoch. */
  readonly since: number;
  /** True if small packets pass, but those of the size of `gateway_mtu` do not. */
  readonly dropsLargePackets: boolean;
  /** null unless `state` is `down`. */
  readonly cause: TunnelCause | null;
}

export interface TunnelRecord {
  /** When the record was written, in milliseconds since the Unix epoch. */
  readonly time: number;
  readonly tunnels: readonly RecordedTunnel[];
  /** The gateway's BFD sessions with hypervisors. */
  readonly bfd: { readonly sessions: number; readonly up: number };
}

/** Checks whether a gateway has sessions with hypervisors, and all of them are down. */
export function isCutOffFromHypervisors({ sessions, up }: TunnelRecord["bfd"]): boolean {
  return sessions > 0 && up === 0;
}

/** Formats a record. If it has too many tunnels, those that are down or drop large packets are kept. */
export function formatTunnelRecord({ time, tunnels, bfd }: TunnelRecord): string {
  const rank = ({ state, dropsLargePackets }: RecordedTunnel) =>
    ["down", "small-only", "up", "unknown"].indexOf(dropsLargePackets ? "small-only" : state);
  const kept = tunnels
    .toSorted((left, right) => rank(left) - rank(right) || (left.gateway < right.gateway ? -1 : 1))
    .slice(0, MAX_RECORDED_TUNNELS);
  return JSON.stringify({ version: VERSION, time, tunnels: kept, bfd });
}

/** Parses the result of `formatTunnelRecord`. Returns null if the text is invalid, or has another version. */
export function parseTunnelRecord(text: string): TunnelRecord | null {
  const { version, time, tunnels: entries, bfd } = toFields(parseJson(text));
  const { sessions, up } = toFields(bfd);
  if (version !== VERSION || !isTime(time) || !isCount(sessions) || !isCount(up) || up > sessions)
    return null;
  if (!Array.isArray(entries) || entries.length > MAX_RECORDED_TUNNELS) return null;
  const tunnels = entries.flatMap((entry: unknown) => parseTunnel(entry) ?? []);
  return tunnels.length === entries.length ? { time, tunnels, bfd: { sessions, up } } : null;
}

function parseTunnel(entry: unknown): RecordedTunnel | null {
  const { gateway, since, dropsLargePackets, ...fields } = toFields(entry);
  const state = TUNNEL_STATES.find((known) => known === fields.state);
  if (typeof gateway !== "string" || state === undefined || !isTime(since)) return null;
  if (typeof dropsLargePackets !== "boolean") return null;
  // A later release can add a cause, which must not hide that the tunnel is down.
  const cause =
    state === "down" ? (TUNNEL_CAUSES.find((known) => known === fields.cause) ?? "no-reply") : null;
  return { gateway, state, since, dropsLargePackets, cause };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

function toFields(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function isTime(value: unknown): value is number {
  return isCount(value) && !Number.isNaN(new Date(value).getTime());
}
