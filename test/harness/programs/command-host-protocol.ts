/** The messages between a test (command-host.ts) and a command host (command-host-main.ts). */

/** A pattern of a test clock. As an IPC message, it is added to the clock of the running command. */
export type SerializedPattern = Pick<RegExp, "source" | "flags">;

/** The IPC message that starts a command. */
export interface CommandRequest {
  readonly program: "ovn-icctl" | "ovn-ic-nbctl" | "ovn-ic-sbctl";
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The patterns of the command's test clock. */
  readonly expiringWaits: readonly SerializedPattern[];
}

/**
 * Returns the text that a host writes to stdout and stderr when a command has ended. An IPC message could
 * overtake the command's output.
 */
export function formatTrailer(status: number): string {
  return `\0exit status ${status}\0`;
}

/** Splits the output of a command from its trailer. Returns null if the trailer has not arrived. */
export function splitTrailer(text: string): { output: string; status: number } | null {
  const match = /\0exit status (\d+)\0$/.exec(text);
  return match && { output: text.slice(0, match.index), status: Number(match[1]) };
}
