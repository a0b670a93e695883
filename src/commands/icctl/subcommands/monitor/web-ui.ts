/** Serves the web UI from the results of a `HealthMonitor`. The topology is built only while a client needs it. */

import type { ServerResponse } from "node:http";
import type { CtlConnection } from "#analysis/fixes/fix-command";
import type { MonitorReport } from "#analysis/monitoring/index";
import { buildMonitorTopology } from "#analysis/monitoring/index";
import type { Topology } from "#analysis/topology/index";
import type { Confirmation } from "#analysis/topology/model";
import { getCtlTargets, listCtlConnections } from "#commands/icctl/databases/ctl-target";
import { renderHtml } from "#commands/icctl/format/topology-html";
import type { HealthMonitor } from "#commands/icctl/health/health-monitor";
import { formatError } from "#commands/shared/hints";
import { formatJsonOutput } from "#commands/shared/json-output";
import type { HttpRequest, HttpResponse } from "#daemon/http-server";
import { sendResponse, textResponse } from "#daemon/http-server";
import { addOwners } from "#operations/inventory/topology-owners";
import { EventHistory } from "./event-history.ts";
import type { ResultsApi } from "./results-api.ts";
import { RESULT_PATHS } from "./results-api.ts";
import { SseClients } from "./sse-clients.ts";

const PATHS = { page: "/", topology: "/api/v1/topology", events: "/api/v1/events", ...RESULT_PATHS };

const MAX_OPEN_REQUESTS = 256;
/** The time limit of a response, including the wait for the monitor's first results. */
const RESPONSE_TIMEOUT_MS = 60_000;
/** How long the topology is kept without a client, so that a browser can subscribe or reconnect without reloading. */
const IDLE_TIMEOUT_MS = 60_000;
/** How long the topology is kept current after a page or a subscription. A page subscribes briefly, once per second. */
const FOLLOW_TIMEOUT_MS = 10_000;
/** The pause after building a topology, as a multiple of the time that it took. */
const PAUSE_FACTOR = 4;
/** Limits that pause, because the process may have been suspended during the build. */
const MAX_PAUSE_MS = 30_000;
const FIRST_BUILD_ESTIMATE_MS = 1000;
const RETRY_DELAY_MS = 100;

/** A topology, the results that it shows, and the response bodies, which all clients share. */
interface CachedTopology extends Pick<MonitorReport, "health" | "isComplete"> {
  readonly topology: Topology;
  readonly connections: readonly CtlConnection[];
  html?: Promise<Buffer>;
  json?: Buffer;
}

/** The caller must pass each report of the monitor to `update`, and must call `close`. */
export class WebUi {
  readonly #monitor: HealthMonitor;
  readonly #results: ResultsApi;
  readonly #subscribers: SseClients;
  readonly #history = new EventHistory();
  /** The unfinished responses, with their timeouts. */
  readonly #open = new Map<ServerResponse, NodeJS.Timeout>();
  /** The requests that wait for `update`, because the rows of a report are valid only during that call. */
  readonly #waiting = new Map<ServerResponse, HttpRequest>();
  #cached: CachedTopology | null = null;
  #lastBuild = { finishedAt: Number.NEGATIVE_INFINITY, duration: FIRST_BUILD_ESTIMATE_MS };
  #usedAt = 0;
  #followedAt = Number.NEGATIVE_INFINITY;
  /** The time of the last analysis whose results `#cached` shows. */
  #confirmedAt: MonitorReport["analyzedAt"] = { monotonic: 0, epoch: 0 };
  /** Set while the build of an outdated topology is postponed. */
  #retry: NodeJS.Timeout | undefined;

  constructor(monitor: HealthMonitor, results: ResultsApi) {
    this.#monitor = monitor;
    this.#results = results;
    this.#subscribers = new SseClients(() => this.#history.confirm(this.#getConfirmation()));
  }

