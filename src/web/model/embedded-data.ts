/** Reads the data embedded in the HTML page. */
import type { LivePage, Topology } from "#analysis/topology/model";

/** Returns the data of the monitor that serves the page, or null for a static page. */
export function readLivePage(document: Document): LivePage | null {
  const text = document.getElementById("topology")?.dataset.live;
  return text === undefined ? null : JSON.parse(decodeURIComponent(text));
}

/** Decodes the base64-encoded, gzipped JSON written by src/commands/icctl/format/topology-html.ts. */
export async function readEmbeddedTopology(document: Document): Promise<Topology> {
  const text = document.getElementById("topology")?.textContent ?? "";
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(unpacked).json();
}
