/** The startup steps of a daemon. The error messages are modeled on OVN's messages. */

import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import { KOFFI_INSTALL_HINT, loadSyscalls } from "#platform/system-calls-koffi";
import { DaemonError } from "./daemon-error.ts";
import { Pidfile, PidfileHeldError } from "./pidfile.ts";
import { strerror } from "./unixctl-client.ts";
import type { UnixctlCommand } from "./unixctl-server.ts";
import { UnixctlServer } from "./unixctl-server.ts";

/**
 * Writes and locks a pidfile.
 *
 * @param warn called if locking is unavailable.
 * @throws DaemonError
 */
export async function createPidfile(
  path: string,
  overwrite: boolean,
  warn: (text: string) => void,
): Promise<Pidfile> {
  const syscalls = await loadSyscalls();
  if (syscalls === null) {
    warn(`${path} will not be locked, so ovn-appctl -t NAME will treat it as stale: ${KOFFI_INSTALL_HINT}`);
  }
  try {
    return Pidfile.create(path, overwrite, syscalls);
  } catch (error) {
    if (error instanceof PidfileHeldError) throw new DaemonError(error.message);
    if (error instanceof Error) throw new DaemonError(`${path}.tmp: create failed (${strerror(error)})`);
    throw error;
  }
}

/** Opens a control socket. @throws DaemonError */
export async function openControlSocket(
  options: Parameters<typeof UnixctlServer.listen>[0],
): Promise<UnixctlServer> {
  try {
    return await UnixctlServer.listen(options);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const text = `${options.path}: could not initialize control socket (${reason})`;
    throw new DaemonError(text, { hints: listRunDirectoryHints(dirname(options.path)) });
  }
}

/**
 * Returns a hint to show if the run directory is missing or read-only. Both problems are common on machines
 * where OVN's packages are not installed.
 */
function listRunDirectoryHints(directory: string): string[] {
  const others = "set OVN_RUNDIR, or pass --unixctl=FILE";
  if (!existsSync(directory)) return [`${directory} does not exist; create it, ${others}`];
  try {
    accessSync(directory, constants.W_OK | constants.X_OK);
    return [];
  } catch {
    return [`${directory} is not writable; change its permissions, ${others}`];
  }
}

export function createExitCommand(exit: () => void): UnixctlCommand {
  return {
    name: "exit",
    usage: "",
    args: [0, 0],
    run: () => {
      exit();
      return "";
    },
  };
}
