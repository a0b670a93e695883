// The clients of the server-sent event stream (see the HTML Standard). Writing to a client never blocks.
// Unread data is buffered, and a client is disconnected if its buffer exceeds a limit.

import type { ServerResponse } from "node:http";
import { writeResponseHead } from "#daemon/http-server";

const MAX_CLIENTS = 256;
/** Limit on unread data per client. */
const MAX_BUFFERED_BYTES = 4 * 2 ** 20;
/**
 * The interval between heartbeats. A client that still has unread data when a heartbeat is sent is
 * disconnected.
 */
const HEARTBEAT_INTERVAL_MS = 15_000;

export interface SseEvent {
  /**
   * The ID that a browser sends to resume after a reconnect. When missed events are replayed, only the last
   * event has an ID.
   */
  readonly id: string | null;
  readonly name: string;
  readonly data: unknown;
}

export class SseClients {
  readonly #listeners = new Set<ServerResponse>();
  readonly #timer: NodeJS.Timeout;

  /** @param createHeartbeat returns the event that shows a client that the server is still working */
  constructor(createHeartbeat: () => SseEvent) {
    this.#timer = setInterval(() => this.#sendHeartbeat(createHeartbeat()), HEARTBEAT_INTERVAL_MS);
  }

  get size(): number {
    return this.#listeners.size;
  }

  get isFull(): boolean {
    return this.size >= MAX_CLIENTS;
  }

  /** @param missed the events that the client missed. They are sent first. */
  add(listener: ServerResponse, missed: readonly SseEvent[]): void {
    this.#listeners.add(listener);
    listener.once("close", () => this.#listeners.delete(listener));
    writeResponseHead(listener, 200, "text/event-stream");
    // A response to HEAD has no body that would send the headers.
    listener.flushHeaders();
    listener.write(`retry: 2000\n\n${missed.map(formatSseEvent).join("")}`);
  }

  broadcast(event: SseEvent): void {
    if (this.size === 0) return;
    // Encode once for all clients.
    const bytes = Buffer.from(formatSseEvent(event));
    for (const listener of this.#listeners)
      if (listener.writableLength + bytes.length > MAX_BUFFERED_BYTES) listener.destroy();
      else listener.write(bytes);
  }

  close(): void {
    clearInterval(this.#timer);
    this.disconnectAll();
  }

  disconnectAll(): void {
    for (const listener of this.#listeners) listener.destroy();
  }

  #sendHeartbeat(heartbeat: SseEvent): void {
    for (const listener of this.#listeners) if (listener.writableLength > 0) listener.destroy();
    this.broadcast(heartbeat);
  }
}

/** Formats an event. Compact JSON contains no newline that could end the `data` field. */
function formatSseEvent({ id, name, data }: SseEvent): string {
  return `${id === null ? "" : `id: ${id}\n`}event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}
