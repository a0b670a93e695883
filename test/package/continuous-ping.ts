/** Pings an address in the background, and counts the requests that get no reply. */
import { readFileSync } from "node:fs";
import type { Namespace } from "../e2e/namespaces.ts";
import { DATAPLANE_TIMEOUT_MS } from "../e2e/zones.ts";
import { ChildDaemon } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

const INTERVAL_SECONDS = 0.1;
/** The number of further replies after which an earlier request counts as lost rather than as late. */
const SETTLING_REPLIES = 10;

export interface PingCounts {
  readonly sent: number;
  readonly lost: number;
}

export class ContinuousPing {
  readonly #ping: ChildDaemon;
  readonly #log: string;
  /** The sequence number of the last request that has been counted. */
  #counted = 0;

  constructor(source: Namespace, address: string, log: string) {
    this.#log = log;
    this.#ping = new ChildDaemon(source.inside(["ping", "-n", "-i", String(INTERVAL_SECONDS), address]), log);
  }

  /**
   * Counts the requests since the previous call.
   *
   * @throws Error if the replies have stopped.
   */
  async count(): Promise<PingCounts> {
    const before = this.#readReplies().length;
    const hasSettled = () => this.#readReplies().length > before + SETTLING_REPLIES;
    await waitUntil(hasSettled, "the ping gets replies", DATAPLANE_TIMEOUT_MS);
    const replies = this.#readReplies();
    const [first, last] = [this.#counted + 1, replies[before] ?? 0];
    const received = new Set(replies.filter((number) => number >= first && number <= last));
    this.#counted = last;
    const sent = last - first + 1;
    return { sent, lost: sent - received.size };
  }

  stop(): Promise<void> {
    return this.#ping.kill();
  }

  #readReplies(): number[] {
    const lines = readFileSync(this.#log, "utf8").matchAll(/bytes from .* icmp_seq=(\d+) /g);
    return [...lines].map(([, number]) => Number(number));
  }
}
