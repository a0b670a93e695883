import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import type { TestSpecification } from "vitest/node";
import { BaseSequencer, parseCLI } from "vitest/node";
import { useCompiledModules } from "./scripts/build/test-modules.mjs";
import { V8_OPTIONS } from "./test/harness/programs/v8-options.ts";
import { chooseSample } from "./test/samples.ts";
import { listFilesOutsideTier } from "./test/tiers.ts";

// The custom export condition "source" resolves `ovsdb-client-ts` to its sources.
const conditions = ["source", "node", "import", "module", "default"];

const { version } = JSON.parse(readFileSync(new URL("./package.json", import.meta.url), "utf8"));

// Remove the caller's database and directory variables from the test environment.
for (const name of Object.keys(process.env)) {
  if (/^OV[NS]_/.test(name) && name !== "OVN_SID_ROOT" && name !== "OVN_PKGDATADIR") delete process.env[name];
}

// scripts/setup.sh unpacks these directories. OVN 23.03 takes precedence over the system's release, so that the
// results are the same on every system. The tools only replace missing programs.
const ovnRoot = join(import.meta.dirname, ".cache/ovn-bookworm");
const toolsRoot = join(import.meta.dirname, ".cache/tools");
process.env.PATH = `${ovnRoot}/wrappers/bin:${process.env.PATH}:${toolsRoot}/wrappers/bin`;
if (existsSync(ovnRoot)) {
  process.env.OVSDB_TEST_OVN_ROOT = ovnRoot;
  delete process.env.OVN_PKGDATADIR;
}

// Debian 13 gives ordinary users the mask 002, and the programs distrust files that a group can write.
process.umask(0o022);

// Unset NODE_EXTRA_CA_CERTS, because loading the certificates adds 60 ms to each of the thousands of Node.js
// processes that the tests start. Only the package tests need the certificates, to contact a registry.
if (!process.argv.includes("package")) delete process.env.NODE_EXTRA_CA_CERTS;

// OVN's programs allocate many small objects. A larger allocator cache saves up to 30% of their CPU time. See
// "Memory Allocation Tunables" in the manual of the GNU C Library.
process.env.GLIBC_TUNABLES ??= "glibc.malloc.tcache_count=10000";

// A temporary directory that is removed after the run. The path is short because the directory contains Unix
// sockets. The directory must be accessible to programs that run as other users.
const directory = mkdtempSync("/tmp/t-");
chmodSync(directory, 0o1777);
process.env.TMPDIR = directory;
// The host's ovn-ic-db-params.conf can lead to a real deployment.
process.env.OVN_SYSCONFDIR = directory;
// fish, the monitor and the compile cache of bin/launch.js would write to the user's home directory.
process.env.XDG_CACHE_HOME = process.env.XDG_DATA_HOME = process.env.XDG_STATE_HOME = directory;
process.once("exit", () => rmSync(directory, { recursive: true, force: true }));

// A fixed seed makes runs repeatable. Use `OVSDB_TEST_SEED=$RANDOM` to try other inputs.
process.env.OVSDB_TEST_SEED ??= "1";

const { filter } = parseCLI(["vitest", ...process.argv.slice(2)]);
const SAMPLE_VARIABLES = chooseSample(import.meta.dirname, process.env.OVSDB_TEST_SAMPLE, filter);

/** Watch mode and coverage need vitest to load the sources itself. */
const USES_COMPILED_MODULES =
  process.argv.includes("run") && !process.argv.some((word) => word.startsWith("--coverage"));

const RUNS_LONG_FILES = process.argv.some((word) => word.includes(".long.test"));

// The full run of the fault tests repeats each fault many times, and the package tests build images and install
// complete systems. See `MAX_TEST_TIMEOUT_MS`.
if (RUNS_LONG_FILES || Number(process.env.OVSDB_TEST_FULL) > 0 || process.argv.includes("package"))
  process.env.OVSDB_TEST_LONG_TIMEOUTS = "1";

/**
 * Many tests of the remainder wait for timers, so fewer workers would leave the cores idle. More would only slow down
 * each test, which has up to twenty child processes. The fast tier rarely waits, and each further worker has to load
 * and optimize the sources again.
 */
