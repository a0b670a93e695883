import { chmodSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

// In the repository `ovsdb-client-ts` means its sources: the custom export condition "source" says so.
const conditions = ["source", "node", "import", "module", "default"];

const { version } = JSON.parse(readFileSync(new URL("./package.json", import.meta.url), "utf8"));

// What the shell of whoever runs the tests says about databases and run directories must not reach them;
// where the schemas of an OVN outside the usual places lie, and where that of Debian sid is, it may say.
const PASSED = new Set(["OVN_PKGDATADIR", "OVN_SID_ROOT"]);
for (const name of Object.keys(process.env)) {
  if (/^OV[NS]_/.test(name) && !PASSED.has(name)) delete process.env[name];
}

// Each start of Node would read these certificates for 60 ms, and tests start thousands. Only those of
// packages speak to a registry.
if (!process.argv.includes("package")) delete process.env.NODE_EXTRA_CA_CERTS;

// What tests leave behind goes with the run. Sockets lie in there, so the path is short; and some programs
// run as other users.
const directory = mkdtempSync("/tmp/t-");
chmodSync(directory, 0o1777);
process.env.TMPDIR = directory;
process.once("exit", () => rmSync(directory, { recursive: true, force: true }));

// Random input comes from this seed: a run can be repeated, and another one explores
// (`OVSDB_TEST_SEED=$RANDOM`).
process.env.OVSDB_TEST_SEED ??= "1";

/** Tests that replace modules. */
const REPLACING = ["test/oracle/ctl/differential-*.test.ts", "test/oracle/ctl/generated.test.ts"];

/**
 * One kind of test. Files share processes, which saves loading all modules each time; but those that replace
 * some. Kinds that start the built programs build them first.
 */
function kind(name: string, include: string | string[], startsPrograms: boolean, hookTimeout = 30_000) {
  return {
    extends: true as const,
    test: {
      name,
      include: [include].flat(),
      exclude: include === REPLACING ? [] : REPLACING,
      hookTimeout,
      isolate: include === REPLACING,
      globalSetup: startsPrograms ? ["scripts/build-for-tests.mjs"] : [],
    },
  };
}

/**
 * Kinds whose files take minutes come early, those that take an instant last: no processor waits in the end.
 * Within a kind files go by name. By size, the short ones that mostly wait for a timer all come together.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]) {
    const kinds = ["client", "oracle", "oracle-in-process", "e2e", "faults", "integration", "unit"];
    const place = ({ project }: TestSpecification) => kinds.indexOf(project.name);
    return files.toSorted((a, b) => place(a) - place(b) || (a.moduleId < b.moduleId ? -1 : 1));
  }
}

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  define: { __OVN_IC_TOOLS_VERSION__: JSON.stringify(version) },
  test: {
    pool: "forks",
    // To optimise less eagerly saves 2 to 3 % of all CPU. Later versions don't know this option.
    execArgv: process.versions.node.startsWith("20.") ? ["--interrupt-budget=800000"] : [],
    // More than there are cores, for a file waits now and then, but not many more: what a file waits for are
    // mostly programs that it has started itself, up to twenty, and they want these cores, too.
    maxWorkers: Math.min(Math.ceil(1.5 * availableParallelism()), 12),
    sequence: { sequencer: LongestFirst },
    // For tests that hang. How long one takes on a busy machine says nothing about it.
    testTimeout: 120_000,
    teardownTimeout: 10_000,
    allowOnly: false,
    setupFiles: ["scripts/seed-property-tests.mjs"],
    // What one kind has had translated the next ones take up, and so do later runs.
    experimental: { fsModuleCache: true },
    projects: [
      kind("client", "packages/ovsdb-client-ts/test/**/*.test.ts", false),
      kind("unit", "test/unit/**/*.test.ts", false),
      kind("integration", "test/integration/**/*.test.ts", true),
      kind("oracle", "test/oracle/**/*.test.ts", true),
      kind("oracle-in-process", REPLACING, true),
      kind("e2e", "test/e2e/**/*.test.ts", true),
      kind("faults", "test/faults/**/*.test.ts", true, 120_000),
      // Boots whole machines: `npm run test:package`.
      ...(process.argv.includes("package") ? [kind("package", "test/package/*.test.ts", false)] : []),
    ],
  },
});
