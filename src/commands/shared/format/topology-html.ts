// The topology as a page: one file, that needs nothing else and asks nobody for anything.

import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Topology } from "#core/topology/index";

/** What the build has made of src/web. */
interface WebUiAssets {
  readonly script: string;
  readonly style: string;
}

/**
 * The page of a topology. Names are whatever somebody wrote into a row: they are in the compressed data
 * alone, and the page's script makes texts of them, never elements.
 *
 * @param live of a page that asks its server for what changes: from which event on
 */
export async function renderHtml(topology: Topology, live?: string): Promise<string> {
  const { script, style } = loadWebUiAssets();
  const data = await promisify(gzip)(JSON.stringify(topology), { level: 9 });
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${buildContentSecurityPolicy(script, style, live !== undefined)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>OVN Interconnection</title>
<style id="${CYTOSCAPE_STYLE_ID}">${style}</style>
</head>
<body>
<noscript>This page is drawn by its own script, which is turned off here. \`ovn-ic topology\` prints a tree.</noscript>
<script id="topology" type="application/octet-stream"${live === undefined ? "" : ` data-live="${live}"`}>${data.toString("base64")}</script>
<script>${script}</script>
</body>
</html>
`;
}

/** Cytoscape adds a style of its own, which the policy forbids, unless there is an element with this id. */
const CYTOSCAPE_STYLE_ID = "__________cytoscape_stylesheet";

/** Nothing but our own script and style, known by their hashes; and no text that becomes an element. */
function buildContentSecurityPolicy(script: string, style: string, isLive: boolean): string {
  const hash = (text: string) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
  return [
    "default-src 'none'",
    `script-src ${hash(script)}`,
    `style-src ${hash(style)}`,
    "img-src data: blob:",
    ...(isLive ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; ");
}

function loadWebUiAssets(): WebUiAssets {
  const parts: unknown = JSON.parse(__OVN_IC_PAGE__);
  if (typeof parts === "object" && parts !== null && "script" in parts && "style" in parts)
    return { script: String(parts.script), style: String(parts.style) };
  throw new Error("this program was built without its page");
}
