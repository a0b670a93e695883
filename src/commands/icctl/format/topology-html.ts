import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Topology } from "#analysis/topology/index";
import type { LivePage } from "#analysis/topology/model";

/** The bundled contents of src/web. */
interface WebUiAssets {
  readonly script: string;
  readonly style: string;
}

/**
 * Renders a topology as a self-contained HTML page. Untrusted names appear only in the encoded data, and
 * the page's script inserts them as text nodes.
 *
 * @param live omitted for a static page
 */
export async function renderHtml(topology: Topology, live?: LivePage): Promise<string> {
  const { script, style } = loadWebUiAssets();
  const data = await promisify(gzip)(JSON.stringify(topology), { level: 9 });
  const attribute = live === undefined ? "" : ` data-live="${encodeURIComponent(JSON.stringify(live))}"`;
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
<noscript>This page requires JavaScript. For a text version, run \`ovn-icctl topology\`.</noscript>
<script id="topology" type="application/octet-stream"${attribute}>${data.toString("base64")}</script>
<script>${script}</script>
</body>
</html>
`;
}

/**
 * Cytoscape injects its own style sheet unless the page has an element with this ID. The page's Content
 * Security Policy forbids injected style sheets.
 */
const CYTOSCAPE_STYLE_ID = "__________cytoscape_stylesheet";

/**
 * Builds a Content Security Policy that allows only the embedded script and style sheet, and forbids creating
 * DOM elements from HTML strings.
 */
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
  throw new Error("this build does not include the web UI");
}
