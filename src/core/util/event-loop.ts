import { setImmediate } from "node:timers/promises";

/**
 * Lets the event loop poll for I/O during a long computation. A server closes a TCP or TLS connection that does not
 * reply to its inactivity probe, and thereby releases the connection's locks (ovsdb-server(7) §4.1.11).
 */
export async function yieldToIo(): Promise<void> {
  // After an I/O callback, the first immediate runs before the next poll.
  await setImmediate();
  await setImmediate();
}
