/**
 * Implements non-TLS sockets with Bun's native API. On Bun, loading `node:net` and the stream modules would
 * double the run time of a short command.
 */
import { Buffer } from "node:buffer";
import { waitFor } from "../support/wait.ts";
import type { ByteStream } from "./byte-stream.ts";

/** A unix socket path or a TCP endpoint. */
export type SocketAddress = { readonly path: string } | { readonly host: string; readonly port: number };

/** The subset of Bun's socket API used here (https://bun.sh/docs/api/tcp). */
interface BunSockets {
  connect(
    options: ({ readonly unix: string } | { readonly hostname: string; readonly port: number }) & {
      readonly socket: BunHandlers;
    },
  ): Promise<BunSocket>;
}

interface BunSocket {
  /**
   * Returns the number of bytes that the socket accepted, or a negative number if the socket is closed. The
   * caller must write any remaining bytes after the `drain` event.
   */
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
 * @throws Error with the system call's error `code`, as in `node:net`; `signal.reason`.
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
        // An aborted attempt may still establish a connection later. Close that connection.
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

/** Adapts a Bun socket to the Node.js stream interface. */
class BunStream implements ByteStream {
  #socket: BunSocket | null = null;
  readonly #listeners: { [E in keyof Listeners]: Listeners[E][] } = {
    data: [],
    error: [],
    end: [],
    close: [],
  };
  /** Events received before the first "data" listener was added. */
  #bufferedEvents: (() => void)[] | null = [];
  #writeQueue: Buffer[] = [];
  #length = 0;
  #writeCallbacks: (() => void)[] = [];
  #corked = false;
  /**
   * True while the socket's buffer is full. Writing is suspended until the `drain` event, to avoid copying
   * the whole queue on every write.
   */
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
    // As in Node.js, adding a "data" listener starts the delivery of events. Delivery is deferred to a
    // microtask so that the caller can add its other listeners first.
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
