import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";
import { useCompiledModules } from "./scripts/build/test-modules.mjs";
import { listFilesOutsideTier } from "./test/tiers.ts";

// The custom export condition "source" resolves `ovsdb-client-ts` to its sources.
const conditions = ["source", "node", "import", "module", "default"];

const { version } = JSON.parse(readFileSync(new URL("./package.json", import.meta.url), "utf8"));

// Remove the caller's database and run directory variables from the test environment. Keep the variables that
// locate the schemas and the OVN build from Debian sid.
const PASSED = new Set(["OVN_PKGDATADIR", "OVN_SID_ROOT"]);
for (const name of Object.keys(process.env)) {
  if (/^OV[NS]_/.test(name) && !PASSED.has(name)) delete process.env[name];
}

// Unset NODE_EXTRA_CA_CERTS, because loading the certificates adds 60 ms to each of the thousands of Node.js
// processes that the tests start. Only the package tests need the certificates, to contact a registry.
if (!process.argv.includes("package")) delete process.env.NODE_EXTRA_CA_CERTS;

// A temporary directory that is removed after the run. The path is short because the directory contains Unix
// sockets. The directory must be accessible to programs that run as other users.
const directory = mkdtempSync("/tmp/t-");
chmodSync(directory, 0o1777);
process.env.TMPDIR = directory;
process.once("exit", () => rmSync(directory, { recursive: true, force: true }));

// A fixed seed makes runs repeatable. Use `OVSDB_TEST_SEED=$RANDOM` to try other inputs.
process.env.OVSDB_TEST_SEED ??= "1";

/** Watch mode and coverage need vitest to load the sources itself. */
const USES_COMPILED_MODULES =
  process.argv.includes("run") && !process.argv.some((word) => word.startsWith("--coverage"));

/** The test files that use module mocks. These files cannot share a process with other test files. */
const REPLACING = [
  "test/oracle/commands/ctl/differential.test.ts",
  "test/oracle/commands/ctl/generated.test.ts",
  "test/oracle/operations/change/*.test.ts",
  "test/oracle/analysis/platforms/*.test.ts",
  "test/oracle/analysis/public-setups/*.test.ts",
  "test/oracle/analysis/settings/unknown-settings.test.ts",
];

/** The test files that this run omits. A file `*.long.test.ts` runs only if the command line names it. */
const OMITTED = [
  ...listFilesOutsideTier(process.env.OVSDB_TEST_TIER ?? "all"),
  ...(process.argv.some((word) => word.includes(".long.test")) ? [] : ["**/*.long.test.ts"]),
];

/**
 * Defines a test project. Test files share worker processes to avoid reloading modules. Files that use module
 * mocks run in separate processes, and cannot use the compiled modules.
 * If `startsPrograms` is true, the programs are built before the tests run.
 */
function kind(name: string, include: string | string[], startsPrograms: boolean, hookTimeout = 30_000) {
  return {
    extends: true as const,
    plugins: include === REPLACING || !USES_COMPILED_MODULES ? [] : [useCompiledModules],
    test: {
      name,
      include: [include].flat(),
      exclude: include === REPLACING ? OMITTED : [...OMITTED, ...REPLACING],
      hookTimeout,
      isolate: include === REPLACING,
      globalSetup: startsPrograms ? ["scripts/build-for-tests.mjs"] : [],
    },
  };
}

/** Defines the project of the package tests. They share the packages that the global setup builds. */
function definePackageProject() {
  const project = kind("package", "test/package/*.test.ts", true, 120_000);
  project.test.globalSetup.push("test/package/build-packages.ts");
  return project;
}

/** The files that take minutes although their project runs late. Started last, they would leave a core idle. */
const STARTED_FIRST = /\/(docs\/examples|package\/npm-pack|monitoring\/incremental-health)\.test\.ts$/;

/**
 * Runs slow projects first, so that no CPU core is idle at the end of the run. Within a project, files run in
 * name order. Sorting by size would run all the short files at the same time and waste CPU, because those
 * files mostly wait for timers.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]) {
    const kinds = ["client", "oracle", "oracle-in-process", "e2e", "faults", "integration", "unit"];
    const place = ({ project, moduleId }: TestSpecification) =>
      STARTED_FIRST.test(moduleId) ? -1 : kinds.indexOf(project.name);
    return files.toSorted((a, b) => place(a) - place(b) || (a.moduleId < b.moduleId ? -1 : 1));
  }
}

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  define: { __OVN_IC_TOOLS_VERSION__: JSON.stringify(version) },
  test: {
    pool: "forks",
    // Making V8 optimize less eagerly saves 2 to 3% of CPU time. Node.js versions after 20 do not have this
    // option.
    execArgv: process.versions.node.startsWith("20.") ? ["--interrupt-budget=800000"] : [],
    // Many tests wait for timers, so fewer workers would leave the cores idle. More would only slow down each
    // test, which has up to twenty child processes.
    maxWorkers: Math.min(Math.ceil(2.5 * availableParallelism()), 12),
    sequence: { sequencer: LongestFirst },
    // The timeouts are meant only to detect hangs, so they are long enough for a busy machine.
    testTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    teardownTimeout: 10_000,
    allowOnly: false,
    setupFiles: ["scripts/seed-property-tests.mjs"],
    globalSetup: ["scripts/build/test-modules.mjs"],
    server: { deps: { external: [/\/dist\/test-modules\//] } },
    // Reuse transformed modules across projects and runs.
    experimental: { fsModuleCache: true },
    projects: [
      kind("client", "packages/ovsdb-client-ts/test/**/*.test.ts", false),
      kind("unit", "test/unit/**/*.test.ts", false),
      kind("integration", "test/integration/**/*.test.ts", true),
      kind("oracle", "test/oracle/**/*.test.ts", true),
      kind("oracle-in-process", REPLACING, true),
      kind("e2e", "test/e2e/**/*.test.ts", true),
      kind("faults", "test/faults/**/*.test.ts", true, 120_000),
      // The package tests boot complete Debian systems, so they run only with `npm run test:package`.
      ...(process.argv.includes("package") ? [definePackageProject()] : []),
    ],
  },
});
