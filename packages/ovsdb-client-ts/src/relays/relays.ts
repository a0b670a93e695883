/**
 * Reading from relays (ovsdb(7), "Relay Service Model"), while locks and transactions are their source's.
 *
 * States, of who feeds the replicas:
 * - relay: one of the relays does, or they are being tried. All of them failed in a row → source.
 * - source: the servers that transactions go to do, for want of a relay. One can be used again (they are
 *   tried about each minute) → relay.
 *
 * Invariant: the replicas follow their feed only while the source is connected too, and from a moment on at
 * which they have all that the source had when both were. A relay that falls back by more than a probe
 * interval is left for the next one.
 */
import { ConnectionError, ProtocolError, RequestError } from "../errors.ts";
import type { Outstanding } from "../replica/monitor.ts";
import { hearOfConversions } from "../replica/rowless.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import { parseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import type { SessionOptions, SessionState } from "../session/types.ts";
import { after, now } from "../support/clock.ts";
import type { WaitOptions } from "../support/wait.ts";
import { areSame, caughtUp } from "./catch-up.ts";

/** Milliseconds that a relay may be behind its source: a probe interval, if there are probes. */
function limitOf(probeInterval = 0): number {
  return probeInterval > 0 ? Math.max(probeInterval, 1000) : 5000;
}

/** Bytes that are more than short answers, which a relay without a source gives as well. */
const MANY_ROWS = 256 * 1024;

/** Default for `ClientOptions.relayRetryInterval`. */
const RETRY_INTERVAL_MS = 64_000;

/** Who feeds replicas, and how far that is behind. */
export interface Feed {
  /** The server that is connected, or was tried last. */
  readonly remote: string | null;
  /** Whether that is a relay, and not the source itself. */
  readonly relayed: boolean;
  /**
   * Milliseconds until it had all that the source had, when that was looked at last; null: it has not been.
   */
  readonly behind: number | null;
}

export interface RelaysOptions {
  readonly relays: readonly string[];
  readonly source: readonly string[];
  readonly timing: Pick<SessionOptions, "probeInterval"> & { readonly relayRetryInterval?: number };
  /** The session that transactions go to. */
  readonly to: Session;
  /** The session that feeds the replicas: on relays, to begin with. */
  readonly from: Session;
  /** Makes a session on the relays that tries each once. */
  readonly probe: () => Session;
  /** What each of the two servers has, if both can be used now; else null. */
  readonly ready: () => { readonly from: DatabaseSchema; readonly to: DatabaseSchema } | null;
  /** Whether one of the replicas has asked the feeding server for something, and has no answer yet. */
  readonly awaits: (what: Outstanding) => boolean;
  /** Has the replicas follow the feeding server, or keeps them from it. */
  readonly admit: (admitted: boolean) => void;
}

export class Relays {
  readonly #options: RelaysOptions;
  /** Milliseconds that a relay may be behind, and between two looks at how far it is. */
  #limit: number;
  readonly #again: number;
  #relayed = true;
  /** When `#relayed` got its value, by `now`. */
  #since = now();
  /** Tries in a row that led to no relay. */
  #failures = 0;
  #before: SessionState = "void";
  #behind: number | null = null;
  /** Aborted when one of the two servers can't be used any more; null while that is so. */
  #run: AbortController | null = null;
  /** Of the next look; undefined during one. */
  #timer: NodeJS.Timeout | undefined;

  constructor(options: RelaysOptions) {
    this.#options = options;
    const { to, from, timing } = options;
    this.#limit = limitOf(timing.probeInterval);
    this.#again = timing.relayRetryInterval ?? RETRY_INTERVAL_MS;
    to.onStateChange(() => this.look());
    from.onStateChange((state) => {
      this.#count(state);
      this.look();
    });
  }

