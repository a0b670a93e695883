import type { WriteStream } from "node:tty";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { hideProgress, ProgressLine, showProgress } from "#commands/shared/progress";
import { reportProgress } from "#core/util/progress";
import { writeStdio } from "#daemon/stdio";

/** Records the output sent to a terminal of a given width. */
class FakeTerminal {
  readonly isTTY = true;
  readonly written: string[] = [];
  readonly columns: number;

  constructor(columns: number) {
    this.columns = columns;
  }

  write(text: string): boolean {
    this.written.push(text);
    return true;
  }

  /** The stream passed to the code under test. */
  get stream(): WriteStream {
    return this as unknown as WriteStream;
  }
}

const ERASE_LINE = "\r\u001b[K";

describe("progress", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => {
    hideProgress();
    vi.useRealTimers();
  });

  it("appears on one line after a delay and is cleared at the end", () => {
    const terminal = new FakeTerminal(40);
    showProgress("x".repeat(100), terminal.stream);
    vi.advanceTimersByTime(400);
    expect(terminal.written).toEqual([]);
    vi.advanceTimersByTime(400);
    expect(terminal.written).toEqual([ERASE_LINE + "x".repeat(39), ERASE_LINE + "x".repeat(39)]);
    hideProgress();
    vi.advanceTimersByTime(5000);
    expect(terminal.written.slice(2)).toEqual([ERASE_LINE]);
  });

  it("is redrawn during work in which no timer fires", () => {
    vi.useFakeTimers({ toFake: ["performance"] });
    const terminal = new FakeTerminal(40);
    showProgress("Reading", terminal.stream);
    showProgress("Analyzing", terminal.stream);
    for (const _ of [1, 2]) {
      vi.advanceTimersByTime(1000);
      reportProgress();
    }
    expect(terminal.written).toEqual([`${ERASE_LINE}Analyzing (1 s)`, `${ERASE_LINE}Analyzing (2 s)`]);
  });

  it.each([
    ["stderr", 2, "continues", [ERASE_LINE, `${ERASE_LINE}Planning (2 s)`]],
    ["stdout", 1, "ends", [ERASE_LINE]],
  ] as const)("is erased before output to %s (%d), and %s", (_stream, descriptor, _outcome, expected) => {
    vi.useFakeTimers({ toFake: ["performance"] });
    const terminal = new FakeTerminal(40);
    showProgress("Planning", terminal.stream);
    vi.advanceTimersByTime(1000);
    reportProgress();
    writeStdio(descriptor, "\r");
    vi.advanceTimersByTime(1000);
    reportProgress();
    expect(terminal.written).toEqual([`${ERASE_LINE}Planning (1 s)`, ...expected]);
  });

  it("is drawn only on updates and is throttled", () => {
    const terminal = new FakeTerminal(40);
    let count = 0;
    const progress = new ProgressLine(terminal.stream, true, () => `${count}`);
    vi.advanceTimersByTime(5000);
    expect(terminal.written).toEqual([]);
    for (; count < 5; count++) {
      progress.update();
      vi.advanceTimersByTime(100);
    }
    progress.clear();
    progress.clear();
    expect(terminal.written).toEqual([`${ERASE_LINE}0`, `${ERASE_LINE}2`, `${ERASE_LINE}4`, ERASE_LINE]);
  });

  it("is not shown for short runs or when disabled", () => {
    const terminal = new FakeTerminal(40);
    showProgress("soon", terminal.stream);
    vi.advanceTimersByTime(400);
    hideProgress();
    const unwanted = new ProgressLine(terminal.stream, false, () => "unwanted");
    const file = Object.assign(new FakeTerminal(40), { isTTY: false });
    showProgress("file", file.stream);
    vi.advanceTimersByTime(5000);
    unwanted.update();
    expect([...terminal.written, ...file.written]).toEqual([]);
  });
});
