// Who listens to events (server-sent events of the HTML standard). Nobody is waited for: what one has not
// read is kept for them up to a limit, and then they are gone.

import type { Socket } from "node:net";
import { formatResponseHead } from "#daemon/http-server";

/** Listeners at once. */
const MAX_CLIENTS = 256;
/** Bytes that one may leave unread. */
const MAX_BUFFERED_BYTES = 4 * 2 ** 20;
/** Milliseconds between two signs of life; who has not read one when the next one comes has none. */
const HEARTBEAT_INTERVAL_MS = 15_000;

export interface SseEvent {
  /** By which a browser says what it had last; null: it has not all of it yet. */
  readonly id: string | null;
  readonly name: string;
  readonly data: unknown;
}

export class SseClients {
  readonly #listeners = new Set<Socket>();
  readonly #timer = setInterval(() => this.#sendHeartbeat(), HEARTBEAT_INTERVAL_MS);

  get size(): number {
    return this.#listeners.size;
  }

  get isFull(): boolean {
    return this.size >= MAX_CLIENTS;
  }

  /** @param missed what the listener is told first */
  add(listener: Socket, missed: readonly SseEvent[]): void {
    this.#listeners.add(listener);
    listener.once("close", () => this.#listeners.delete(listener));
    listener.write(
      `${formatResponseHead(200, "text/event-stream", [])}retry: 2000\n\n${missed.map(formatSseEvent).join("")}`,
    );
  }

  broadcast(event: SseEvent): void {
    if (this.size === 0) return;
    // All share these bytes.
    const bytes = Buffer.from(formatSseEvent(event));
    for (const listener of this.#listeners)
      if (listener.writableLength + bytes.length > MAX_BUFFERED_BYTES) listener.destroy();
      else listener.write(bytes);
  }

  close(): void {
    clearInterval(this.#timer);
    for (const listener of this.#listeners) listener.destroy();
  }

  #sendHeartbeat(): void {
    for (const listener of this.#listeners)
      if (listener.writableLength > 0) listener.destroy();
      else listener.write(":\n\n");
  }
}

/** JSON has no line breaks, which would end the event. */
function formatSseEvent({ id, name, data }: SseEvent): string {
  return `${id === null ? "" : `id: ${id}\n`}event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}
