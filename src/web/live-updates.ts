/** A page that a running controller serves: it is told what changes, and shows it. */

import type { PatchOperation } from "#core/topology/json-patch";
import { applyPatch } from "#core/topology/json-patch";
import type { ActivityEntry, Topology } from "#core/topology/model";
import type { WebApp } from "./app.ts";
import { readLiveEventId } from "./model/embedded-data.ts";

/** Milliseconds after which a server that has refused is asked again. */
const RECONNECT_DELAY_MS = 10_000;

/** @param topology as the page was written with it */
export function startLiveUpdates(document: Document, topology: Topology, app: WebApp): void {
  const since = readLiveEventId(document);
  if (since !== null) subscribeToEvents(topology, since, app);
}

function subscribeToEvents(topology: Topology, since: string, app: WebApp): void {
  let current = topology;
  let last = since;
  const events = new EventSource(`api/v1/events?since=${encodeURIComponent(last)}`);
  /** What a server of the same version sends is what it says. */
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
  // The server has begun anew, or this page was away for too long.
  on("stale", () => location.reload());
  events.addEventListener("open", () => {
    app.connected = true;
  });
  events.addEventListener("error", () => {
    app.connected = false;
    // Otherwise the browser tries again by itself.
    if (events.readyState === EventSource.CLOSED)
      setTimeout(() => subscribeToEvents(current, last, app), RECONNECT_DELAY_MS);
  });
}
