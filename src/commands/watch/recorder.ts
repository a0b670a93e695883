// Writing a recording: whole lines, each of which can be read at once, in files that don't grow for ever.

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
  /** Bytes after which a new file is begun. */
  readonly maxSize: number;
  /** So many files are kept beside it: FILE.1 is the last one before FILE. */
  readonly keep: number;
}

export class RecordingWriter {
  readonly #options: RecordingWriterOptions;
  readonly #monitor: FleetMonitor;

  constructor(options: RecordingWriterOptions, monitor: FleetMonitor) {
    this.#options = options;
    this.#monitor = monitor;
  }

  /** Begins a file with all that there is. @throws CommandError */
  async startFile(): Promise<void> {
    const { databases, zones } = this.#monitor;
    await Promise.all(databases.map((database) => database.readSchema()));
    const at = new Date().toISOString();
    // All at one time: nothing else runs until it is written.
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

  /** Adds what has changed. @throws CommandError */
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
