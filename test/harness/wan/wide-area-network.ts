/** TCP proxies that put servers at a distance from one client. They pass TLS through, and need no privileges. */
import { once } from "node:events";
import type { AddressInfo, Server, Socket } from "node:net";
import { connect, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";

/** Large messages are delivered in pieces, so that a slow link is never silent for long. */
const SEGMENT_BYTES = 1460;

/** The link to one server. Changed settings also apply to open connections. */
export interface WanLink {
  /** The remote for the client. */
  readonly remote: string;
  /** The server's remote. A change applies only to new connections. */
  target: string;
  roundTripMs: number;
  /** The rate limit for each connection and direction. Default: infinite. */
  bytesPerSecond: number;
  /** The data that the client has sent on each connection that it opened since `resetCounters`. */
  connections: { sent: string }[];
}

/** Delivers the data of one direction of a connection in order. */
class DelayLine {
  readonly #link: WanLink;
  #busyUntil: number;
  #queue = Promise.resolve();

  constructor(link: WanLink) {
    this.#link = link;
    // Delay the first data by one round trip to simulate the TCP handshake, which completes at once on the
    // local host.
    this.#busyUntil = performance.now() + link.roundTripMs;
  }

  send(data: Buffer, deliver: (segment: Buffer) => void): void {
    const size = Number.isFinite(this.#link.bytesPerSecond) ? SEGMENT_BYTES : data.length;
    for (let start = 0; start < data.length; start += size) {
      const segment = data.subarray(start, start + size);
      this.schedule(segment.length, () => deliver(segment));
    }
  }

  schedule(bytes: number, action: () => void): void {
    const { roundTripMs, bytesPerSecond } = this.#link;
    this.#busyUntil = Math.max(this.#busyUntil, performance.now()) + (1000 * bytes) / bytesPerSecond;
    const arrival = this.#busyUntil + roundTripMs / 2;
    this.#queue = this.#queue.then(async () => {
      const remaining = arrival - performance.now();
      if (remaining > 0) await delay(remaining, undefined, { ref: false });
      action();
    });
  }
}

export class WideAreaNetwork {
  readonly links: WanLink[] = [];
  readonly #listeners: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #clock = { roundTrips: 0 };

  /**
   * The longest chain of round trips, over all links, in which each started after the previous one had ended. This is
   * a logical clock, so CPU time does not count. It needs a latency well above the time that the client takes to send
   * a batch of parallel requests.
   */
  get roundTrips(): number {
    return this.#clock.roundTrips;
  }

  /** Adds a link without latency to `tcp:127.0.0.1:PORT` or `ssl:127.0.0.1:PORT`. */
  async addLink(target: string): Promise<WanLink> {
    const [scheme, host] = target.split(":");
    const options = { noDelay: true, allowHalfOpen: true };
    const listener = createServer(options).listen(0, host);
    this.#listeners.push(listener);
    await once(listener, "listening");
    const remote = `${scheme}:${host}:${(listener.address() as AddressInfo).port}`;
    const link: WanLink = {
      remote,
      target,
      roundTripMs: 0,
      bytesPerSecond: Number.POSITIVE_INFINITY,
      connections: [],
    };
    listener.on("connection", (client) =>
      this.#relay(link, client, connect({ ...options, host, port: Number(link.target.split(":")[2]) })),
    );
    this.links.push(link);
    return link;
  }

  /** Sets the round-trip time of the `distant` links, and removes the latency of the others. */
  setLatency(roundTripMs: number, distant: readonly WanLink[] = this.links): void {
    for (const link of this.links) link.roundTripMs = distant.includes(link) ? roundTripMs : 0;
  }

  /** Starts a new measurement, which ignores the connections that are already open. */
  resetCounters(): void {
    this.#clock = { roundTrips: 0 };
    for (const link of this.links) link.connections = [];
  }

  close(): void {
    for (const listener of this.#listeners) listener.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #relay(link: WanLink, client: Socket, server: Socket): void {
    const [clock, record] = [this.#clock, { sent: "" }];
    link.connections.push(record);
    const [outbound, inbound] = [this.#openLine(link, client, server), this.#openLine(link, server, client)];
    const handshake = clock.roundTrips + 1;
    let lastRequest = handshake;
    client.on("data", (data: Buffer) => {
      record.sent += data.toString("latin1");
      const request = Math.max(clock.roundTrips, handshake) + 1;
      outbound.send(data, (segment) => {
        lastRequest = request;
        server.write(segment);
      });
    });
    server.on("data", (data: Buffer) => {
      const reply = lastRequest;
      inbound.send(data, (segment) => {
        if (!client.readableEnded) clock.roundTrips = Math.max(clock.roundTrips, reply);
        client.write(segment);
      });
    });
  }

  /** Creates the line from `source` to `sink`, which also carries the end of the stream. */
  #openLine(link: WanLink, source: Socket, sink: Socket): DelayLine {
    const line = new DelayLine(link);
    this.#sockets.add(source);
    source.on("end", () => line.schedule(0, () => sink.end()));
    source.on("error", () => line.schedule(0, () => sink.destroySoon()));
    source.on("close", () => this.#sockets.delete(source));
    return line;
  }
}
