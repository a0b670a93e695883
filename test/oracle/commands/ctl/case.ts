import type { IcDatabaseKind } from "./fixture.ts";

/** An expected difference from OVN's program. */
export interface ExpectedDeviation {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly status?: number;
  /** Derives the expected database contents from the contents that OVN's program produced. */
  readonly contents?: (expected: readonly string[]) => readonly string[];
}

/** A command line that both programs run. */
export interface CtlCase {
  readonly program: IcDatabaseKind;
  /** The arguments, split as by a shell. */
  readonly line: string;
  /** Explicit arguments, if `line` cannot express them. */
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether the command prints rows in an unspecified order. */
  readonly unordered?: boolean;
  /**
   * How OVN 26.03.1 differs from 23.03.1 in this case. This project behaves like 26.03.1 regardless of the
   * server's release. See differences.md.
   */
  readonly newer?: ExpectedDeviation;
  /** How this project differs from all releases. See differences.md. */
  readonly toolkit?: ExpectedDeviation;
  /** The oldest tested OVN version that supports the command, such as `25.03`. */
  readonly since?: string;
}

/** Parses one case per line. A leading `~` sets `unordered`. */
export function parseCases(program: IcDatabaseKind, lines: string): CtlCase[] {
  return lines
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "")
    .map((line) =>
      line.startsWith("~ ") ? { program, line: line.slice(2), unordered: true } : { program, line },
    );
}