const WORKERS_PER_CORE = process.env.OVSDB_TEST_TIER === "fast" ? 1.5 : 2.5;

/** The test files that this run omits. A file `*.long.test.ts` runs only if the command line names it. */
const OMITTED = [
  ...listFilesOutsideTier(process.env.OVSDB_TEST_TIER ?? "all"),
  ...(RUNS_LONG_FILES ? [] : ["**/*.long.test.ts"]),
];

/**
 * Defines a test project. The files of a project share worker processes, so that each worker loads and compiles the
 * sources only once. If `startsPrograms` is true, the programs are built before the tests run.
 */
function defineProject(name: string, include: string, startsPrograms: boolean) {
  return {
    extends: true as const,
    plugins: USES_COMPILED_MODULES ? [useCompiledModules] : [],
    test: {
      name,
      include: [include],
      exclude: OMITTED,
      isolate: false,
      globalSetup: startsPrograms ? ["scripts/vitest/build-for-tests.mjs"] : [],
    },
  };
}

/** Defines the project of the package tests. They share the packages that the global setup builds. */
function definePackageProject() {
  const project = defineProject("package", "test/package/*.test.ts", true);
  project.test.globalSetup.push("test/package/build-packages.ts");
  return project;
}

/** The files that take minutes although their directory runs late. Started last, they would leave a core idle. */
const STARTED_FIRST = /\/(docs\/(status-)?examples|package\/npm-pack)\.test\.ts$/;

/** Counting calls discards a worker's optimized code and visits its whole heap, which costs least in a new worker. */
const countsCalls = (file: string) => readFileSync(file, "utf8").includes("analysis/call-counts");

/**
 * Runs slow directories first, so that no CPU core is idle at the end of the run. Within a directory, files run in
 * name order. Sorting by size would run all the short files at the same time and waste CPU, because those
 * files mostly wait for timers.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]) {
    const isIn = (directory: string) => (file: string) =>
      file.startsWith(join(import.meta.dirname, directory, "/"));
    // A worker is reused only if the next file has the same project, so the unit tests stay together.
    const groups = [
      (file: string) => STARTED_FIRST.test(file),
      ...["test/package", "packages", "test/oracle", "test/e2e", "test/faults", "test/integration"].map(isIn),
      countsCalls,
      ...["test/unit/operations", "test/unit"].map(isIn),
    ];
    return files
      .map((file) => ({ file, place: groups.findIndex((isMember) => isMember(file.moduleId)) }))
      .sort((a, b) => a.place - b.place || (a.file.moduleId < b.file.moduleId ? -1 : 1))
      .map(({ file }) => file);
  }
}

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  define: { __OVN_IC_TOOLS_VERSION__: JSON.stringify(version) },
  test: {
    pool: "forks",
    execArgv: V8_OPTIONS,
    maxWorkers: Math.min(Math.ceil(WORKERS_PER_CORE * availableParallelism()), 12),
    sequence: { sequencer: LongestFirst },
    // The timeouts are meant only to detect hangs, so they are long enough for a busy machine.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    teardownTimeout: 10_000,
    allowOnly: false,
    env: SAMPLE_VARIABLES,
    setupFiles: [
      "scripts/vitest/seed-property-tests.mjs",
      "scripts/vitest/restore-environment.mjs",
      "scripts/vitest/limit-timeouts.mjs",
      "scripts/vitest/report-sample.mjs",
    ],
    globalSetup: ["scripts/build/test-modules.mjs"],
    server: { deps: { external: [/\/dist\/test-modules\//] } },
    // Reuse transformed modules across projects and runs.
    experimental: { fsModuleCache: true },
    projects: [
      defineProject("client", "packages/ovsdb-client-ts/test/**/*.test.ts", false),
      defineProject("unit", "test/unit/**/*.test.ts", false),
      defineProject("programs", "test/{oracle,e2e,faults,integration}/**/*.test.ts", true),
      // The package tests boot complete Debian systems, so they run only with `npm run test:package`.
      ...(process.argv.includes("package") ? [definePackageProject()] : []),
    ],
  },
});
