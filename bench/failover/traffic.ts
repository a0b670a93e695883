/** One-way UDP streams between two VMs. This process owns both sockets, so all times come from one clock. */
import type { Socket } from "node:dgram";
import { createSocket } from "node:dgram";
import { closeSync, openSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import koffi from "koffi";
import type { Vm } from "#test/e2e/icctl/redundant-gateways";
import type { Namespace } from "#test/e2e/namespaces";

const SEND_INTERVAL_MS = 10;
const UDP_PORT = 5001;
/** Traffic is steady when packets have arrived for this long without a gap. */
const STEADY_MS = 500;
/** The longest gap between two packets that counts as scheduling jitter. A longer gap counts as an outage. */
const MAX_JITTER_MS = 100;

const libc = koffi.load(null);
const setns = libc.func("int setns(int fd, int nstype)");
const socket = libc.func("int socket(int domain, int type, int protocol)");
const bind = libc.func("int bind(int fd, void *address, uint32_t length)");
const setsockopt = libc.func("int setsockopt(int fd, int level, int name, int *value, uint32_t length)");
const [AF_INET, SOCK_DGRAM, SOCK_CLOEXEC, SOL_SOCKET, SO_NO_CHECK] = [2, 2, 0x80000, 1, 11];

/**
 * Opens a UDP socket in another network namespace. A socket always stays in the namespace where it was
 * opened.
 */
function openSocket(namespace: Namespace): Socket {
  const original = openSync("/proc/self/ns/net", "r");
  const target = openSync(`/proc/${namespace.pid}/ns/net`, "r");
  const fd: number = setns(target, 0) === 0 ? socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
  const restored = setns(original, 0) === 0;
  closeSync(target);
  closeSync(original);
  // Disable UDP checksums. A veth interface offloads checksum calculation, and the OVS userspace datapath
  // does not fill in the missing checksums.
  const configured = setsockopt(fd, SOL_SOCKET, SO_NO_CHECK, [1], 4) === 0;
  // A struct sockaddr_in for 0.0.0.0.
  const address = Buffer.alloc(16);
  address.writeUInt16LE(AF_INET, 0);
  address.writeUInt16BE(UDP_PORT, 2);
  if (!restored || !configured || bind(fd, address, address.length) !== 0)
    throw new Error(
      `cannot open a socket in the namespace of process ${namespace.pid}: errno ${koffi.errno()}`,
    );
  return createSocket("udp4").bind({ fd });
}

/**
 * Sends 100 packets per second in each direction until it is stopped. All timestamps come from
 * `performance.now()`.
 */
export class Traffic {
  readonly #sockets: Socket[] = [];
  /** Arrival times for each direction. */
  readonly #arrivals: number[][] = [];
  /** The sequence numbers of the packets that each VM has received. */
  readonly #received: Set<number>[] = [];
  readonly #timer: NodeJS.Timeout;
  #nextSequence = 0;

  constructor(first: Vm, second: Vm) {
    for (const { namespace } of [first, second]) {
      const arrivals: number[] = [];
      this.#arrivals.push(arrivals);
      const received = new Set<number>();
      this.#received.push(received);
      const udp = openSocket(namespace).on("message", (payload) => {
        arrivals.push(performance.now());
        received.add(Number(payload.toString()));
      });
      this.#sockets.push(udp);
    }
    this.#timer = setInterval(() => {
      const payload = String(this.#nextSequence++);
      this.#sockets[0]?.send(payload, UDP_PORT, second.address);
      this.#sockets[1]?.send(payload, UDP_PORT, first.address);
    }, SEND_INTERVAL_MS);
  }

  /**
   * Waits until traffic is steady in both directions. Returns the longest gap in either direction after the
   * time `since`, in milliseconds. Returns Infinity if traffic does not become steady within `timeoutMs`.
   */
  async measureOutage(since: number, timeoutMs: number): Promise<number> {
    for (;;) {
      await delay(5 * SEND_INTERVAL_MS);
      const steadySince = performance.now() - STEADY_MS;
      if (steadySince < since) continue;
      if (this.#longestGap(steadySince) <= MAX_JITTER_MS) return this.#longestGap(since);
      if (steadySince > since + timeoutMs) return Infinity;
    }
  }

  /**
   * Waits until traffic is steady in both directions.
   * @throws Error if traffic does not become steady within `timeoutMs`.
   */
  async waitUntilSteady(timeoutMs: number): Promise<void> {
    if ((await this.measureOutage(performance.now(), timeoutMs)) === Infinity)
      throw new Error(`no steady traffic after ${timeoutMs / 1000} s`);
  }

  /** Counts the packets that were sent while `task` ran and did not reach the first and the second VM. */
  async countLostPackets(task: () => Promise<void>): Promise<number[]> {
    const first = this.#nextSequence;
    await task();
    const sent = Array.from({ length: this.#nextSequence - first }, (_, n) => first + n);
    // Allow the packets in flight to arrive.
    await delay(MAX_JITTER_MS);
    return this.#received.map((received) => sent.filter((sequence) => !received.has(sequence)).length);
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const udp of this.#sockets) udp.close();
  }

  #longestGap(since: number): number {
    let longest = 0;
    for (const arrivals of this.#arrivals) {
      let previous = since;
      for (const time of [...arrivals.filter((arrival) => arrival > since), performance.now()]) {
        longest = Math.max(longest, time - previous);
        previous = time;
      }
    }
    return longest;
  }
}
