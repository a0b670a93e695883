// A reporter of vitest's that writes what scripts/count-tests.mjs reads to `--outputFile`. Its own `json`
// one leaves out how a text differs from the expected one, and errors that belong to no test.
import { writeFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";

/** Lines of an error that are kept: vitest has shown all of it where it happened. */
const LINES = 30;

function describe(title, errors = []) {
  const lines = errors.flatMap(({ message, diff, stack }) => [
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

export default class OutcomeReporter {
  onInit({ config }) {
    this.path = config.outputFile;
  }

  onTestRunEnd(modules, unhandled) {
    const count = (state) => modules.flatMap(({ children }) => [...children.allTests(state)]).length;
    const failures = unhandled.map((error) => describe("outside of any test", [error]));
    for (const module of modules) {
      const { relativeModuleId: file, children } = module;
      const errors = [module, ...children.allSuites()].flatMap((one) => one.errors());
      if (errors.length > 0) failures.push(describe(file, errors));
      for (const test of children.allTests("failed")) {
        failures.push(describe(`${file}: ${test.fullName}`, test.result().errors));
      }
    }
    writeFileSync(
      this.path,
      JSON.stringify({ passed: count("passed"), skipped: count("skipped"), failures }),
    );
  }
}
