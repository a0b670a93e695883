// Bundles src/web into the script and stylesheet that `topology --format html` embeds.
import { join } from "node:path";
import { build } from "esbuild";

const root = join(import.meta.dirname, "../..");

/**
 * The oldest browser versions that support DecompressionStream. The web UI uses that API to decompress its
 * data.
 */
const BROWSERS = ["chrome111", "firefox113", "safari16.4"];

/**
 * @param define compile-time constants
 * @returns the script and stylesheet, and the inputs from esbuild's metafile
 */
export async function buildPage(define) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ["src/web/main.ts", "src/web/style/page.css"],
    outdir: "dist/page",
    outbase: "src/web",
    write: false,
    metafile: true,
    bundle: true,
    minify: true,
    legalComments: "none",
    platform: "browser",
    target: BROWSERS,
    format: "iife",
    conditions: ["source"],
    define,
    logLevel: "warning",
  });
  const textOf = (ending) => outputFiles.find(({ path }) => path.endsWith(ending))?.text.trim();
  return {
    parts: { script: textOf(".js"), style: textOf(".css") },
    inputs: metafile.inputs,
  };
}
