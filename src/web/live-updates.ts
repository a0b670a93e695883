/**
 * Keeps a live page current. The page opens the event stream, reads the events that it has missed, and closes the
 * stream again. A browser allows only six connections to a server, so tabs that each kept a stream open would block
 * all further tabs and reloads.
 */

import type { PatchOperation } from "#analysis/topology/json-patch";
import { applyPatch } from "#analysis/topology/json-patch";
import type { Confirmation, KeyedIncidents, LivePage, Topology } from "#analysis/topology/model";
import type { WebApp } from "./app.ts";
import { setCtlConnections } from "./components/command.ts";
import type { PageHistory } from "./components/incidents.ts";
import type { Freshness } from "./model/freshness.ts";
import { readEvents } from "./model/monitor-api.ts";

const POLL_INTERVAL_MS = 1000;
/** The pause after the server has rejected a request that has the right token, for example under load. */
const REJECTION_DELAY_MS = 10_000;
/** The page is not connected if the last response is older than this. A large analysis can delay a response. */
const MAX_SILENCE_MS = 30_000;
/** A tab pauses after it has been hidden for this long. After five minutes, browsers stop running its timers on time. */
const MAX_HIDDEN_MS = 240_000;

/** Passes the topology, the incidents and their freshness to the page. */
export class LiveUpdates {
  readonly #app: WebApp;
  #topology: Topology;
  #keyedIncidents: KeyedIncidents | null = null;
  #incidents: PageHistory["list"] = "pending";
  #lastEventId: string;
  #freshness: Freshness;
  #request: { readonly controller: AbortController; readonly startedAt: number } | null = null;
  #nextRequestAt = 0;
  /** On the system clock, because the monotonic clock stops while the computer is suspended. */
  #respondedAt = new Date();
  #visibleAt = performance.now();

  constructor(app: WebApp, topology: Topology, { eventId, connections }: LivePage) {
    setCtlConnections(connections);
    this.#app = app;
    this.#topology = topology;
    this.#lastEventId = eventId;
    this.#freshness = { state: "connecting", confirmedAt: topology.timestamp };
  }

  /** Starts to poll. The page is first rendered with the first response, or after one interval without it. */
  start(): void {
    this.#poll();
    setInterval(() => this.#tick(), POLL_INTERVAL_MS);
    document.addEventListener("visibilitychange", () => this.#tick());
  }

  #tick(): void {
    const now = performance.now();
    if (!document.hidden) this.#visibleAt = now;
    if (now - this.#visibleAt > MAX_HIDDEN_MS) {
      this.#endRequest();
      this.#withdraw("paused");
      return;
    }
    if (now - (this.#request?.startedAt ?? now) > MAX_SILENCE_MS) this.#endRequest();
    const { state } = this.#freshness;
    if (state === "paused") this.#respondedAt = new Date();
    if (Math.abs(Date.now() - this.#respondedAt.getTime()) > MAX_SILENCE_MS) this.#withdraw("disconnected");
    else if (state === "paused" || state === "connecting") this.#withdraw("connecting");
    if (this.#request === null && now >= this.#nextRequestAt) this.#poll();
  }

  #poll(): void {
    const controller = new AbortController();
    this.#request = { controller, startedAt: performance.now() };
    // Only the last event of a response has an ID, so nothing is applied until that event arrives.
    const patches: (readonly PatchOperation[])[] = [];
    const incidentPatches: (readonly PatchOperation[])[] = [];
    const handlers = new Map<string, (data: string, id: string) => void>();
    // Event payloads are not validated, because they come from the server that rendered this page.
    const on = <T>(name: string, handler: (data: T, id: string) => void) =>
      handlers.set(name, (data, id) => handler(JSON.parse(data) as T, id));
    on<LivePage["connections"]>("connections", setCtlConnections);
    on<readonly PatchOperation[]>("topology", (patch) => patches.push(patch));
    on<readonly PatchOperation[]>("incidents", (patch) => incidentPatches.push(patch));
    on<Confirmation>("current", ({ confirmedAt, isOutdated }, id) => {
      this.#endRequest();
      [this.#lastEventId, this.#respondedAt] = [id, new Date()];
      // The patch changes the topology in place, but the page renders only a new object.
      if (patches.length > 0)
        this.#topology = { ...(applyPatch(this.#topology, patches.flat()) as Topology) };
      if (incidentPatches.length > 0) this.#patchIncidents(incidentPatches.flat());
      this.#show({ state: isOutdated ? "outdated" : "live", confirmedAt });
    });
    // The server has restarted, possibly as another release, or no longer has the events that this page missed.
    on("stale", () => {
      this.#endRequest(MAX_SILENCE_MS);
      this.#withdraw("connecting");
      location.reload();
    });
    void readEvents(this.#lastEventId, controller.signal, handlers).then((status) => {
      if (controller.signal.aborted) return;
      // Polling continues, because the user can also sign in from another tab.
      const isSignedOut = status === 401;
      this.#endRequest(status === null || isSignedOut ? 0 : REJECTION_DELAY_MS);
      if (isSignedOut) this.#respondedAt = new Date();
      this.#withdraw(isSignedOut ? "signed-out" : "disconnected");
    });
  }

  #patchIncidents(patch: readonly PatchOperation[]): void {
    this.#keyedIncidents = applyPatch(this.#keyedIncidents, patch) as KeyedIncidents;
    this.#incidents = { ...this.#keyedIncidents, incidents: Object.values(this.#keyedIncidents.incidents) };
  }

  #endRequest(pause = 0): void {
    this.#request?.controller.abort();
    this.#request = null;
    this.#nextRequestAt = performance.now() + pause;
  }

  #withdraw(state: "connecting" | "disconnected" | "paused" | "signed-out"): void {
    const since = state === "disconnected" ? this.#respondedAt.toISOString() : undefined;
    this.#show({ state, confirmedAt: this.#freshness.confirmedAt, since });
  }

  #show(freshness: Freshness): void {
    this.#freshness = freshness;
    this.#app.show(this.#topology, freshness, this.#incidents);
  }
}
