/** The entry point of the web UI. */

import { WebApp } from "./app.ts";
import { LiveUpdates } from "./live-updates.ts";
import { readEmbeddedTopology, readLivePage } from "./model/embedded-data.ts";

// Every link would inherit the token from the sign-in link, and only a new navigation can remove it from the address
// and the history entry. The browser keeps the token for later requests. `location` hides it, but `baseURI` does not.
const address = new URL(document.baseURI);
if (address.username === "" && address.password === "") start();
else {
  address.username = address.password = "";
  location.replace(address);
}

function start(): void {
  const live = readLivePage(document);
  const app = new WebApp(document.body, live !== null);
  readEmbeddedTopology(document).then(
    (topology) => {
      if (live === null)
        app.show(topology, { state: "exported", confirmedAt: topology.timestamp }, "exported");
      else new LiveUpdates(app, topology, live).start();
    },
    (error: unknown) => {
      document.body.append(
        `Cannot load the topology: ${String(error)}. This page requires a browser released in 2024 or later.`,
      );
    },
  );
}
