/** Reads the data embedded in the HTML page. */
import type { Topology } from "#analysis/topology/model";

/**
 * Returns the ID of a server-sent event, or null for a static page. A live page uses this ID to request all
 * later updates.
 */
export function readLiveEventId(document: Document): string | null {
  return document.getElementById("topology")?.dataset.live ?? null;
}

/** Decodes the base64-encoded, gzipped JSON written by src/commands/icctl/format/topology-html.ts. */
export async function readEmbeddedTopology(document: Document): Promise<Topology> {
  const text = document.getElementById("topology")?.textContent ?? "";
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(unpacked).json();
}
