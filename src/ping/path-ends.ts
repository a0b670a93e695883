// Reads the router ports at the ends of each path from NB. A packet that the underlay drops never reaches the remote
// port, so no probe can show whether that port has `gateway_mtu`.

import type { OvsdbClient } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import type { ConnectionPool } from "#core/connection/connection-pool";
import type { ZoneEndpoints } from "#core/connection/endpoints";
import type { Schemas } from "#core/model/index";
import { GATEWAY_MTU_OPTION, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import { getOrCreate } from "#core/util/maps";
import { selectPortManifest } from "#deployment/domains/port-manifests";
import type { PathEnd, PingTarget, ZoneDirectory } from "./targets.ts";

/** A gateway often has no access to the NB of another zone, and the test must not wait long for it. */
const MAX_READ_TIMEOUT_MS = 5000;

/**
 * Adds `localManifest` and `remoteRouterPort` to the targets, for each zone whose NB is configured and readable.
 *
 * @param timeout in milliseconds
 */
export function addPathEnds(
  pool: ConnectionPool,
  zones: readonly ZoneEndpoints[],
  directory: ZoneDirectory | null,
  targets: readonly PingTarget[],
  timeout: number,
): Promise<PingTarget[]> {
  const limit = Math.min(timeout, pool.allowForDistance(MAX_READ_TIMEOUT_MS));
  const clients = new Map<ZoneEndpoints, OvsdbClient<Schemas["nb"]>>();
  const reads = new Map<string, Promise<PathEnd | undefined>>();
  const read = (switchPort: string) => {
    const name = directory?.ports.get(switchPort)?.zone;
    const zone = zones.find((other) => other.name !== null && other.name === name);
    const nb = zone?.nb;
    if (!nb) return undefined;
    const client = getOrCreate(clients, zone, () => pool.open("nb", nb));
    return getOrCreate(reads, switchPort, () => readRouterPort(client, switchPort, limit));
  };
  return Promise.all(
    targets.map(async (target) => {
      const [local, remote] = await Promise.all([
        read(target.local.switchPort.logical_port),
        read(target.remotePort),
      ]);
      return { ...target, localManifest: local?.manifest, remoteRouterPort: remote };
    }),
  );
}

async function readRouterPort(
  nb: OvsdbClient<Schemas["nb"]>,
  switchPort: string,
  timeout: number,
): Promise<PathEnd | undefined> {
  const selectByName = (name: string) => ({ where: [["name", "==", name] as const], timeout });
  try {
    const [link] = await nb.select("Logical_Switch_Port", selectByName(switchPort));
    const name = link?.type === "router" ? ROUTER_PORT_OPTION.get(link) : undefined;
    const [port] = name === undefined ? [] : await nb.select("Logical_Router_Port", selectByName(name));
    if (link === undefined || port === undefined) return undefined;
    const mtu = Number.parseInt(GATEWAY_MTU_OPTION.get(port) ?? "", 10);
    return { name: port.name, manifest: selectPortManifest([link], port), gatewayMtu: mtu > 0 ? mtu : null };
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    return undefined;
  }
}
