/**
 * Passes the zone lock from an instance that has lost a database to a standby that can do more.
 *
 * The instances signal each other with SB locks, so nothing is written. Each capability has a signal lock,
 * which the holder of the zone lock also holds. Once a second, a standby announces its capabilities: it
 * steals their signal locks and releases them at once (RFC 7047 §4.1.9). The server reports each theft to the
 * holder, which releases the zone lock if it has lacked that capability for several seconds.
 *
 * - Only a running standby announces. A paused or suspended standby, or OVN's ovn-ic, causes no handover.
 * - A handover needs a standby that can do more than the holder, so instances with the same outage never pass
 *   the lock back and forth.
 * - The zone lock itself is never stolen. Its holder stops writing before it releases the lock.
 */
import type { Lock } from "ovsdb-client-ts";
import type { DatabaseName, IcDatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { ConnectionHealth } from "./connection-health.ts";
import type { DatabaseConnections } from "./connections.ts";

/** The interval between connection checks, and between the announcements of a standby. */
const CHECK_INTERVAL_MS = 1000;

/** The number of checks after an announcement during which the holder of the zone lock sends echo requests. */
const ECHO_CHECKS_PER_ANNOUNCEMENT = 3;

/**
 * The number of checks until the holder of the zone lock hands over because an IC database lacks the identity
 * that NB records. `ClusterSelector` needs less time to switch to a reachable cluster, and more time to give
 * up on an unreachable one.
 */
const FOREIGN_CHECKS_UNTIL_LOST = 3;

/** The databases that an instance can lose without losing the zone lock, which is in SB. */
const CHECKED_DATABASES = ["nb", "icNb", "icSb"] as const;
type CheckedDatabase = (typeof CHECKED_DATABASES)[number];

/** Work that the holder of the zone lock can do only with certain databases. */
interface Capability {
  readonly signalLock: string;
  readonly databases: readonly CheckedDatabase[];
  /** Whether the work is suspended while the certificate does not match the zone's name. */
  readonly needsZoneCertificate: boolean;
  /** Whether the IC databases must be those that the zone has recorded. */
  readonly needsRecordedIdentity: boolean;
  /** The end of the sentence "a standby that can ...". */
  readonly description: string;
}

const RECONCILIATION: Capability = {
  signalLock: "ovn_ic_standby",
  databases: CHECKED_DATABASES,
  needsZoneCertificate: true,
  needsRecordedIdentity: false,
  description: "use all databases",
};

/**
 * The capability to reconcile on the IC databases that NB records. `RECONCILIATION` does not require those
 * databases, because a standby must also be able to take over after a database was recreated.
 */
const RECONCILIATION_WITHOUT_RESET: Capability = {
  ...RECONCILIATION,
  signalLock: "ovn_ic_standby_identity",
  needsRecordedIdentity: true,
  description: "use the recorded IC databases",
};

const GATEWAY_FAILOVER: Capability = {
  signalLock: "ovn_ic_standby_failover",
  databases: ["icSb"],
  needsZoneCertificate: false,
  needsRecordedIdentity: false,
  description: "handle gateway failover",
};

/** The services that a {@link ZoneHandover} needs from its controller. */
export interface HandoverHost {
  readonly connections: DatabaseConnections;
  readonly zoneLock: Lock;
  readonly handlesGatewayFailover: boolean;
  /** Checks whether the replica is complete and contains the expected database. */
  isUsable(database: DatabaseName): boolean;
  /** Lists the IC databases whose replica is complete and does not have the identity that is recorded in NB. */
  listForeignDatabases(): IcDatabaseName[];
  /** Describes why RBAC denies writes under the zone's name. Returns null if it does not. */
  describeCertificateProblem(): string | null;
  /** Checks whether a transaction is in flight on a connection that is still open. */
  isCommitting(): boolean;
  /** Called immediately before the zone lock is released. */
  onHandover(message: string): void;
}

/** Announces the capabilities of a standby, and releases the zone lock of an instance that lacks them. */
export class ZoneHandover {
  readonly #host: HandoverHost;
  readonly #health: Readonly<Record<CheckedDatabase, ConnectionHealth>>;
  readonly #signalLocks = new Map<Capability, Lock>();
  #timer: NodeJS.Timeout | undefined;
  /** A holder without a standby sends no echo requests, so that it causes no traffic while it is idle. */
  #echoChecksLeft = 0;
  /** The number of consecutive checks at which an IC database did not have the recorded identity. */
  #foreignChecks = 0;

  constructor(host: HandoverHost) {
    this.#host = host;
    const { nb, sb, icNb, icSb } = host.connections;
    this.#health = {
      nb: new ConnectionHealth(nb.client),
      icNb: new ConnectionHealth(icNb.client),
      icSb: new ConnectionHealth(icSb.client),
    };
    const capabilities = [RECONCILIATION, RECONCILIATION_WITHOUT_RESET];
    if (host.handlesGatewayFailover) capabilities.push(GATEWAY_FAILOVER);
    for (const capability of capabilities) {
      const lock = sb.client.lock(capability.signalLock);
      this.#signalLocks.set(capability, lock);
      lock.onChange((held) => {
        const wasStolen = !held && lock.requested && sb.client.session.connection !== null;
        if (wasStolen) this.#handleAnnouncement(capability);
      });
    }
    host.zoneLock.onChange((held) => {
      if (!held) for (const lock of this.#signalLocks.values()) void lock.release();
    });
  }

  /** Starts the periodic checks. Nothing is sent before the first check. */
  start(): void {
    this.#timer ??= setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref();
  }

  /** Stops the periodic checks. */
  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const host = this.#host;
    const { held, requested } = host.zoneLock;
    const isWaiting = requested && !held && host.isUsable("sb");
    const sendEcho = isWaiting || this.#echoChecksLeft > 0;
    this.#echoChecksLeft = Math.max(0, this.#echoChecksLeft - 1);
    for (const name of CHECKED_DATABASES) this.#health[name].check(host.isUsable(name), sendEcho);
    this.#foreignChecks = host.listForeignDatabases().length > 0 ? this.#foreignChecks + 1 : 0;

    for (const [capability, lock] of this.#signalLocks) {
      if (held) lock.request();
      else if (isWaiting && this.#hasCapability(capability)) {
        // The next check repeats an announcement that fails.
        lock.steal().catch(() => {});
        void lock.release();
      }
    }
  }

  #hasCapability({ databases, needsZoneCertificate, needsRecordedIdentity }: Capability): boolean {
    if (needsRecordedIdentity && this.#foreignChecks > 0) return false;
    if (needsZoneCertificate && this.#host.describeCertificateProblem() !== null) return false;
    return databases.every((name) => this.#health[name].isStable);
  }

  #handleAnnouncement({
    databases,
    needsZoneCertificate,
    needsRecordedIdentity,
    description,
  }: Capability): void {
    const host = this.#host;
    this.#echoChecksLeft = ECHO_CHECKS_PER_ANNOUNCEMENT;
    const lost = CHECKED_DATABASES.filter((name) => this.#health[name].isLost);
    const missing = lost.filter((name) => databases.includes(name));
    const problems = missing.flatMap((name) => {
      const { failure } = host.connections[name];
      return failure === null ? [] : [`${SCHEMAS[name].name} is unreachable (${failure})`];
    });
    // A transaction that waits for a silent server prevents the handover below. Dropping the connection
    // suspends the scheduler, so that no transaction is in flight at the standby's next announcement.
    if (missing.length > 0) for (const name of lost) this.#health[name].reconnectIfSilent();
    const certificateProblem = needsZoneCertificate ? host.describeCertificateProblem() : null;
    if (certificateProblem !== null) problems.push(certificateProblem);
    if (needsRecordedIdentity && this.#foreignChecks >= FOREIGN_CHECKS_UNTIL_LOST)
      for (const name of host.listForeignDatabases())
        problems.push(`${SCHEMAS[name].name} has another identity`);
    if (problems.length === 0 || host.isCommitting()) return;

    host.onHandover(`releasing the zone lock to a standby that can ${description}: ${problems.join("; ")}`);
    void host.zoneLock.release();
    host.zoneLock.request();
  }
}
