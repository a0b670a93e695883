// A vitest reporter that writes a report to `--outputFile` for scripts/vitest/count-tests.mjs to read. The built-in
// `json` reporter omits diffs, and it also omits errors that occur outside tests.
import { writeFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";

/** Maximum lines kept per error. vitest has already printed the full text. */
const LINES = 30;

const withCauses = (error) => (error?.message === undefined ? [] : [error, ...withCauses(error.cause)]);

function describe(title, errors = []) {
  const lines = errors.flatMap(withCauses).flatMap(({ message, diff, stack }) => [
    ...String(message).split("\n"),
    ...stripVTControlCharacters(String(diff))
      .split("\n")
      .filter((line) => /^[-+@]/.test(line)),
    ...String(stack)
      .split("\n")
      .filter((line) => /^\s+at /.test(line) && !line.includes("node_modules")),
  ]);
  return [title, ...lines.slice(0, LINES)].join("\n  ");
}

/** Returns the seconds that a test file occupied its worker: imports, hooks and tests. */
function measureSeconds(module) {
  const { setupDuration, collectDuration, duration } = module.diagnostic();
  return Math.round((setupDuration + collectDuration + duration) / 100) / 10;
}

export default class OutcomeReporter {
  onInit({ config }) {
    this.path = config.outputFile;
  }

  onTestRunEnd(modules, unhandled) {
    const count = (state) => modules.flatMap(({ children }) => [...children.allTests(state)]).length;
    const failures = unhandled.map((error) => describe("outside of any test", [error]));
    for (const module of modules) {
      const { relativeModuleId: file, children } = module;
      const errors = [module, ...children.allSuites()].flatMap((suite) => suite.errors());
      const { sample } = module.meta();
      if (errors.length > 0)
        failures.push(
          describe(sample === undefined ? file : `${file} [OVSDB_TEST_SAMPLE=${sample}]`, errors),
        );
      for (const test of children.allTests("failed")) {
        failures.push(describe(`${file}: ${test.fullName}`, test.result().errors));
      }
    }
    const seconds = Object.fromEntries(
      modules.map((module) => [module.relativeModuleId, measureSeconds(module)]),
    );
    writeFileSync(
      this.path,
      JSON.stringify({ passed: count("passed"), skipped: count("skipped"), failures, seconds }, null, 2),
    );
  }
}
