// Code splitting can put a module in a chunk that a command loads, although the command does not import the
// module. The import rules cannot detect that.
import { readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { listLoadedFiles, listPackageDirectories } from "#test/harness/programs/dependencies";
import { createTempDirectory, ROOT, runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

/** The source directories that are built on the core. */
const UPPER_LAYERS = [
  "src/deployment",
  "src/analysis",
  "src/operations",
  "src/ping",
  "src/web",
  // The files directly in `icctl` are the parser, which `sync` needs too.
  ...["subcommands", "change", "health", "format", "databases", "files"].map(
    (directory) => `src/commands/icctl/${directory}`,
  ),
];

const readJson = (path: string) => JSON.parse(readFileSync(path, "utf8"));

/** Lists the source files of all chunks that appear in a directory of V8 coverage reports. */
function listLoadedSources(directory: string): string[] {
  return listLoadedFiles(directory)
    .filter((path) => path.startsWith(join(ROOT, "dist")) && path.endsWith(".mjs"))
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

test("the daemon loads one file of the build, and no package but koffi", async () => {
  const coverage = createTempDirectory();
  // The daemon loads the controller before it fails to create its pid file.
  const options = [`--pidfile=${coverage}/missing/pid`, `--unixctl=${coverage}/ctl`];
  const env = { OVN_RUNDIR: coverage, NODE_V8_COVERAGE: coverage };
  expect(await runProgram([process.execPath, join(ROOT, "bin/ovn-ic"), ...options], env)).toMatchObject({
    status: 1,
  });
  const files = listLoadedFiles(coverage);
  expect(files.filter((path) => path.startsWith(join(ROOT, "dist")))).toEqual([
    join(ROOT, "dist/ovn-ic-daemon/main.cjs"),
  ]);
  expect(listPackageDirectories(files).filter((path) => !basename(path).startsWith("koffi"))).toEqual([]);
});

test.each([
  { command: "ovn-ic-nbctl ts-add ts1", hasConfigFile: true, packages: [] },
  { command: "ovn-ic-nbctl show", hasConfigFile: true, packages: [] },
  { command: "ovn-ic-sbctl show", hasConfigFile: true, packages: [] },
  { command: "ovn-icctl nbctl show", hasConfigFile: false, packages: [] },
  { command: "ovn-icctl sync", hasConfigFile: false, packages: ["commander"] },
  { command: "ovn-icctl sync --zone az1", hasConfigFile: true, packages: ["commander", "smol-toml"] },
])("$command loads the packages $packages", async ({ command, hasConfigFile, packages }) => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const zone = sandbox.azs.get("az1");
  const coverage = createTempDirectory();
  const withoutConfigFile = {
    OVN_IC_CONFIG: "",
    XDG_CONFIG_HOME: createTempDirectory(),
    OVN_NB_DB: zone?.nb,
    OVN_SB_DB: zone?.sb,
  };
  const env = { ...sandbox.env, ...(hasConfigFile ? {} : withoutConfigFile), NODE_V8_COVERAGE: coverage };
  const [program = "", ...words] = command.split(" ");
  const result = await runProgram([process.execPath, join(ROOT, "bin", program), ...words], env);
  expect(result).toMatchObject({ status: 0 });

  const files = listLoadedFiles(coverage);
  expect(files).toContain(join(ROOT, "bin/launch.js"));
  expect(listPackageDirectories(files).map((path) => basename(path))).toEqual(packages);
});
