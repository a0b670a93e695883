/** The entry point of the web UI. */

import { WebApp } from "./app.ts";
import { startLiveUpdates } from "./live-updates.ts";
import { readEmbeddedTopology, readLiveEventId } from "./model/embedded-data.ts";

const app = new WebApp(document.body, readLiveEventId(document) !== null);
readEmbeddedTopology(document).then(
  (topology) => {
    app.show(topology);
    startLiveUpdates(document, topology, app);
  },
  (error: unknown) => {
    document.body.append(
      `Cannot load the topology: ${String(error)}. This page requires a browser released in 2024 or later.`,
    );
  },
);
