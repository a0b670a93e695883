// Tests the tunnels from the gateway on this host to the gateways of other zones.

import type { TlsOptions } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import type { ConnectionPool } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, ZoneEndpoints } from "#core/connection/endpoints";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { readHostStates } from "./host-state.ts";
import type { HypervisorSessions } from "./hypervisor-sessions.ts";
import { Hypervisors } from "./hypervisor-sessions.ts";
import type { LocalGateway } from "./local-gateway.ts";
import { createSbUnreadableError, listHostAddresses, readLocalGateway } from "./local-gateway.ts";
import { pingTargets } from "./measure.ts";
import { addPathEnds } from "./path-ends.ts";
import { Prober } from "./prober.ts";
import type { PingReport } from "./report.ts";
import { buildPingReport } from "./report.ts";
import type { PingTarget, ZoneDirectory } from "./targets.ts";
import {
  buildZoneDirectory,
  findPingTargets,
  listUntestedZones,
  replicateTransitPorts,
  replicateZones,
} from "./targets.ts";

/** Receives the progress of `pingRemoteGateways`. */
export interface PingReporter {
  /** Called if IC-SB cannot be read. The test continues without the names of the zones. */
  onIcSbUnreadable?(reason: string): void;
  /** Called after the targets have been selected, before any flow is added to the integration bridge. */
  onSending?(): void;
}

/** The options of `pingRemoteGateways`. */
export interface GatewayPingOptions {
  /** The time limit for each response of a database server or ovs-vswitchd, in milliseconds. */
  readonly timeout: number;
  /** The name of this host's chassis. Default: that in the file `system-id-override`, or else `external_ids:system-id`. */
  readonly chassis?: string | undefined;
  /** The remote zones to test. Default: all. */
  readonly zones?: readonly string[] | undefined;
  /** The databases of the zones, from which `gateway_mtu` of the remote ports is read. Default: none. */
  readonly zoneEndpoints?: readonly ZoneEndpoints[] | undefined;
  /** Measures the MTU of each path. Default: only if a packet of the size of `gateway_mtu` gets no reply. */
  readonly testsMtu?: boolean | undefined;
  /** Overrides the TLS settings in the Open vSwitch database for the connection to the zone's SB. */
  readonly sbTls?: TlsOptions | undefined;
  /** The size limit for a message from a server, in bytes. */
  readonly maxMessageSize?: number | undefined;
  /** Stops sending, and removes the temporary flows. */
  readonly signal?: AbortSignal | undefined;
  readonly reporter?: PingReporter | undefined;
}

/**
 * Sends echo requests from each transit port that is active on this host to the remote ports of its transit
 * switch, like `ovn-icctl gateway ping`. Needs access to `$OVS_RUNDIR`.
 *
 * @throws ProblemError if this host is not a gateway, a required database is unreadable, or there is nothing
 * to test
 * @throws `signal.reason` if the signal is aborted
 * @example const { verdict } = await pingRemoteGateways(endpoints.icSb, { timeout: 30_000, zones: ["az2"] });
 */
export async function pingRemoteGateways(
  icSb: DatabaseEndpoint,
  options: GatewayPingOptions,
): Promise<PingReport> {
  const { timeout, testsMtu = false, signal = new AbortController().signal, reporter } = options;
  const gateway = await readLocalGateway(timeout, options.chassis);
  const { targets, untestedZones, hypervisorSessions } = await withPool(options, async (pool) => {
    const { directory, ...selected } = await selectTargets(pool, icSb, gateway, options);
    const { zoneEndpoints = [] } = options;
    return {
      ...selected,
      targets: await addPathEnds(pool, zoneEndpoints, directory, selected.targets, timeout),
    };
  });
  reporter?.onSending?.();
  const prober = new Prober(gateway.bridge, timeout);
  try {
    const measurements = await pingTargets(gateway, prober, targets, { testsMtu, signal });
    const hostStates = await readHostStates(gateway, prober.connection, measurements);
    const hostAddresses = listHostAddresses();
    return buildPingReport(
      { gateway, hostAddresses, hostStates, measurements, untestedZones },
      hypervisorSessions,
    );
  } finally {
    await prober.close();
  }
}

/**
 * Returns the targets in `zones`, or all targets if the list is empty. IC-SB is required only to select zones.
 *
 * @throws ProblemError if a required database is unreadable, or there is nothing to test
 */
async function selectTargets(
  pool: ConnectionPool,
  icSb: DatabaseEndpoint,
  gateway: LocalGateway,
  { zones = [], timeout, sbTls, reporter }: GatewayPingOptions,
): Promise<{
  directory: ZoneDirectory | null;
  targets: PingTarget[];
  untestedZones: string[] | null;
  hypervisorSessions: HypervisorSessions;
}> {
  let directory = null;
  try {
    directory = buildZoneDirectory(await replicateZones(pool.open("icSb", icSb)).synced({ timeout }));
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    pool.splitSignal.throwIfAborted();
    if (zones.length > 0)
      throw new ProblemError(`cannot select zones without IC-SB: ${error.message}`, {
        code: "unreachable",
        cause: error,
        hints: ["pass --ic-sb-db, or omit --zone to test all zones"],
      });
    reporter?.onIcSbUnreadable?.(error.message);
  }
  let targets: PingTarget[] | null;
  let hypervisorSessions: HypervisorSessions;
  try {
    const sb = { ...gateway.sb, tls: { ...gateway.sb.tls, ...sbTls } };
    const client = pool.open("sb", sb);
    const replica = replicateTransitPorts(client);
    const hypervisors = new Hypervisors(client, replica);
    await replica.synced({ timeout });
    await hypervisors.waitForLoad({ timeout });
    targets = findPingTargets(replica, gateway, directory);
    hypervisorSessions = hypervisors.countSessions(gateway.tunnels);
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    throw createSbUnreadableError(error.message);
  }
  if (targets === null)
    throw new ProblemError(
      `nothing to test: no router port on a transit switch is active on ${gateway.name}, and other transit ports are not tested`,
      {
        code: "failed-precondition",
        hints: [`run this command on an active gateway; see \`${suggestCommand("gateway", "list")}\``],
      },
    );
  for (const zone of zones) {
    if (!directory?.zones.includes(zone))
      throw new ProblemError(`unknown zone "${zone}"`, {
        code: "unknown-zone",
        hints: [`run \`${suggestCommand("status")}\``],
      });
    if (!targets.some((target) => target.zone === zone))
      throw new ProblemError(
        `nothing to test: zone ${zone} has no remote port on the transit switches of ${gateway.name}, and transit routers are not tested`,
        { code: "failed-precondition" },
      );
  }
  if (targets.length === 0)
    throw new ProblemError(`nothing to test: the transit switches on ${gateway.name} have no remote ports`, {
      code: "failed-precondition",
      hints: [`run \`${suggestCommand("status")}\``],
    });
  if (zones.length === 0)
    return {
      directory,
      targets,
      untestedZones: directory && listUntestedZones(directory, targets),
      hypervisorSessions,
    };
  return {
    directory,
    targets: targets.filter(({ zone }) => zone !== null && zones.includes(zone)),
    untestedZones: [],
    hypervisorSessions,
  };
}
