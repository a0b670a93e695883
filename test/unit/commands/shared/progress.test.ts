import type { WriteStream } from "node:tty";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ProgressLine } from "#commands/shared/progress";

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
  afterEach(() => void vi.useRealTimers());

  it("appears on one line after a delay and is cleared at the end", () => {
    const terminal = new FakeTerminal(40);
    let count = 0;
    const progress = new ProgressLine(terminal.stream, true, () => `${++count} ${"x".repeat(100)}`);
    vi.advanceTimersByTime(400);
    expect(terminal.written).toEqual([]);
    vi.advanceTimersByTime(400);
    expect(terminal.written).toEqual([
      `${ERASE_LINE}1 ${"x".repeat(37)}`,
      `${ERASE_LINE}2 ${"x".repeat(37)}`,
    ]);
    progress.end();
    vi.advanceTimersByTime(5000);
    expect(terminal.written.slice(2)).toEqual([ERASE_LINE]);
  });

  it("in manual mode, is drawn only on updates and is throttled", () => {
    const terminal = new FakeTerminal(40);
    let count = 0;
    const progress = new ProgressLine(terminal.stream, true, () => `${count}`, "manual");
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
    const soon = new ProgressLine(terminal.stream, true, () => "soon");
    vi.advanceTimersByTime(400);
    soon.end();
    const unwanted = new ProgressLine(terminal.stream, false, () => "unwanted");
    const file = new ProgressLine(
      Object.assign(new FakeTerminal(40), { isTTY: false }).stream,
      true,
      () => "file",
    );
    vi.advanceTimersByTime(5000);
    unwanted.end();
    file.end();
    expect(terminal.written).toEqual([]);
  });
});
