import type { TlsOptions } from "ovsdb-client-ts";
import { ConnectionPool } from "#core/connection/connection-pool";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { DEFAULT_TIMEOUT_MS } from "#core/connection/timeouts";
import { ProblemError } from "#core/util/problem";
import { getUnavailableReason } from "#deployment/reader/index";
import type { HypervisorSessions } from "../hypervisor-sessions.ts";
import { Hypervisors } from "../hypervisor-sessions.ts";
import type { LocalGateway } from "../local-gateway.ts";
import {
  createSbUnreadableError,
  openVswitchDatabase,
  replicateVswitch,
  resolveLocalGateway,
} from "../local-gateway.ts";
import type { PingTarget, ZoneDirectory } from "../targets.ts";
import { buildZoneDirectory, findPingTargets, replicateTransitPorts, replicateZones } from "../targets.ts";
import { RecordStore } from "./record-store.ts";

/** Limits the wait for the first load. A database that takes longer is unreadable until it has loaded. */
const INITIAL_LOAD_TIMEOUT_MS = 2000;
/** The default for TCP. A Unix socket has no inactivity probe by default, so a frozen server would stay connected. */
const INACTIVITY_PROBE_INTERVAL_MS = 5000;

/** The connection settings of a watcher. */
export interface GatewayReplicaOptions {
  readonly icSb: DatabaseEndpoint;
  /** Overrides the TLS settings in the Open vSwitch database for the connection to the zone's SB. */
  readonly sbTls?: TlsOptions | undefined;
  /** The size limit for a message from a server, in bytes. */
  readonly maxMessageSize?: number | undefined;
}

/** This gateway and its targets at one time. */
export interface GatewayView {
  readonly gateway: LocalGateway;
  /** Null while IC-SB is unreadable. */
  readonly directory: ZoneDirectory | null;
  /** Null on a standby gateway. */
  readonly targets: readonly PingTarget[] | null;
  readonly hypervisorSessions: HypervisorSessions;
}

/** Replicas of the Open vSwitch database, the zone's SB and IC-SB. They reconnect until they are closed. */
export class GatewayReplicas {
  readonly recordStore: RecordStore;
  readonly #pool: ConnectionPool;
  readonly #clients;
  readonly #replicas;
  readonly #hypervisors: Hypervisors;
  readonly #nameOverride: string | undefined;
  #sbRemotes: string;
  #view: GatewayView | null = null;

  constructor({ name, nameOverride, sb }: LocalGateway, options: GatewayReplicaOptions) {
    this.#nameOverride = nameOverride;
    this.#pool = new ConnectionPool({ ...options, timeout: DEFAULT_TIMEOUT_MS });
    const settings = { retry: true, probeInterval: INACTIVITY_PROBE_INTERVAL_MS };
    this.#sbRemotes = sb.remotes;
    const sbEndpoint = { ...sb, tls: { ...sb.tls, ...options.sbTls } };
    this.#clients = {
      sb: this.#pool.open("sb", sbEndpoint, settings),
      icSb: this.#pool.open("icSb", options.icSb, settings),
      vswitch: openVswitchDatabase(true),
    };
    this.#replicas = {
      sb: replicateTransitPorts(this.#clients.sb),
      icSb: replicateZones(this.#clients.icSb),
      vswitch: replicateVswitch(this.#clients.vswitch),
    };
    this.#hypervisors = new Hypervisors(this.#clients.sb, this.#replicas.sb);
    this.recordStore = new RecordStore(this.#clients.sb, name);
    const invalidate = () => {
      this.#view = null;
    };
    for (const replica of [...Object.values(this.#replicas), this.#hypervisors.gatewayPorts]) {
      replica.subscribe(invalidate);
      replica.onStateChange(invalidate);
    }
  }

  /** Waits briefly for the first load, so that a normal start logs no problem. */
  async waitForLoad(): Promise<void> {
    await Promise.allSettled(
      Object.values(this.#replicas).map((replica) => replica.synced({ timeout: INITIAL_LOAD_TIMEOUT_MS })),
    );
  }

  /** Returns the reason why a database is unreadable, or null if its replica is complete. */
  getFailure(database: "sb" | "icSb" | "vswitch"): string | null {
    return getUnavailableReason(this.#replicas[database], this.#clients[database].session);
  }

  /**
   * Returns the current view, which is the same object until a database changes.
   *
   * @throws ProblemError if a required database is unreadable, or this host is not a registered gateway
   */
  read(): GatewayView {
    if (this.#view !== null) return this.#view;
    const { sb, icSb, vswitch } = this.#replicas;
    if (!vswitch.complete)
      throw new ProblemError(`cannot connect to Open vSwitch: ${this.getFailure("vswitch")}`, {
        code: "unreachable",
        hints: ["check that ovsdb-server is running on this host"],
      });
    const gateway = resolveLocalGateway(vswitch, this.#nameOverride);
    if (gateway.sb.remotes !== this.#sbRemotes) this.#setSbRemotes(gateway.sb.remotes);
    this.recordStore.setChassis(gateway.name);
    const sbFailure = this.getFailure("sb");
    if (sbFailure !== null) throw createSbUnreadableError(sbFailure);
    const directory = icSb.complete ? buildZoneDirectory(icSb) : null;
    this.#view = {
      gateway,
      directory,
      targets: findPingTargets(sb, gateway, directory),
      hypervisorSessions: this.#hypervisors.countSessions(gateway.tunnels),
    };
    return this.#view;
  }

  /** Closes all connections. */
  async close(): Promise<void> {
    await Promise.all([this.#pool.close(), this.#clients.vswitch.close()]);
  }

  #setSbRemotes(remotes: string): void {
    try {
      this.#clients.sb.setRemotes(remotes);
      this.#sbRemotes = remotes;
    } catch (error) {
      throw error instanceof Error ? createSbUnreadableError(error.message) : error;
    }
  }
}
