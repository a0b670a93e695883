// Writes a recording and rotates its files. Only complete lines are appended, so the recording can be read at
// any time.

import { appendFileSync, existsSync, renameSync, statSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { FleetMonitor } from "#core/state/fleet-monitor";
import {
  encodeDumpEntry,
  encodeHeartbeatEntry,
  encodeRecordingHeader,
  encodeRowsEntry,
} from "#core/state/recording";
import { describeErrno } from "#core/util/system-error";
import type { FleetChangeBatch } from "../shared/databases/fleet-watcher.ts";
import { CommandError } from "../shared/index.ts";

export interface RecordingWriterOptions {
  readonly file: string;
  /** The size in bytes above which the file is rotated. */
  readonly maxSize: number;
  /** The number of rotated files to keep. FILE.1 is the most recent. */
  readonly keep: number;
}

export class RecordingWriter {
  readonly #options: RecordingWriterOptions;
  readonly #monitor: FleetMonitor;

  constructor(options: RecordingWriterOptions, monitor: FleetMonitor) {
    this.#options = options;
    this.#monitor = monitor;
  }

  /** Starts a new file with a full dump of the databases. @throws CommandError */
  async startFile(): Promise<void> {
    const { databases, zones } = this.#monitor;
    await Promise.all(databases.map((database) => database.readSchema()));
    const at = new Date().toISOString();
    // Dump the databases and write the file synchronously, so that no update is processed between the two
    // steps.
    const lines = databases.map((database) => encodeDumpEntry(at, database, database.dump()));
    const { file } = this.#options;
    this.#withWriteErrors(() => {
      const temporaryFile = `${file}.${process.pid}.tmp`;
      const head = encodeRecordingHeader(at, zones);
      writeFileSync(temporaryFile, gzipSync([head, ...lines].join("")), { mode: 0o600, flag: "wx" });
      this.#rotate();
      renameSync(temporaryFile, file);
    });
  }

  /** Appends a batch of changes. @throws CommandError */
  async add({ at, touched, loaded }: FleetChangeBatch): Promise<void> {
    if (loaded.length > 0) return this.startFile();
    const lines = [...touched].map(([database, rows]) => encodeRowsEntry(at, database, rows));
    this.#append(lines.length === 0 ? encodeHeartbeatEntry(at) : lines.join(""));
    if (statSync(this.#options.file).size > this.#options.maxSize) await this.startFile();
  }

  #append(lines: string): void {
    this.#withWriteErrors(() => appendFileSync(this.#options.file, gzipSync(lines)));
  }

  #rotate(): void {
    const { file, keep } = this.#options;
    const name = (n: number) => (n === 0 ? file : `${file}.${n}`);
    for (let n = keep - 1; n >= 0; n--) if (existsSync(name(n))) renameSync(name(n), name(n + 1));
  }

  #withWriteErrors(work: () => void): void {
    try {
      work();
    } catch (error) {
      throw new CommandError(`${this.#options.file}: could not be written (${describeErrno(error)})`);
    }
  }
}
