/**
 * The other side of hand-over.ts, in the large program: its first connection is the one that the small
 * program had. What this one asks for was asked for already, in the same words, and the answers are at hand.
 */
import { closeSync, readFileSync } from "node:fs";

/** As far as it is used here (https://bun.sh/docs/api/tcp). */
interface Socket {
  write(bytes: Uint8Array): number;
  setNoDelay(noDelay: boolean): boolean;
  terminate(): void;
}

interface Options {
  readonly unix?: string;
  readonly hostname?: string;
  readonly port?: number;
  readonly socket: { readonly data: (socket: Socket, chunk: Uint8Array) => void };
}

declare const Bun: {
  connect: (options: Options | (Pick<Options, "socket"> & { readonly fd: number })) => Promise<Socket>;
};

interface Turn {
  readonly sent: Uint8Array;
  readonly received: Uint8Array;
}

/**
 * Has the next connection, if it is to the same address, go on where the small program was.
 *
 * @param handed the version of that program, the descriptors of the connection and of what was said on it,
 *   and the address
 */
export function takeOver(handed: string): void {
  const [, version, connection, conversation, address] = /^(\S+) (\d+) (\d+) (.*)$/s.exec(handed) ?? [];
  if (version === undefined) return;
  const turns = turnsOf(readFileSync(Number(conversation)));
  closeSync(Number(conversation));
  const { connect } = Bun;
  Bun.connect = async (options) => {
    Bun.connect = connect;
    const isSame = "fd" in options || address === (options.unix ?? `${options.hostname}:${options.port}`);
    // Of two versions the one may ask for something else than the other.
    if (isSame && version === __OVN_IC_TOOLS_VERSION__)
      return await Resumed.open(connect, Number(connection), turns, options.socket);
    closeSync(Number(connection));
    return await connect(options);
  };
}

function turnsOf(text: Uint8Array): Turn[] {
  const end = text.indexOf(10);
  const lengths: unknown = JSON.parse(new TextDecoder().decode(text.subarray(0, end)));
  let at = end + 1;
  const take = (length: unknown) => {
    const bytes = text.subarray(at, at + Number(length));
    at += bytes.length;
    return bytes;
  };
  return (Array.isArray(lengths) ? lengths : []).map(([sent, received]) => ({
    sent: take(sent),
    received: take(received),
  }));
}

/** A socket on which the first turns have been. */
class Resumed implements Socket {
  readonly #turns: Turn[];
  readonly #tell: (bytes: Uint8Array) => void;
  /** What has come since, which is the answer to the last turn's. */
  readonly #arrived: Uint8Array[] = [];
  #socket: Socket | null = null;
  /** How much of the first turn has been asked for once more. */
  #asked = 0;

  private constructor(turns: Turn[], tell: (bytes: Uint8Array) => void) {
    this.#turns = turns;
    this.#tell = tell;
  }

  static async open(
    connect: typeof Bun.connect,
    fd: number,
    turns: Turn[],
    handlers: Options["socket"],
  ): Promise<Socket> {
    const resumed: Resumed = new Resumed(turns, (bytes) => handlers.data(resumed, bytes));
    const data = (_: Socket, bytes: Uint8Array) => resumed.#receive(bytes);
    resumed.#socket = await connect({ fd, socket: { ...handlers, data } });
    return resumed;
  }

  write(bytes: Uint8Array): number {
    let at = 0;
    for (let turn = this.#turns[0]; turn !== undefined && at < bytes.length; turn = this.#turns[0]) {
      const length = Math.min(bytes.length - at, turn.sent.length - this.#asked);
      const before = turn.sent.subarray(this.#asked, this.#asked + length);
      // The answers would be to another question: better none.
      if (Buffer.compare(bytes.subarray(at, at + length), before) !== 0) {
        this.terminate();
        return -1;
      }
      this.#asked += length;
      at += length;
      if (this.#asked < turn.sent.length) break;
      this.#turns.shift();
      this.#asked = 0;
      const { received } = turn;
      queueMicrotask(() => this.#answer(received));
    }
    return at < bytes.length ? at + Math.max(0, this.#socket?.write(bytes.subarray(at)) ?? 0) : at;
  }

  setNoDelay(noDelay: boolean): boolean {
    return this.#socket?.setNoDelay(noDelay) ?? false;
  }

  terminate(): void {
    this.#socket?.terminate();
  }

  #answer(received: Uint8Array): void {
    this.#tell(received);
    if (this.#turns.length > 0) return;
    for (const bytes of this.#arrived.splice(0)) this.#tell(bytes);
  }

  #receive(bytes: Uint8Array): void {
    // Bun lends the bytes only.
    if (this.#turns.length > 0) this.#arrived.push(bytes.slice());
    else this.#tell(bytes);
  }
}
