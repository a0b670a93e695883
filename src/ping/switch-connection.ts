import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { connect } from "node:net";
import { RequestError } from "ovsdb-client-ts";
import { Connection } from "ovsdb-client-ts/internal";
import { ProblemError } from "#core/util/problem";
import { getErrno } from "#core/util/system-error";
import { getOvsRunPath } from "./local-gateway.ts";
import { encodeHandshake, encodeMessage, MESSAGE_TYPES, OPENFLOW_HEADER_BYTES } from "./openflow.ts";

const MULTIPART_HEADER_BYTES = 16;

/**
 * Persistent connections to the OpenFlow socket of a bridge and to the control socket of ovs-vswitchd. After
 * the first connection failure, every request throws a ProblemError.
 */
export class SwitchConnection {
  readonly bridge: string;
  readonly #timeout: number;
  readonly #openflow: Socket;
  readonly #controlSocket: Socket;
  readonly #control: Connection;
  readonly #onPacket: (message: Buffer) => void;
  readonly #barriers: { readonly results: Buffer[]; readonly resolve: () => void }[] = [];
  #unread: Buffer = Buffer.alloc(0);
  #failure: ProblemError | null = null;

  /**
   * @param timeout the time limit for each request, in milliseconds
   * @param onPacket receives each packet-in message
   * @throws ProblemError if the pidfile of ovs-vswitchd is unreadable
   */
  constructor(bridge: string, timeout: number, onPacket: (message: Buffer) => void) {
    this.bridge = bridge;
    this.#timeout = timeout;
    this.#onPacket = onPacket;
    const path = this.#findControlSocket();
    this.#controlSocket = this.#connect(path);
    this.#control = new Connection(this.#controlSocket, {}, { remote: path });
    this.#openflow = this.#connect(getOvsRunPath(`${bridge}.mgmt`));
    this.#openflow.on("data", (data: Buffer) => this.#receive(data)).write(Buffer.concat(encodeHandshake()));
  }

  /** Sends OpenFlow messages, and waits until ovs-vswitchd has executed them. Returns the results of queries. */
  async execute(messages: readonly Buffer[]): Promise<Buffer[]> {
    const results: Buffer[] = [];
    if (this.#failure === null) {
      const timer = setTimeout(() => this.#fail("timed out"), this.#timeout);
      this.#openflow.write(Buffer.concat([...messages, encodeMessage("barrierRequest")]));
      await new Promise<void>((resolve) => this.#barriers.push({ results, resolve }));
      clearTimeout(timer);
    }
    if (this.#failure !== null) throw this.#failure;
    return results;
  }

  /** Runs a command of ovs-vswitchd(8), and returns its output. */
  async appctl(command: string, ...args: string[]): Promise<string> {
    try {
      return String(await this.#control.request(command, args, { timeout: this.#timeout }));
    } catch (error) {
      throw error instanceof RequestError ? this.#createError(error) : this.#fail(error);
    }
  }

  /** Closes both sockets. */
  close(): void {
    this.#fail("connection closed");
  }

  #findControlSocket(): string {
    try {
      return getOvsRunPath(
        `ovs-vswitchd.${Number(readFileSync(getOvsRunPath("ovs-vswitchd.pid"), "utf8"))}.ctl`,
      );
    } catch (error) {
      throw this.#createError(error);
    }
  }

  #connect(path: string): Socket {
    return connect({ path })
      .on("error", (error) => this.#fail(error))
      .on("close", () => this.close());
  }

  #receive(data: Buffer): void {
    this.#unread = Buffer.concat([this.#unread, data]);
    while (this.#failure === null && this.#unread.length >= OPENFLOW_HEADER_BYTES) {
      const length = this.#unread.readUInt16BE(2);
      if (length > this.#unread.length) return;
      if (length < OPENFLOW_HEADER_BYTES) this.#fail("invalid OpenFlow message");
      else this.#handleMessage(this.#unread.subarray(0, length));
      this.#unread = this.#unread.subarray(length);
    }
  }

  #handleMessage(message: Buffer): void {
    switch (message[1]) {
      case MESSAGE_TYPES.packetIn:
        this.#onPacket(message);
        break;
      case MESSAGE_TYPES.multipartReply:
        this.#barriers[0]?.results.push(message.subarray(MULTIPART_HEADER_BYTES));
        break;
      case MESSAGE_TYPES.barrierReply:
        this.#barriers.shift()?.resolve();
        break;
      case MESSAGE_TYPES.echoRequest:
        this.#openflow.write(Buffer.from(message).fill(MESSAGE_TYPES.echoReply, 1, 2));
        break;
      case MESSAGE_TYPES.error:
        this.#fail(`OpenFlow error 0x${message.subarray(OPENFLOW_HEADER_BYTES).toString("hex", 0, 4)}`);
    }
  }

  #fail(cause: unknown): ProblemError {
    this.#failure ??= this.#createError(cause);
    this.#openflow.destroy();
    this.#controlSocket.destroy();
    for (const { resolve } of this.#barriers.splice(0)) resolve();
    return this.#failure;
  }

  #createError(cause: unknown): ProblemError {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const hint =
      getErrno(cause) === "EACCES"
        ? "run this command as root"
        : `check that ovs-vswitchd is running and has the bridge ${this.bridge}, and check its log`;
    return new ProblemError(`request to ovs-vswitchd failed: ${reason}`, { code: "failed", hints: [hint] });
  }
}
