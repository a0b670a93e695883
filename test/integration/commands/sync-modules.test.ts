// Code splitting can put a module in a chunk that `sync` loads, although `sync` does not import the module. The
// import rules cannot detect that.
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { createTempDirectory, ROOT, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";
import { UPPER_LAYERS } from "#test/layers";

const readJson = (path: string) => JSON.parse(readFileSync(path, "utf8"));

/** Lists the source files of all chunks that appear in a directory of V8 coverage reports. */
function listLoadedSources(directory: string): string[] {
  const scripts: { url: string }[] = readdirSync(directory).flatMap(
    (name) => readJson(join(directory, name)).result,
  );
  return scripts
    .filter(({ url }) => url.startsWith("file:") && url.endsWith(".mjs"))
    .map(({ url }) => fileURLToPath(url))
    .filter((path) => path.startsWith(join(ROOT, "dist")))
    .flatMap((chunk) => {
      const sources: string[] = readJson(`${chunk}.map`).sources;
      return sources.map((source) => relative(ROOT, join(dirname(chunk), source)));
    });
}

test("ovn-icctl sync loads no module of the upper layers", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"] });
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  const zone = sandbox.azs.get("az1");
  const coverage = createTempDirectory();
  const env = { ...sandbox.env, OVN_NB_DB: zone?.nb, OVN_SB_DB: zone?.sb, NODE_V8_COVERAGE: coverage };
  const command = [process.execPath, join(ROOT, "bin/ovn-icctl"), "sync"];
  expect(await runProgram([...command, "--dry-run"], env)).toMatchObject({ status: 2 });
  expect(await runProgram(command, env)).toMatchObject({ status: 0 });

  const sources = listLoadedSources(coverage);
  expect(sources).toContain("src/core/sync/controller/controller.ts");
  expect(sources.filter((path) => UPPER_LAYERS.some((layer) => path.startsWith(`${layer}/`)))).toEqual([]);
});
