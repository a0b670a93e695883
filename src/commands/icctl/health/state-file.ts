/** Reads and atomically replaces a file of the state directory. A failure is logged, and never stops the monitor. */
import { constants } from "node:fs";
import { access, mkdir, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { removeTemporaryFiles, replaceFile } from "#commands/icctl/files/replace-file";
import { readRegularFile } from "#core/util/regular-file";
import { describeErrno, getErrno } from "#core/util/system-error";
import { getStateDirectory } from "./state-directory.ts";

/** The minimum pause after a failed write. */
const RETRY_DELAY_MS = 10_000;

/** The text of a state file. */
export interface EncodedState {
  /** null removes the file. */
  readonly text: string | null;
  /** The part of the content that exceeds the file's limits, such as `2 sets of lost paths`. */
  readonly omitted?: string | undefined;
}

/** One kind of state file. */
export interface StateFormat<T> {
  /** The end of the file's name, without a dot. */
  readonly extension: string;
  /** The plural noun for the content in messages, such as `losses`. */
  readonly subject: string;
  /** A larger file is not read. */
  readonly maxBytes: number;
  /** @throws Error if the text is invalid */
  decode(text: string): T | Promise<T>;
  encode(content: T): EncodedState | Promise<EncodedState>;
  /** Checks whether a write is unnecessary. Default: the contents are the same object. */
  isSame?(left: T, right: T): boolean;
}

interface Version<T> {
  readonly identity: string;
  readonly content: T;
}

/**
 * A file of the monitor on one listen address. Each deployment has its own file; see `DeploymentIdentity`.
 * A process that is killed leaves either the old or the new content.
 */
export class StateFile<T> {
  readonly #format: StateFormat<T>;
  readonly #address: string;
  readonly #log: (line: string) => void;
  /** The identity of the file that was last read or written. */
  #identity: string | null = null;
  /** Whether that file exists and is valid. An unreadable file can be replaced, but is never only removed. */
  #isValid = false;
  /** The content that was last written. The first `save` always writes, and so converts a file of an older release. */
  #written: Version<T> | null = null;
  #wanted: Version<T> | null = null;
  #writing = Promise.resolve();
  #retryAt = 0;
  /** The last problem that was logged, so that a lasting one is logged once. */
  #problem = "";

  /** @param address `HOST:PORT` */
  constructor(format: StateFormat<T>, address: string, log: (line: string) => void) {
    this.#format = format;
    this.#address = address;
    this.#log = log;
  }

  /**
   * Reads the content of the previous run, and checks that the directory is writable. Returns null if the file is
   * missing or cannot be used. `save` has no effect until this call has ended.
   *
   * @param former is read if `current` has no file. The next write then moves that file.
   */
  async load(current: string, former = current): Promise<T | null> {
    const { subject, maxBytes } = this.#format;
    const identity = former === current || (await this.#exists(current)) ? current : former;
    const file = this.#describeFile(identity);
    let content: T | null = null;
    try {
      content = await this.#decode(readOwnFile(this.#getPath(identity), maxBytes));
      this.#log(`loaded the ${subject} from ${file}`);
    } catch (error) {
      if (!isMissing(error))
        this.#log(
          `no memory of earlier ${subject}: cannot read ${file}: ${describeErrno(error)}; continuing without it`,
        );
    }
    try {
      await prepareDirectory();
      await removeTemporaryFiles(this.#getPath(identity));
    } catch (error) {
      this.#reportWriteError(identity, error);
    }
    this.#identity = identity;
    this.#isValid = content !== null;
    return content;
  }

  /** Returns the identity of this address's most recently written file, for a caller that cannot wait for IC-NB. */
  async findNewestIdentity(): Promise<string | undefined> {
    const [prefix, suffix] = [`${this.#address}.`, `.${this.#format.extension}`];
    let newest: { readonly identity: string; readonly time: number } | undefined;
    try {
      for (const name of await readdir(getStateDirectory())) {
        if (!name.startsWith(prefix) || !name.endsWith(suffix)) continue;
        const identity = name.slice(prefix.length, -suffix.length);
        const { mtimeMs: time } = await stat(this.#getPath(identity));
        if (newest === undefined || time > newest.time) newest = { identity, time };
      }
    } catch {
      // `load` reports a directory that cannot be used.
    }
    return newest?.identity;
  }

  /** Updates the file in the background. Only the latest content is written, and it must not change afterwards. */
  save(identity: string, content: T): void {
    if (this.#identity === null) return;
    this.#wanted = { identity, content };
    if (performance.now() >= this.#retryAt) void this.flush();
  }

  /** Resolves when the last call of `save` has taken effect or has failed. It retries a failed write at once. */
  flush(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#writeWanted());
    return this.#writing;
  }

  async #decode(text: string): Promise<T> {
    if (text === "") throw new Error("it is empty");
    try {
      return await this.#format.decode(text);
    } catch (error) {
      throw new Error(`its content is invalid (${describeErrno(error)})`, { cause: error });
    }
  }

  async #writeWanted(): Promise<void> {
    const [wanted, written, { isSame = Object.is }] = [this.#wanted, this.#written, this.#format];
    this.#wanted = null;
    if (wanted === null) return;
    try {
      if (wanted.identity !== written?.identity || !isSame(wanted.content, written.content))
        await this.#write(wanted);
      // Keeping the newer of two equal contents makes the next comparison trivial.
      this.#written = wanted;
    } catch (error) {
      this.#wanted ??= wanted;
      this.#retryAt = performance.now() + RETRY_DELAY_MS;
      this.#reportWriteError(wanted.identity, error);
    }
  }

  async #write({ identity, content }: Version<T>): Promise<void> {
    await prepareDirectory();
    const { text, omitted } = await this.#format.encode(content);
    const file = this.#getPath(identity);
    if (text !== null) await replaceFile(file, text);
    if (this.#isValid && this.#identity !== null && (text === null || this.#identity !== identity))
      await rm(this.#getPath(this.#identity), { force: true });
    this.#identity = identity;
    this.#isValid = text !== null;
    this.#report(omitted === undefined ? "" : `a restart discards ${omitted}: ${file} has reached its limit`);
  }

  #reportWriteError(identity: string, error: unknown): void {
    this.#report(
      `no memory of ${this.#format.subject} across a restart: cannot write ${this.#describeFile(identity)}: ` +
        `${describeErrno(error)}; correct that, or set XDG_STATE_HOME to a writable directory`,
    );
  }

  /** Names the file in a message. A user without a home directory has no such path. */
  #describeFile(identity: string): string {
    try {
      return this.#getPath(identity);
    } catch {
      return "the state directory";
    }
  }

  #report(problem: string): void {
    if (problem !== "" && problem !== this.#problem) this.#log(problem);
    this.#problem = problem;
  }

  async #exists(identity: string): Promise<boolean> {
    try {
      await access(this.#getPath(identity));
      return true;
    } catch (error) {
      return !isMissing(error);
    }
  }

  #getPath(identity: string): string {
    return join(getStateDirectory(), `${this.#address}.${identity}.${this.#format.extension}`);
  }
}

/**
 * Parses the text of a state file that is a JSON object with the member `version`.
 *
 * @param rule checks every member of `T`, and returns the first error
 * @throws Error if the text is invalid, or has another version
 */
export function parseStateJson<T>(
  text: string,
  expectedVersion: number,
  rule: (value: unknown, name: string) => string | undefined,
): T {
  const json: unknown = JSON.parse(text);
  const { version }: { version?: unknown } = Object(json);
  if (typeof version === "number" && version !== expectedVersion)
    throw new Error(`unsupported format version ${version}`);
  const error = rule(json, "file");
  if (error !== undefined) throw new Error(error);
  // The cast is safe because the rule has checked every member.
  return json as T;
}

function isMissing(error: unknown): boolean {
  return getErrno(error) === "ENOENT" || getErrno(error) === "ENOTDIR";
}

async function prepareDirectory(): Promise<void> {
  const directory = getStateDirectory();
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await access(directory, constants.W_OK);
}

/** The owner matters, because the suggested fixes come from the file. */
function readOwnFile(file: string, maxBytes: number): string {
  const { text, stats } = readRegularFile(file, maxBytes);
  if (stats.uid !== process.geteuid?.()) throw new Error("it belongs to another user");
  return text;
}
