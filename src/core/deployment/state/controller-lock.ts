import type { TlsOptions } from "ovsdb-client-ts";
import { isJsonObject, OvsdbError, Session, TimeoutError } from "ovsdb-client-ts";
import { SCHEMAS, ZONE_LOCK } from "#core/model/index";

/** A zone's SB database. */
export interface ControllerProbeOptions {
  readonly remotes: string;
  readonly tls: TlsOptions;
  /** The time limit for connecting and for the reply, in milliseconds. */
  readonly timeout: number;
}

/** The time limit for connecting to one server. A TLS handshake with a busy server can take seconds. */
const CONNECT_TIMEOUT_MS = 5000;
/** The SB lock that serializes probes. Controllers never request this lock. */
const PROBE_LOCK = "ovn_ic_probe";
/**
 * How long to wait for another probe to finish. If the other probe takes longer, it is assumed to be
 * suspended.
 */
const PROBE_LOCK_TIMEOUT_MS = 2000;

/**
 * Checks whether a controller holds the zone lock in SB. This works with OVN's controller on every release and
 * writes nothing.
 *
 * OVSDB cannot query a lock, so the function requests it (RFC 7047 §4.1.8). The `lock` and `unlock` requests
 * are sent in one write, so that a starting controller is not delayed even if this process is suspended.
 * Probes run one at a time, because a probe would otherwise mistake another probe for a controller. In a
 * cluster, each server has its own locks, and controllers connect to the leader.
 *
 * @returns null if the server or the cluster's leader cannot be reached
 */
export async function isControllerRunning({
  remotes,
  tls,
  timeout,
}: ControllerProbeOptions): Promise<boolean | null> {
  const session = new Session({
    remotes,
    tls,
    database: SCHEMAS.sb.name,
    leaderOnly: true,
    retry: false,
    connectTimeout: Math.min(timeout, CONNECT_TIMEOUT_MS),
  });
  try {
    session.start();
    const connection = await session.whenUp({ timeout });
    await session
      .lock(PROBE_LOCK)
      .acquire({ timeout: Math.min(timeout, PROBE_LOCK_TIMEOUT_MS) })
      .catch((error: unknown) => {
        if (!(error instanceof TimeoutError)) throw error;
      });
    const [reply] = await connection.sendBatch(() =>
      Promise.all(["lock", "unlock"].map((method) => connection.request(method, [ZONE_LOCK], { timeout }))),
    );
    return isJsonObject(reply) && typeof reply.locked === "boolean" ? !reply.locked : null;
  } catch (error) {
    if (error instanceof OvsdbError) return null;
    throw error;
  } finally {
    await session.close();
  }
}
