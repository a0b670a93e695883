/**
 * What this program can't do, or not quickly, the large one beside it does: it takes the place of this
 * process, and begins anew. That must not be once something was done that can't be done twice.
 *
 * If it was a long answer that decided it, the connection goes along, with all that was said on it: a server
 * makes such an answer once only (take-over.ts).
 */
import { Buffer } from "./node/buffer.ts";
import { system, WRITABLE } from "./system.ts";

/** Requests that change nothing. */
const HARMLESS = /^\{"method":"(?:echo|get_schema|monitor\w*|set_db_change_aware)"/;

/**
 * What a program that begins anew would not say: a probe, which the clock has asked for, and the name of a
 * monitor that followed another one.
 */
const UNREPEATABLE = /"method":"echo"|"monitor (?!1")/;

/** Bytes from which on a compiler pays, which the large program has, though it takes longer to start. */
const LARGE = 50_000;

let mayBegin = true;
let received = 0;
/** Whether the log has said something. Who took over would repeat it, and that is not worth the speed. */
let hasLogged = false;
/** What the log has said before anything was waited for: who takes over says it again. */
let held: Uint8Array[] | null = [];

/** Whether a request may be sent twice. */
export function isHarmless(request: string): boolean {
  return HARMLESS.test(request);
}

/** Says that this program has done something that must not be done twice. */
export function stay(): void {
  mayBegin = false;
}

/** What was said on a connection, in turns: what was sent, and what came then. */
export class Conversation {
  readonly #address: string;
  readonly #turns: { readonly sent: Uint8Array[]; readonly received: Uint8Array[] }[] = [];

  constructor(address: string) {
    this.#address = address;
  }

  sent(bytes: Uint8Array): void {
    if (!mayBegin) return;
    const last = this.#turns.at(-1);
    if (last === undefined || last.received.length > 0) this.#turns.push({ sent: [bytes], received: [] });
    else last.sent.push(bytes);
  }

  /** Hands over if that was much. */
  received(bytes: Uint8Array, descriptor: number): void {
    if (!mayBegin || hasLogged) {
      // Nobody will hear of it, and a line may wait for days.
      this.#turns.length = 0;
      return;
    }
    this.#turns.at(-1)?.received.push(bytes);
    received += bytes.length;
    if (received <= LARGE) return;
    const said = system.decode(Buffer.concat(this.#turns.flatMap(({ sent }) => sent)));
    if (UNREPEATABLE.test(said)) system.handOver();
    system.handOver(__OVN_IC_TOOLS_VERSION__, descriptor, this.#text(), this.#address);
  }

  /** A line with the lengths of all turns, and then their bytes. */
  #text(): Uint8Array {
    const turns = this.#turns.map(({ sent, received }) => [Buffer.concat(sent), Buffer.concat(received)]);
    const lengths = turns.map((turn) => turn.map(({ length }) => length));
    return Buffer.concat([Buffer.from(`${JSON.stringify(lengths)}\n`), ...turns.flat()]);
  }
}

/** Stands for any function or class that is not here. */
export function lacking(): never {
  if (!mayBegin) throw new Error("this is not to be had after a transaction was sent");
  return system.handOver();
}

/** Writes to stdout or stderr. @returns how many bytes were taken */
export function print(descriptor: number, bytes: Uint8Array): number {
  if (descriptor === 1) stay();
  else if (held !== null) return held.push(bytes) && bytes.length;
  else hasLogged = true;
  return system.write(descriptor, bytes);
}

/** Writes what was held back: nobody takes over soon. */
export function release(): void {
  const all = held ?? [];
  held = null;
  hasLogged ||= all.length > 0;
  for (const bytes of all) writeWhole(2, bytes);
}

function writeWhole(descriptor: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length; ) {
    try {
      at += system.write(descriptor, bytes.subarray(at));
    } catch (error) {
      if (!(error instanceof Error && "code" in error) || error.code !== "EAGAIN") return;
      system.poll(new Int32Array([descriptor, WRITABLE]), -1);
    }
  }
}
