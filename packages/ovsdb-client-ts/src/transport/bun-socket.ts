/**
 * Plain sockets where the runtime is Bun, by its own interface: there `node:net`, and the streams that it is
 * made of, take as long to load as all else that a short command does.
 */
import { Buffer } from "node:buffer";
import { waitFor } from "../support/wait.ts";
import type { ByteStream } from "./byte-stream.ts";

/** Where a plain socket leads to. */
export type SocketAddress = { readonly path: string } | { readonly host: string; readonly port: number };

/** As far as it is used here (https://bun.sh/docs/api/tcp). */
interface BunSockets {
  connect(
    options: ({ readonly unix: string } | { readonly hostname: string; readonly port: number }) & {
      readonly socket: BunHandlers;
    },
  ): Promise<BunSocket>;
}

interface BunSocket {
  /** @returns how many bytes were taken; the others may be offered again after `drain`. Negative: closed. */
  write(bytes: Uint8Array): number;
  setNoDelay(noDelay: boolean): boolean;
  terminate(): void;
}

interface BunHandlers {
  data(socket: BunSocket, chunk: Uint8Array): void;
  drain(socket: BunSocket): void;
  end(socket: BunSocket): void;
  close(socket: BunSocket, error?: Error | null): void;
  error(socket: BunSocket, error: Error): void;
}

declare const Bun: BunSockets;

/**
 * Connects without TLS.
 *
 * @throws Error with the `code` of the system call, as `node:net` emits it; `signal.reason`.
 */
export async function connectWithBun(address: SocketAddress, signal?: AbortSignal): Promise<ByteStream> {
  signal?.throwIfAborted();
  const stream = new BunStream();
  const where = "path" in address ? { unix: address.path } : { hostname: address.host, port: address.port };
  const connecting = Bun.connect({ ...where, socket: stream.handlers }).then((socket) => {
    if ("host" in address) socket.setNoDelay(true);
    stream.opened(socket);
  });
  return waitFor<ByteStream>(
    { signal },
    {
      listen: (resolve, reject) => {
        connecting.then(() => resolve(stream), reject);
        // What comes too late is of no use to anybody.
        return () => signal?.aborted === true && stream.destroy();
      },
    },
  );
}

type Listeners = {
  data: (chunk: Buffer) => void;
  error: (error: Error) => void;
  end: () => void;
  close: () => void;
};

/** A socket of Bun's with the manners of a Node stream. */
class BunStream implements ByteStream {
  #socket: BunSocket | null = null;
  readonly #listeners: { [E in keyof Listeners]: Listeners[E][] } = {
    data: [],
    error: [],
    end: [],
    close: [],
  };
  /** What happened before anybody listened. */
  #bufferedEvents: (() => void)[] | null = [];
  #writeQueue: Buffer[] = [];
  #length = 0;
  #writeCallbacks: (() => void)[] = [];
  #corked = false;
  /** Whether the socket takes no more until `drain`. To offer it all again each time would copy it, too. */
  #full = false;
  #destroyed = false;

  readonly handlers: BunHandlers = {
    data: (_, chunk) => this.#dispatch(() => this.#emitData(chunk)),
    drain: () => {
      this.#full = false;
      this.#flush();
    },
    end: () => this.#dispatch(() => this.#emit("end")),
    close: (_, error) =>
      this.#dispatch(() => {
        if (error instanceof Error) for (const listener of this.#listeners.error) listener(error);
        this.#emit("close");
      }),
    error: (_, error) =>
      this.#dispatch(() => {
        for (const listener of this.#listeners.error) listener(error);
      }),
  };

  opened(socket: BunSocket): void {
    this.#socket = socket;
    if (this.#destroyed) socket.terminate();
  }

  get writableLength(): number {
    return this.#length;
  }

  on<E extends keyof Listeners>(event: E, listener: Listeners[E]): this {
    this.#listeners[event].push(listener);
    // As with a Node stream, who listens for data sets it flowing; the other listeners come in the same turn.
    if (event === "data" && this.#bufferedEvents !== null) queueMicrotask(() => this.#flushBufferedEvents());
    return this;
  }

  write(text: string, onFlushed?: () => void): void {
    const bytes = Buffer.from(text);
    this.#writeQueue.push(bytes);
    this.#length += bytes.length;
    if (onFlushed !== undefined) this.#writeCallbacks.push(onFlushed);
    if (!this.#corked) this.#flush();
  }

  cork(): void {
    this.#corked = true;
  }

  uncork(): void {
    this.#corked = false;
    this.#flush();
  }

  destroy(): void {
    this.#destroyed = true;
    this.#bufferedEvents = null;
    for (const listeners of Object.values(this.#listeners)) listeners.length = 0;
    this.#socket?.terminate();
  }

  #flush(): void {
    if (this.#full || this.#writeQueue.length === 0) return;
    const bytes = this.#writeQueue.length === 1 ? this.#writeQueue[0] : Buffer.concat(this.#writeQueue);
    if (bytes === undefined) return;
    const taken = Math.max(0, this.#socket?.write(bytes) ?? 0);
    this.#length = bytes.length - taken;
    this.#writeQueue = this.#length === 0 ? [] : [bytes.subarray(taken)];
    this.#full = this.#length > 0;
    if (this.#full) return;
    const callbacks = this.#writeCallbacks;
    this.#writeCallbacks = [];
    for (const callback of callbacks) callback();
  }

  #dispatch(what: () => void): void {
    if (this.#bufferedEvents === null) what();
    else this.#bufferedEvents.push(what);
  }

  #flushBufferedEvents(): void {
    const early = this.#bufferedEvents ?? [];
    this.#bufferedEvents = null;
    for (const callback of early) callback();
  }

  #emitData(chunk: Uint8Array): void {
    const buffer = Buffer.isBuffer(chunk) ? chunk : Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    for (const listener of this.#listeners.data) listener(buffer);
  }

  #emit(event: "end" | "close"): void {
    for (const listener of this.#listeners[event]) listener();
  }
}
