/** Keeps the `IncidentHistory` of a monitor in the state directory. */
import type { HistoryTiming, IncidentChange, MonitorReport, StoredHistory } from "#analysis/monitoring/index";
import { IncidentHistory } from "#analysis/monitoring/index";
import { interruptibleSleep } from "#core/util/interruptible-sleep";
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
  /** The IC-NB whose name the files have. */
  identity: string;
  /** The last write of the incidents. */
  saved?: { readonly revision: number; readonly identity: string; readonly savedAt: string };
}

/** The caller must call `load`, then pass each report to `update`, and then call `close`. */
export class IncidentRecorder {
  /** It is replaced if a file is read after the first report. */
  history: IncidentHistory;
  readonly #timing: HistoryTiming;
  readonly #openFile: FileOpener;
  /** null while they are being read, so that an empty history cannot replace them. */
  #files: HistoryFiles | null = null;
  /** The IC-NB whose files were requested last. */
  #selected: string | undefined;
  /** The UUID of IC_NB_Global when IC-NB was last read. */
  #identity: string | undefined;
  #writing: Promise<void> | null = null;
  #heartbeatAt = Number.NEGATIVE_INFINITY;
  readonly #closing = new AbortController();

  constructor(timing: HistoryTiming, openFile: FileOpener = () => undefined) {
    this.#timing = timing;
    this.#openFile = openFile;
    this.history = new IncidentHistory(timing);
  }

  /** Reads the newest history of this address. It does not wait for IC-NB, whose outage is a reason to ask for it. */
  load(signal: AbortSignal): Promise<void> {
    const loading = Promise.resolve(this.#openFile(INCIDENT_FORMAT)?.findNewestIdentity()).then((identity) =>
      identity === undefined || this.#selected !== undefined ? undefined : this.#read(identity),
    );
    return interruptibleSleep(FILE_TIMEOUTS_MS.load, signal, (wake) => void loading.then(wake));
  }

  /** See `IncidentHistory.update`. The files are written in the background. */
  update(report: MonitorReport): IncidentChange[] {
    const identity = report.deployment.withOptionalIc().ic.icNb.IC_NB_Global.first()?._uuid;
    if (this.#identity === undefined && identity !== undefined && identity !== this.#selected) {
      // The newest history was that of another deployment.
      if (this.#selected !== undefined) this.history = new IncidentHistory(this.#timing);
      void this.#read(identity);
    }
    this.#identity = identity ?? this.#identity;
    const changes = this.history.update(report);
    this.#startWriting();
    return changes;
  }

  /** Writes the pending changes, and the time of the stop. */
  async close(): Promise<void> {
    this.#closing.abort();
    const written = Promise.resolve(this.#writing).then(() => this.#write());
    const { signal } = new AbortController();
    await interruptibleSleep(FILE_TIMEOUTS_MS.flush, signal, (wake) => void written.then(wake));
  }

  async #read(identity: string): Promise<void> {
    this.#selected = identity;
    this.#files = null;
    const [incidents, heartbeat] = [this.#openFile(INCIDENT_FORMAT), this.#openFile(HEARTBEAT_FORMAT)];
    if (incidents === undefined || heartbeat === undefined) return;
    const [stored, beat] = [await incidents.load(identity), await heartbeat.load(identity)];
    if (this.#selected !== identity) return;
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
    const [identity, now] = [this.#identity ?? files.identity, new Date()];
    this.#heartbeatAt = performance.now();
    if (files.saved?.revision !== history.revision || files.saved.identity !== identity) {
      const stored = history.list(now);
      files.saved = { revision: history.revision, identity, savedAt: stored.savedAt };
      files.incidents.save(identity, stored);
    }
    await files.incidents.flush();
    files.heartbeat.save(identity, { savedAt: files.saved.savedAt, aliveAt: now.toISOString() });
    await files.heartbeat.flush();
  }
}
