/** Keeps the `IncidentHistory` of a monitor in the state directory. */
import type { HistoryTiming, IncidentChange, MonitorReport, StoredHistory } from "#analysis/monitoring/index";
import { IncidentHistory } from "#analysis/monitoring/index";
import { interruptibleSleep, waitAtMost } from "#core/util/interruptible-sleep";
import type { DeploymentIdentity } from "./deployment-identity.ts";
import type { Heartbeat } from "./incident-file-format.ts";
import { HEARTBEAT_FORMAT, INCIDENT_FORMAT } from "./incident-file-format.ts";
import type { StateFile, StateFormat } from "./state-file.ts";

/** The pause between two heartbeats. With the pause between two reports, it limits the error of a gap after a crash. */
const HEARTBEAT_MS = 30_000;
/** The pause after a write is a multiple of its duration, within these limits, so that a storm of changes stays cheap. */
const WRITE_PAUSE = { factor: 20, minMs: 500, maxMs: 10_000 } as const;
/** How long the start waits for the files, and how long the stop waits for the last write. */
const FILE_TIMEOUTS_MS = { load: 10_000, flush: 3000 } as const;

/** Returns a new handle for a file of this monitor; undefined if the monitor has no files. */
type FileOpener = <T>(format: StateFormat<T>) => StateFile<T> | undefined;

interface HistoryFiles {
  readonly incidents: StateFile<StoredHistory>;
  readonly heartbeat: StateFile<Heartbeat>;
  /** The identity under which the files were read. */
  readonly identity: string;
  /** The last write of the incidents. */
  saved?: { readonly revision: number; readonly identity: string; readonly savedAt: string };
}

/** The caller must call `load`, then pass each report to `update`, and then call `close`. */
export class IncidentRecorder {
  /** It is replaced if a file is read after the first report. */
  history: IncidentHistory;
  readonly #timing: HistoryTiming;
  readonly #identity: DeploymentIdentity;
  readonly #openFile: FileOpener;
  readonly #log: (line: string) => void;
  /** null while they are being read, so that an empty history cannot replace them. */
  #files: HistoryFiles | null = null;
  /** The identity whose files were requested last. */
  #selected: string | undefined;
  /** Whether `#selected` has been compared with the deployment. */
  #isChecked = false;
  #writing: Promise<void> | null = null;
  #heartbeatAt = Number.NEGATIVE_INFINITY;
  readonly #closing = new AbortController();

  /** @param identity must be updated before each report. `load` tells it about the earlier run. */
  constructor(
    timing: HistoryTiming,
    identity: DeploymentIdentity,
    openFile: FileOpener = () => undefined,
    log: (line: string) => void = () => {},
  ) {
    this.#timing = timing;
    this.#identity = identity;
    this.#openFile = openFile;
    this.#log = log;
    this.history = new IncidentHistory(timing);
  }

  /** Reads the newest history of this address. It does not wait for IC-NB, whose outage is a reason to ask for it. */
  load(signal: AbortSignal): Promise<void> {
    const loading = Promise.resolve(this.#openFile(INCIDENT_FORMAT)?.findNewestIdentity()).then((identity) =>
      identity === undefined || this.#selected !== undefined ? undefined : this.#read(identity),
    );
    return waitAtMost(loading, FILE_TIMEOUTS_MS.load, signal);
  }

  /** See `IncidentHistory.update`. The files are written in the background. */
  update(report: MonitorReport): IncidentChange[] {
    if (!this.#isChecked) this.#checkSelection();
    const changes = this.history.update(report);
    this.#startWriting();
    return changes;
  }

  /** Writes the pending changes, and the time of the stop. */
  async close(): Promise<void> {
    this.#closing.abort();
    const written = Promise.resolve(this.#writing).then(() => this.#write());
    await waitAtMost(written, FILE_TIMEOUTS_MS.flush);
  }

  /** Replaces the newest history if it belongs to another deployment. */
  #checkSelection(): void {
    const [{ current, former }, selected] = [this.#identity, this.#selected];
    if (current === undefined) return;
    this.#isChecked = true;
    if (selected !== undefined) {
      if (selected === current || selected === former) return;
      this.#log(
        `no memory of the last run on this address: its files (${selected}) belong to another IC-NB and other zones`,
      );
      this.history = new IncidentHistory(this.#timing);
    }
    void this.#read(current);
  }

  async #read(identity: string): Promise<void> {
    this.#selected = identity;
    this.#files = null;
    const [incidents, heartbeat] = [this.#openFile(INCIDENT_FORMAT), this.#openFile(HEARTBEAT_FORMAT)];
    if (incidents === undefined || heartbeat === undefined) return;
    const [stored, beat] = [await incidents.load(identity), await heartbeat.load(identity)];
    if (this.#selected !== identity) return;
    this.#identity.earlier = { identity, zoneRows: beat?.zoneRows ?? [] };
    // After a failed write of the incidents, the heartbeat would hide that the later ones are missing.
    if (stored !== null)
      this.history = new IncidentHistory(this.#timing, {
        ...stored,
        savedAt: beat?.savedAt === stored.savedAt ? beat.aliveAt : stored.savedAt,
      });
    this.#files = { incidents, heartbeat, identity };
    this.#startWriting();
  }

  #startWriting(): void {
    if (this.#writing !== null || this.#closing.signal.aborted) return;
    if (this.#hasUnsavedChanges() || (this.#files && performance.now() >= this.#heartbeatAt + HEARTBEAT_MS))
      this.#writing = this.#writeUntilSaved();
  }

  #hasUnsavedChanges(): boolean {
    const { revision, startedAt } = this.history;
    return this.#files !== null && startedAt !== null && this.#files.saved?.revision !== revision;
  }

  async #writeUntilSaved(): Promise<void> {
    const { signal } = this.#closing;
    do {
      const startedAt = performance.now();
      await this.#write();
      const { factor, minMs, maxMs } = WRITE_PAUSE;
      const pause = Math.min(Math.max(factor * (performance.now() - startedAt), minMs), maxMs);
      await interruptibleSleep(pause, signal);
    } while (this.#hasUnsavedChanges() && !signal.aborted);
    this.#writing = null;
  }

  /** Writes nothing during the start, which still belongs to the gap. */
  async #write(): Promise<void> {
    const [files, { history }] = [this.#files, this];
    if (files === null || history.startedAt === null) return;
    const [identity, now] = [this.#identity.current ?? files.identity, new Date()];
    this.#heartbeatAt = performance.now();
    if (files.saved?.revision !== history.revision || files.saved.identity !== identity) {
      const stored = history.list(now);
      files.saved = { revision: history.revision, identity, savedAt: stored.savedAt };
      files.incidents.save(identity, stored);
    }
    await files.incidents.flush();
    files.heartbeat.save(identity, {
      savedAt: files.saved.savedAt,
      aliveAt: now.toISOString(),
      zoneRows: [...this.#identity.zoneRows],
    });
    await files.heartbeat.flush();
  }
}
