// Reads the route and the IPsec state of a tunnel from this host, to explain a probe that got no reply.

import { execFile } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { isIPv6 } from "node:net";
import { addressKey } from "#core/model/tables/keys";
import { describeErrno, getErrno } from "#core/util/system-error";
import type { LocalGateway, TunnelPort } from "./local-gateway.ts";
import type { PingMeasurement } from "./measure.ts";
import type { SwitchConnection } from "./switch-connection.ts";

/** Limits how long ip(8) can delay a round of the watcher. */
const IP_TIMEOUT_MS = 5000;

interface UnreadableState {
  readonly state: "unknown";
  readonly reason: string;
}

/** The state of one tunnel on this host. `json-schema/gateway-ping.json` describes the fields. */
export interface TunnelHostState {
  readonly route:
    | { readonly state: "present"; readonly source: string }
    | { readonly state: "absent" }
    | UnreadableState;
  readonly securityAssociation:
    | { readonly state: "present" | "absent" | "not-configured" | "unsupported" }
    | UnreadableState;
}

/** The outer addresses of an IPsec security association, in canonical form. */
interface SecurityAssociation {
  readonly from: string;
  readonly to: string;
}

/** Reads the state of each tunnel whose requests got no reply. A state that cannot be read is `unknown`. */
export async function readHostStates(
  gateway: LocalGateway,
  connection: SwitchConnection,
  measurements: readonly PingMeasurement[],
): Promise<Map<TunnelPort, TunnelHostState>> {
  const silent = measurements.filter(({ sent, received }) => sent > 0 && received === 0);
  const tunnels = [...new Set(silent.flatMap(({ tunnel }) => tunnel ?? []))];
  if (tunnels.length === 0) return new Map();
  if (gateway.hasKernelDatapath) return readKernelStates(tunnels);
  const states = new Map<TunnelPort, TunnelHostState>();
  for (const tunnel of tunnels)
    states.set(tunnel, {
      route: await readUserspaceRoute(connection, tunnel),
      securityAssociation: { state: tunnel.ipsec ? "unsupported" : "not-configured" },
    });
  return states;
}

/** Queries the routing table of ovs-vswitchd, which can differ from the kernel's. */
async function readUserspaceRoute(
  connection: SwitchConnection,
  { localIp, remoteIp, hasFixedSource }: TunnelPort,
): Promise<TunnelHostState["route"]> {
  const lookUp = (...args: string[]) => connection.appctl("ovs/route/lookup", remoteIp, ...args);
  try {
    // Releases of Open vSwitch that have no source routing reject the argument.
    const output = await (hasFixedSource ? lookUp(`src=${localIp}`).catch(() => lookUp()) : lookUp());
    const source = hasFixedSource ? localIp : /^src (\S+)/m.exec(output)?.[1];
    if (source === undefined) return unreadable("ovs/route/lookup printed no source address");
    return { state: "present", source: addressKey(source) };
  } catch (error) {
    return describeErrno(error).includes("Not found") ? { state: "absent" } : unreadable(error);
  }
}

async function readKernelStates(tunnels: readonly TunnelPort[]): Promise<Map<TunnelPort, TunnelHostState>> {
  const failure = await checkNetworkNamespace();
  const associations = failure ?? (tunnels.some(({ ipsec }) => ipsec) ? await readAssociations() : []);
  const states = new Map<TunnelPort, TunnelHostState>();
  for (const tunnel of tunnels)
    states.set(tunnel, {
      route: failure ?? (await readKernelRoute(tunnel)),
      securityAssociation: findAssociation(associations, tunnel),
    });
  return states;
}

/**
 * Checks that this process is in the network namespace of the kernel datapath. In another namespace, such as
 * that of a container, the routes are unrelated to the tunnels. Returns null on success, or else the reason.
 */
async function checkNetworkNamespace(): Promise<UnreadableState | null> {
  try {
    if (/^ *ovs-system:/m.test(await readFile("/proc/self/net/dev", "utf8"))) return null;
    return unreadable("this process is not in the network namespace of the datapath");
  } catch (error) {
    return unreadable(`cannot list the network devices: ${describeErrno(error)}`);
  }
}

/** Connects a UDP socket, which selects a route and a source address without sending a packet. */
async function readKernelRoute(tunnel: TunnelPort): Promise<TunnelHostState["route"]> {
  const socket = createSocket(isIPv6(tunnel.remoteIp) ? "udp6" : "udp4");
  try {
    if (tunnel.hasFixedSource) await once(socket.bind(0, tunnel.localIp), "listening");
    socket.connect(tunnel.udpPort, tunnel.remoteIp);
    await once(socket, "connect");
    return { state: "present", source: addressKey(socket.address().address) };
  } catch (error) {
    return ["ENETUNREACH", "EHOSTUNREACH"].includes(getErrno(error))
      ? { state: "absent" }
      : unreadable(error);
  } finally {
    socket.close();
  }
}

/** Lists the kernel's security associations. With `nokeys`, this process never receives their keys. */
function readAssociations(): Promise<SecurityAssociation[] | UnreadableState> {
  const options = { timeout: IP_TIMEOUT_MS, maxBuffer: 2 ** 26 };
  return new Promise((resolve) =>
    execFile("ip", ["xfrm", "state", "list", "nokeys"], options, (error, stdout, stderr) => {
      if (error === null) return resolve(parseAssociations(stdout));
      const reason = error.killed ? "timed out" : stderr.split("\n")[0] || error.message;
      resolve(unreadable(`\`ip xfrm state list nokeys\` failed: ${reason}`));
    }),
  );
}

/** Parses the output of `ip xfrm state`. Omits entries without a cipher, which IKE is still negotiating. */
function parseAssociations(output: string): SecurityAssociation[] {
  return output.split(/^(?=src )/m).flatMap((entry) => {
    const [, from, to] = /^src (\S+) dst (\S+)/.exec(entry) ?? [];
    if (from === undefined || to === undefined || !/^\s+(aead|enc) /m.test(entry)) return [];
    return { from: addressKey(from), to: addressKey(to) };
  });
}

function findAssociation(
  associations: readonly SecurityAssociation[] | UnreadableState,
  { localIp, remoteIp, ipsec }: TunnelPort,
): TunnelHostState["securityAssociation"] {
  if (!ipsec) return { state: "not-configured" };
  if ("state" in associations) return associations;
  const [local, remote] = [addressKey(localIp), addressKey(remoteIp)];
  const hasOutbound = associations.some(({ from, to }) => from === local && to === remote);
  const hasInbound = associations.some(({ from, to }) => from === remote && to === local);
  return { state: hasOutbound && hasInbound ? "present" : "absent" };
}

function unreadable(cause: unknown): UnreadableState {
  return { state: "unknown", reason: describeErrno(cause) };
}
