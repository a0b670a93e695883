/** Keeps a monitor's losses in its state directory. A failure is logged, and never stops the monitor. */
import { randomBytes } from "node:crypto";
import { constants } from "node:fs";
import { access, mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LossRecords } from "#analysis/monitoring/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { describeErrno, getErrno } from "#core/util/system-error";
import { decodeLosses, encodeLosses, MAX_FILE_BYTES } from "./loss-file-format.ts";
import { getStateDirectory } from "./state-directory.ts";

const NO_RECORDS: LossRecords = { baselines: [], losses: [] };
/** The minimum pause after a failed write. */
const RETRY_DELAY_MS = 10_000;

/** The losses of the monitor on one listen address. Each IC-NB has its own file, named after its IC_NB_Global UUID. */
export class LossFile {
  readonly #address: string;
  readonly #log: (line: string) => void;
  /** The content of the file that was last read or written. */
  #stored: { readonly identity: string; readonly records: LossRecords } | null = null;
  #wanted: { readonly identity: string; readonly records: LossRecords } | null = null;
  #writing = Promise.resolve();
  #retryAt = 0;
  /** The last problem that was logged, so that a lasting one is logged once. */
  #problem = "";

  /** @param address `HOST:PORT` */
  constructor(address: string, log: (line: string) => void) {
    this.#address = address;
    this.#log = log;
  }

  /** Reads the losses of the previous run, and checks that the directory is writable. Call it before `save`. */
  async load(identity: string): Promise<LossRecords> {
    let [file, records] = ["the state directory", NO_RECORDS];
    try {
      file = this.#getPath(identity);
      records = await decodeLosses(await readOwnFile(file));
      this.#log(`checking the losses in ${file} again`);
    } catch (error) {
      if (!isMissing(error))
        this.#log(`no memory of earlier losses: cannot read ${file}: ${describeErrno(error)}`);
    }
    this.#stored = { identity, records };
    await prepareDirectory().catch((error: unknown) => this.#reportWriteError(error));
    return records;
  }

  /** Updates the file in the background, or removes it if no loss is left. Only the latest records are written. */
  save(identity: string, records: LossRecords): void {
    const isQueued = this.#wanted !== null;
    this.#wanted = { identity, records };
    if (!isQueued) this.#writing = this.#writing.then(() => this.#writeWanted());
  }

  /** Resolves when the calls of `save` have taken effect or have failed. */
  flush(): Promise<void> {
    return this.#writing;
  }

  async #writeWanted(): Promise<void> {
    const [wanted, stored] = [this.#wanted, this.#stored];
    this.#wanted = null;
    if (wanted === null || stored === null || performance.now() < this.#retryAt) return;
    const { identity, records } = wanted;
    try {
      if (identity === stored.identity && isSame(records, stored.records)) return;
      const hasLosses = records.losses.length > 0;
      if (hasLosses) await this.#write(identity, records);
      if (stored.records.losses.length > 0 && (!hasLosses || identity !== stored.identity))
        await rm(this.#getPath(stored.identity), { force: true });
      this.#stored = wanted;
    } catch (error) {
      this.#retryAt = performance.now() + RETRY_DELAY_MS;
      this.#reportWriteError(error);
    }
  }

  async #write(identity: string, records: LossRecords): Promise<void> {
    await prepareDirectory();
    const { text, omitted } = await encodeLosses(records);
    const file = this.#getPath(identity);
    await replaceFile(file, text);
    const lost = formatCountedNoun(omitted, "set");
    this.#report(
      omitted === 0 ? "" : `a restart discards ${lost} of lost paths: ${file} has reached its limit`,
    );
  }

  #reportWriteError(error: unknown): void {
    this.#report(
      `no memory of losses across a restart: cannot write to the state directory: ${describeErrno(error)}; ` +
        "set XDG_STATE_HOME to a writable directory",
    );
  }

  #report(problem: string): void {
    if (problem !== "" && problem !== this.#problem) this.#log(problem);
    this.#problem = problem;
  }

  #getPath(identity: string): string {
    return join(getStateDirectory(), `${this.#address}.${identity}.losses`);
  }
}

function isSame(left: LossRecords, right: LossRecords): boolean {
  return (
    left.baselines.every((baseline, i) => baseline === right.baselines[i]) &&
    JSON.stringify(left.losses) === JSON.stringify(right.losses)
  );
}

function isMissing(error: unknown): boolean {
  return getErrno(error) === "ENOENT" || getErrno(error) === "ENOTDIR";
}

async function prepareDirectory(): Promise<void> {
  const directory = getStateDirectory();
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await access(directory, constants.W_OK);
}

/** Neither follows a link nor blocks on a FIFO. The owner matters, because the suggested fixes come from the file. */
async function readOwnFile(file: string): Promise<string> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stats = await handle.stat();
    if (!stats.isFile()) throw new Error("it is not a regular file");
    if (stats.uid !== process.geteuid?.()) throw new Error("it belongs to another user");
    if (stats.size > MAX_FILE_BYTES) throw new Error(`it is larger than ${MAX_FILE_BYTES} bytes`);
    return await handle.readFile("utf8");
  } finally {
    await handle.close();
  }
}

async function replaceFile(file: string, text: string): Promise<void> {
  // Containers that share the directory can have the same address and the same pid.
  const temporary = `${file}.${randomBytes(8).toString("hex")}.tmp`;
  try {
    await writeFile(temporary, text, { mode: 0o600, flag: "wx", flush: true });
    await rename(temporary, file);
  } finally {
    await rm(temporary, { force: true });
  }
}
