/** Begins when the page is there. */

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
      `The page's data can't be read (${String(error)}): it needs a browser of 2024 or later.`,
    );
  },
);
