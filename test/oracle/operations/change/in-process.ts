// Runs ovn-icctl in the test process, because starting a new process takes longer than running most commands.
// Only one command can run at a time. Test files must replace `writeStdio` with `captureOutput`.

import type { Command } from "commander";
import { CommanderError } from "commander";
import { createProgram } from "#commands/ovn-ic/program";
import { findSubcommand } from "#commands/ovn-ic/subcommands";
import { captureOutput, takeOutput } from "./captured-output.ts";

export interface CommandResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

// Every command adds an error listener to standard output.
process.stdout.setMaxListeners(0);

export async function runIcctl(args: readonly string[]): Promise<CommandResult> {
  const program = await createProgram(findSubcommand(args[0]));
  throwOnUsageError(program);
  takeOutput();
  try {
    await program.parseAsync(args, { from: "user" });
    return { status: Number(process.exitCode), ...takeOutput() };
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { status: error.exitCode, ...takeOutput() };
  } finally {
    process.exitCode = undefined;
  }
}

function throwOnUsageError(command: Command): void {
  command.exitOverride().configureOutput({ writeErr: (text) => captureOutput(2, text) });
  for (const child of command.commands) throwOnUsageError(child);
}
