/**
 * Serves the results that `status --from URL` and `doctor --from URL` print, the incidents, and the web UI's search
 * for VM ports. See json-schema/monitor.json.
 */
import type { ServerResponse } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import type { IncidentHistory, MonitorReport } from "#analysis/monitoring/index";
import { buildMonitorDiagnosis, selectIncidents } from "#analysis/monitoring/index";
import type { IncidentList } from "#analysis/topology/incidents";
import { findVmPorts } from "#analysis/topology/index";
import type { HealthMonitor } from "#commands/icctl/health/health-monitor";
import type { IncidentRecorder } from "#commands/icctl/health/incident-recorder";
import type { MonitorTimes } from "#commands/icctl/health/results";
import { buildDoctorResults, buildStatusResults } from "#commands/icctl/health/results";
import { formatError } from "#commands/shared/hints";
import { CommandError } from "#commands/shared/index";
import { formatJsonOutput, toJsonDocument } from "#commands/shared/json-output";
import { ProblemError } from "#core/util/problem";
import type { HttpRequest, HttpResponse } from "#daemon/http-server";
import { sendResponse, textResponse } from "#daemon/http-server";

export const RESULT_PATHS = {
  status: "/api/v1/status",
  doctor: "/api/v1/doctor",
  vms: "/api/v1/vms",
  incidents: "/api/v1/incidents",
};

/** Limits the pause after a response, because the process may have been suspended while it built the response. */
const MAX_PAUSE_MS = 5000;

/** The caller must authenticate the requests, and pass each report of the monitor to the recorder. */
export class ResultsApi {
  readonly #monitor: HealthMonitor;
  readonly #recorder: IncidentRecorder;
  #listed:
    | { readonly history: IncidentHistory; readonly revision: number; readonly list: IncidentList }
    | undefined;
  #queue = Promise.resolve();

  constructor(monitor: HealthMonitor, recorder: IncidentRecorder) {
    this.#monitor = monitor;
    this.#recorder = recorder;
  }

  /** All incidents; null while the monitor is starting. The same object is returned until they change. */
  get incidents(): IncidentList | null {
    const { history } = this.#recorder;
    if (history.startedAt === null) return null;
    const { revision } = history;
    if (this.#listed?.history !== history || this.#listed.revision !== revision) {
      const list = selectIncidents(this.#monitor.report, history.list(), { zones: [], switches: [] });
      this.#listed = { history, revision, list };
    }
    return this.#listed.list;
  }

  /** See `IncidentHistory.addTimes`. */
  addTimes(report: MonitorReport): MonitorReport {
    return this.#recorder.history.addTimes(report);
  }

  /** Responds to one request at a time, and then pauses for as long, so that clients cannot starve the analysis. */
  enqueue(request: HttpRequest, response: ServerResponse): void {
    this.#queue = this.#queue.then(async () => {
      if (this.#rejectUnlessCurrent() === null) await this.#monitor.waitForEvaluation();
      if (response.destroyed) return;
      const startedAt = performance.now();
      sendResponse(response, this.#rejectUnlessCurrent() ?? this.#respond(request));
      await delay(Math.min(performance.now() - startedAt, MAX_PAUSE_MS), undefined, { ref: false });
    });
  }

  #rejectUnlessCurrent(): HttpResponse | null {
    const { monotonic } = this.#monitor.report.analyzedAt;
    if (this.#monitor.report.isStarting || this.#recorder.history.startedAt === null)
      return textResponse(503, "the monitor is starting, and its first analysis is not complete\n");
    if (!this.#monitor.isOutdated(monotonic)) return null;
    return textResponse(503, `the last analysis is outdated: it is ${countSecondsSince(monotonic)} s old\n`);
  }

  #respond(request: HttpRequest): HttpResponse {
    try {
      const body = formatJsonOutput("monitor", { monitor: this.#getTimes(), ...this.#buildResults(request) });
      return { status: 200, type: "application/json", body };
    } catch (error) {
      return textResponse(error instanceof ProblemError ? 400 : 500, `${formatError(error)}\n`);
    }
  }

  #buildResults({ path, query }: HttpRequest): object {
    if (path === RESULT_PATHS.vms) {
      const name = query.get("name");
      if (!name) throw new CommandError("missing query parameter: name");
      return findVmPorts(this.#monitor.report.deployment, name);
    }
    const zones = query.getAll("zone");
    if (path === RESULT_PATHS.incidents) {
      const selection = { zones, switches: query.getAll("switch") };
      return selectIncidents(this.#monitor.report, this.#recorder.history.list(), selection);
    }
    const selector = query.has("switch") ? { switches: query.getAll("switch") } : null;
    const diagnosis = buildMonitorDiagnosis(this.addTimes(this.#monitor.report), selector);
    if (path === RESULT_PATHS.status) {
      const { status, findings } = buildStatusResults(diagnosis, zones);
      return { status: toJsonDocument("status", status), findings };
    }
    const { status, doctor } = buildDoctorResults(diagnosis, zones, query.get("verbose") === "true");
    return { status: toJsonDocument("status", status), doctor: toJsonDocument("doctor", doctor) };
  }

  #getTimes(): MonitorTimes {
    const { analyzedAt, deferredSince } = this.#monitor.report;
    return {
      ageSeconds: countSecondsSince(analyzedAt.monotonic),
      ...(deferredSince !== undefined && { deferredSeconds: countSecondsSince(deferredSince) }),
      remembersSince: new Date(this.#recorder.history.startedAt ?? analyzedAt.epoch).toISOString(),
    };
  }
}

function countSecondsSince(monotonic: number): number {
  return Math.round((performance.now() - monotonic) / 1000);
}
