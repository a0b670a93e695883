import type { TlsOptions } from "ovsdb-client-ts";
import { isJsonObject, OvsdbClient, OvsdbError } from "ovsdb-client-ts";
import { ZONE_LOCK } from "../controller/index.ts";
import { SCHEMAS } from "../model/index.ts";

/** The SB of a zone. */
export interface ControllerProbeOptions {
  readonly remotes: string;
  readonly tls: TlsOptions;
  /** The time limit for connecting and for the reply, in milliseconds. */
  readonly timeout: number;
}

/**
 * Checks whether a controller holds the zone lock in SB. This works with OVN's controller on every release and
 * writes nothing.
 *
 * OVSDB cannot query a lock, so the function requests it (RFC 7047 §4.1.8). It sends `unlock` without waiting
 * for the reply, so that a starting controller is not delayed even if this process is suspended. In a cluster,
 * each server has its own locks, and controllers connect to the leader.
 *
 * @returns null if the server cannot be reached
 */
export async function isControllerRunning({
  remotes,
  tls,
  timeout,
}: ControllerProbeOptions): Promise<boolean | null> {
  const client = new OvsdbClient({ remotes, tls, schema: SCHEMAS.sb, leaderOnly: true, retry: false });
  try {
    client.start();
    await client.session.whenUp({ timeout });
    const [reply] = await Promise.all(
      ["lock", "unlock"].map((method) => client.session.request(method, [ZONE_LOCK], { timeout })),
    );
    return isJsonObject(reply) && typeof reply.locked === "boolean" ? !reply.locked : null;
  } catch (error) {
    if (error instanceof OvsdbError) return null;
    throw error;
  } finally {
    await client.close();
  }
}
