/** Applies server-sent events to a live page. */

import type { PatchOperation } from "#analysis/topology/json-patch";
import { applyPatch } from "#analysis/topology/json-patch";
import type { ActivityEntry, Topology } from "#analysis/topology/model";
import type { WebApp } from "./app.ts";
import { readLiveEventId } from "./model/embedded-data.ts";

/** Delay before reconnecting after the server rejects the event stream. */
const RECONNECT_DELAY_MS = 10_000;

/**
 * Subscribes to updates if the page is live. `topology` is the initial topology that is embedded in the page.
 */
export function startLiveUpdates(document: Document, topology: Topology, app: WebApp): void {
  const since = readLiveEventId(document);
  if (since !== null) subscribeToEvents(topology, since, app);
}

function subscribeToEvents(topology: Topology, since: string, app: WebApp): void {
  let current = topology;
  let last = since;
  const events = new EventSource(`api/v1/events?since=${encodeURIComponent(last)}`);
  // Event payloads are not validated, because they come from the server that rendered this page.
  const on = <T>(name: string, handler: (data: T) => void) =>
    events.addEventListener(name, ({ data, lastEventId }: MessageEvent<string>) => {
      last = lastEventId || last;
      handler(JSON.parse(data) as T);
    });
  on<readonly PatchOperation[]>("topology", (patch) => {
    current = applyPatch(current, patch) as Topology;
    app.update(current);
  });
  on<readonly ActivityEntry[]>("activity", (entries) => app.appendEvents(entries));
  // Reload the page, because the server has restarted or no longer has the events that this page missed.
  on("stale", () => location.reload());
  events.addEventListener("open", () => {
    app.connected = true;
  });
  events.addEventListener("error", () => {
    app.connected = false;
    // Reconnect manually only if the EventSource is CLOSED. In any other state, the browser reconnects
    // automatically.
    if (events.readyState === EventSource.CLOSED)
      setTimeout(() => subscribeToEvents(current, last, app), RECONNECT_DELAY_MS);
  });
}