  get feed(): Feed {
    return { remote: this.#options.from.remote, relayed: this.#relayed, behind: this.#behind };
  }

  /** As `Session.setProbeInterval`; from the next look on a relay may be as far behind. */
  setProbeInterval(milliseconds: number): void {
    this.#options.from.setProbeInterval(milliseconds);
    const isSooner = limitOf(milliseconds) < this.#limit;
    this.#limit = limitOf(milliseconds);
    if (isSooner && this.#run !== null && this.#timer !== undefined) this.#watch(this.#run.signal);
  }

  /**
   * Resolves once the feeding server has all that the source had committed before. One that takes too long
   * for that is left, which ends the wait.
   *
   * @throws ConnectionError when a connection is lost; TimeoutError; `signal.reason`.
   */
  async caughtUp(options: WaitOptions = {}): Promise<void> {
    const { to, from, ready } = this.#options;
    const schemas = ready();
    if (schemas === null) {
      const { remote } = from;
      throw new ConnectionError(`${remote}: not connected`, { remote });
    }
    const run = this.#run;
    const leave = (reason: string) => {
      if (run === this.#run) from.forceReconnect(reason);
    };
    const stop = this.#judge(() => leave(`more than ${this.#limit / 1000} s behind its source`));
    const began = now();
    try {
      await caughtUp(to, from, schemas.from, options);
      this.#behind = now() - began;
    } catch (error) {
      // A server that can't be asked is of no more use.
      if (error instanceof RequestError || error instanceof ProtocolError) leave(error.message);
      throw error;
    } finally {
      stop();
    }
  }

  /**
   * Calls a function when the feeding server has had its time to catch up. It is no fault of its own if the
   * source says nothing, to us neither, if replicas have yet to get their first contents, or while many
   * rows arrive that they have asked for since.
   *
   * @returns what ends that
   */
  #judge(late: () => void): () => void {
    const { to, from, awaits } = this.#options;
    let received = from.connection?.received ?? 0;
    const isExcused = () => {
      const before = received;
      received = from.connection?.received ?? 0;
      return awaits("contents") || (awaits("change") && received - before >= MANY_ROWS);
    };
    let over = false;
    let cancel: () => void;
    const wait = () => {
      cancel = after(this.#limit / 2, async () => {
        const answered = await to.request("echo", []).then(
          () => true,
          () => false,
        );
        if (over || !answered) return;
        if (isExcused()) wait();
        else cancel = after(this.#limit / 2, () => (isExcused() ? wait() : late()));
      });
    };
    wait();
    return () => {
      over = true;
      cancel();
    };
  }

  /** To be called when it may have changed whether both servers can be used. */
  look(): void {
    const schemas = this.#options.ready();
    if (schemas === null) {
      if (this.#run === null) return;
      this.#run.abort();
      this.#run = null;
      this.#behind = null;
      clearTimeout(this.#timer);
      this.#timer = undefined;
      this.#options.admit(false);
    } else if (schemas.from.version !== schemas.to.version) {
      // A relay keeps the schema that its source had when it connected there.
      this.#options.from.forceReconnect(`it has version ${schemas.from.version} of the schema`);
    } else if (this.#run === null) {
      this.#run = new AbortController();
      void this.#follow(schemas.to, this.#run.signal);
    }
  }

  /** @param source what the source has now */
  async #follow(source: DatabaseSchema, signal: AbortSignal): Promise<void> {
    try {
      await hearOfConversions(this.#options.to, source);
      await this.caughtUp({ signal });
      const { to, from } = this.#options;
      if (!(await areSame(to, from, source, { signal }))) {
        from.forceReconnect("it has another database than the source");
        return;
      }
    } catch {
      // The next connection leads here again.
      return;
    }
    this.#failures = 0;
    this.#options.admit(true);
    this.#watch(signal);
  }

  /** Looks now and then how far the relay is, or whether there is one again. */
  #watch(signal: AbortSignal): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      async () => {
        this.#timer = undefined;
        try {
          if (this.#relayed) await this.caughtUp({ signal });
          else if (now() - this.#since >= this.#again) await this.#tryRelays(signal);
          if (!signal.aborted) this.#watch(signal);
        } catch {
          // The connection is lost.
        }
      },
      Math.min(this.#limit, this.#again, RETRY_INTERVAL_MS),
    );
    this.#timer.unref();
  }

  async #tryRelays(signal: AbortSignal): Promise<void> {
    this.#since = now();
    const { to, probe, ready } = this.#options;
    const session = probe();
    session.start();
    try {
      const source = ready()?.to;
      if (source === undefined) return;
      const options = { wait: true, timeout: this.#limit, signal };
      const schema = parseSchema(await session.request("get_schema", [source.name], options));
      if (schema.version !== source.version) return;
      // The replicas have a server that is up to date, and don't leave it for one that is not.
      await caughtUp(to, session, source, { timeout: this.#limit, signal });
      if (await areSame(to, session, source, { signal })) this.#use(true);
    } catch {
      // There is none yet.
    } finally {
      await session.close();
    }
  }

  #count(state: SessionState): void {
    const failed = state === "backoff" && this.#before !== "void";
    this.#before = state;
    if (!failed) return;
    this.#failures++;
    // The session is about to choose the next remote itself.
    if (this.#relayed && this.#failures >= this.#options.relays.length)
      queueMicrotask(() => this.#relayed && this.#use(false));
  }

  #use(relayed: boolean): void {
    this.#relayed = relayed;
    this.#since = now();
    this.#failures = 0;
    // That the present connection ends is no failure.
    this.#before = "void";
    const { from, relays, source } = this.#options;
    from.setRemotes(relayed ? relays : source);
  }
}
