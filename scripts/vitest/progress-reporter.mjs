// vitest's default reporter, with a few progress lines instead of a line for each file that passes.
import { DefaultReporter } from "vitest/node";

const PROGRESS_LINE_COUNT = 10;

/** A file that runs for this long is named, so that the log of an aborted run shows which file hung. */
const SLOW_FILE_MINUTES = 5;

export default class ProgressReporter extends DefaultReporter {
  #total = 0;
  #finished = 0;
  #slowFileTimers = new Map();

  onTestRunStart(specifications) {
    super.onTestRunStart(specifications);
    this.#total = specifications.length;
  }

  onTestModuleQueued(module) {
    super.onTestModuleQueued(module);
    const message = `still running after ${SLOW_FILE_MINUTES} minutes: ${module.relativeModuleId}`;
    this.#slowFileTimers.set(
      module.id,
      setTimeout(() => this.log(message), SLOW_FILE_MINUTES * 60_000).unref(),
    );
  }

  onTestModuleEnd(module) {
    super.onTestModuleEnd(module);
    clearTimeout(this.#slowFileTimers.get(module.id));
    this.#finished += 1;
    const filesPerLine = Math.ceil(this.#total / PROGRESS_LINE_COUNT);
    if (this.#finished % filesPerLine === 0 || this.#finished === this.#total)
      this.log(`${process.uptime().toFixed(0).padStart(7)} s  ${this.#finished} of ${this.#total} files`);
  }

  printTestModule(module) {
    if (module.state() === "failed") super.printTestModule(module);
  }
}
