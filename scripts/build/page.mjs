// Builds the page of `ovn-ic topology --format html`, src/web, for browsers: one script and one style, which
// the program puts into each page that it writes.
import { join } from "node:path";
import { build } from "esbuild";

const root = join(import.meta.dirname, "../..");

/**
 * The oldest browsers that can unpack the page's data (DecompressionStream), and what the script may take for
 * granted.
 */
const BROWSERS = ["chrome111", "firefox113", "safari16.4"];

/**
 * @param define what constants in the sources are replaced with
 * @returns the parts of the page, and the files that they are made of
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
    inputs: Object.keys(metafile.inputs),
  };
}
