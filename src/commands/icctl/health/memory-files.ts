/** Keeps a monitor's losses and its working paths across a restart. */
import type { LossRecords, MemorySnapshot, PathList } from "#analysis/monitoring/index";
import type { StateFile } from "./state-file.ts";

/** The minimum pause between two writes of the working paths, which change with every new network or VM. */
const PATH_WRITE_INTERVAL_MS = 60_000;

/** The contents of the files; null if a file is missing or cannot be used. */
export type StoredMemory = readonly [losses: LossRecords | null, paths: PathList | null];

/** The two files are independent, so that a damaged one does not affect the other. */
export class MemoryFiles {
  readonly #losses: StateFile<LossRecords>;
  readonly #paths: StateFile<PathList>;
  #latest: { readonly identity: string; readonly snapshot: MemorySnapshot } | null = null;
  #pathsDueAt = 0;

  constructor(losses: StateFile<LossRecords>, paths: StateFile<PathList>) {
    this.#losses = losses;
    this.#paths = paths;
  }

  /** See `StateFile.load`. */
  load(current: string, former?: string): Promise<StoredMemory> {
    return Promise.all([this.#losses.load(current, former), this.#paths.load(current, former)]);
  }

  /**
   * Saves the losses at once, and the working paths if they are due.
   *
   * @param isComplete whether all routing domains have a result. An earlier list would delay the complete one.
   */
  save(identity: string, snapshot: MemorySnapshot, isComplete: boolean): void {
    this.#latest = { identity, snapshot };
    this.#losses.save(identity, snapshot.records);
    if (performance.now() >= this.#pathsDueAt && (isComplete || this.#pathsDueAt > 0)) this.#savePaths();
  }

  /** Saves the latest state, and resolves when the writes have taken effect or have failed. */
  async flush(): Promise<void> {
    this.#savePaths();
    await Promise.all([this.#losses.flush(), this.#paths.flush()]);
  }

  #savePaths(): void {
    if (this.#latest === null) return;
    this.#pathsDueAt = performance.now() + PATH_WRITE_INTERVAL_MS;
    this.#paths.save(this.#latest.identity, this.#latest.snapshot.paths);
  }
}