  /** Serves a request that `WebAccess` has accepted. Returns an error response, or null after taking over the connection. */
  handleRequest(request: HttpRequest, response: ServerResponse): HttpResponse | null {
    const paths = Object.values(PATHS);
    if (!paths.includes(request.path)) return textResponse(404, `${paths.join("\n")}\n`);
    if (this.#open.size >= MAX_OPEN_REQUESTS) return textResponse(503, "too many requests; retry later\n");
    this.#open.set(
      response,
      setTimeout(() => response.destroy(), RESPONSE_TIMEOUT_MS),
    );
    response.once("close", () => this.#release(response));
    if (Object.values(RESULT_PATHS).includes(request.path)) this.#results.enqueue(request, response);
    // A page must not appear disconnected while it waits for a long evaluation, or for the pause after a build.
    else if (request.path === PATHS.events && this.#isFollowed) this.#subscribe(response, request);
    else {
      this.#waiting.set(response, request);
      this.#monitor.requestUpdate();
    }
    return null;
  }

  /** Sends the changes to the subscribers, and responds to the waiting requests. */
  update(report: MonitorReport): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    if (this.#waiting.size > 0 || this.#isFollowed) {
      this.#usedAt = performance.now();
      this.#serve(report);
    } else if (this.#cached !== null && performance.now() - this.#usedAt > IDLE_TIMEOUT_MS) {
      this.#cached = null;
      this.#history.clearTopology();
    }
  }

  close(): void {
    clearTimeout(this.#retry);
    this.#subscribers.close();
    for (const response of this.#open.keys()) response.destroy();
  }

  /** Whether each report since the last page or subscription has updated the topology. */
  get #isFollowed(): boolean {
    return this.#subscribers.size > 0 || performance.now() - this.#followedAt < FOLLOW_TIMEOUT_MS;
  }

  #getConfirmation(): Confirmation {
    const { monotonic, epoch } = this.#confirmedAt;
    return { confirmedAt: new Date(epoch).toISOString(), isOutdated: this.#monitor.isOutdated(monotonic) };
  }

  #release(response: ServerResponse): void {
    clearTimeout(this.#open.get(response));
    this.#open.delete(response);
    this.#waiting.delete(response);
  }

  #serve(report: MonitorReport): void {
    try {
      const cached = this.#refreshTopology(report);
      if (cached === null) {
        this.#retry = setTimeout(() => this.#monitor.requestUpdate(), RETRY_DELAY_MS);
        return;
      }
      // The incidents wait for their topology, so that a page never lists a new one under "healthy".
      const { incidents } = this.#results;
      const event = incidents && this.#history.updateIncidents(incidents);
      if (event !== null) this.#subscribers.broadcast(event);
      // Until the first analysis is complete, the topology itself reports that it is incomplete.
      const now = { monotonic: performance.now(), epoch: Date.now() };
      this.#confirmedAt = report.analyzedAt.epoch === 0 ? now : report.analyzedAt;
      for (const [response, request] of this.#waiting)
        this.#respond(response, request, cached).catch((error: unknown) => sendError(response, error));
    } catch (error) {
      // The metrics must survive an error of the web UI. A disconnected page shows all states as unknown.
      this.#subscribers.disconnectAll();
      this.#followedAt = Number.NEGATIVE_INFINITY;
      for (const response of this.#waiting.keys()) sendError(response, error);
    }
    this.#waiting.clear();
  }

  /** Returns null if the topology is outdated, but building it now would delay the analysis or disturb a probe. */
  #refreshTopology(report: MonitorReport): CachedTopology | null {
    const { health, isComplete } = report;
    if (this.#cached?.health === health && this.#cached.isComplete === isComplete) return this.#cached;
    const { finishedAt, duration } = this.#lastBuild;
    const startedAt = performance.now();
    const pause = Math.min(duration * PAUSE_FACTOR, MAX_PAUSE_MS);
    if (startedAt < finishedAt + pause || duration > this.#monitor.maxBlockingMs) return null;
    const topology = addOwners(report.deployment, buildMonitorTopology(this.#results.addTimes(report)));
    const event = this.#history.updateTopology(topology);
    if (event !== null) this.#subscribers.broadcast(event);
    this.#lastBuild = { finishedAt: performance.now(), duration: performance.now() - startedAt };
    const connections = listCtlConnections(getCtlTargets(this.#monitor.endpoints, report.deployment));
    this.#cached = { health, isComplete, topology, connections };
    return this.#cached;
  }

  async #respond(response: ServerResponse, request: HttpRequest, cached: CachedTopology): Promise<void> {
    const send = (type: string, body: Buffer) => sendResponse(response, { status: 200, type, body });
    if (request.path === PATHS.page) {
      this.#followedAt = performance.now();
      const live = { eventId: this.#history.initialEventId, connections: cached.connections };
      cached.html ??= renderHtml(cached.topology, live).then((text) => Buffer.from(text));
      send("text/html; charset=utf-8", await cached.html);
    } else if (request.path === PATHS.topology) {
      cached.json ??= Buffer.from(formatJsonOutput("topology", cached.topology));
      send("application/json", cached.json);
    } else this.#subscribe(response, request);
  }

  #subscribe(response: ServerResponse, { headers, query }: HttpRequest): void {
    if (this.#subscribers.isFull) {
      sendResponse(response, textResponse(503, "too many event stream clients; retry later\n"));
      return;
    }
    const since = headers["last-event-id"]?.toString() ?? query.get("since") ?? "";
    this.#release(response);
    this.#followedAt = performance.now();
    const missed = this.#history.getEventsSince(since, this.#getConfirmation());
    // A change of the topology can give a zone's name to another database.
    if (missed.some(({ name }) => name === "topology"))
      missed.unshift({ id: null, name: "connections", data: this.#cached?.connections ?? [] });
    this.#subscribers.add(response, missed);
  }
}

function sendError(response: ServerResponse, error: unknown): void {
  sendResponse(response, textResponse(500, `cannot build the topology: ${formatError(error)}\n`));
}
