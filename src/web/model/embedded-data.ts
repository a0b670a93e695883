/** The topology that a page was written with. */
import type { Topology } from "#core/topology/model";

/** From which event on a live page is to be told what changes; null: it is none. */
export function readLiveEventId(document: Document): string | null {
  return document.getElementById("topology")?.dataset.live ?? null;
}

/** Unpacks it: base64 of gzip of JSON, as src/commands/shared/format/topology-html.ts has put it there. */
export async function readEmbeddedTopology(document: Document): Promise<Topology> {
  const text = document.getElementById("topology")?.textContent ?? "";
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(unpacked).json();
}
