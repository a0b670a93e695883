/** What every daemon does when it starts, with errors in the words of the C programs. */
import { accessSync, constants, existsSync } from "node:fs";
import { dirname } from "node:path";
import { KOFFI_INSTALL_HINT, loadSyscalls } from "#platform/system-calls-koffi";
import { Pidfile, PidfileHeldError } from "./pidfile.ts";
import { strerror } from "./unixctl-client.ts";
import type { UnixctlCommand } from "./unixctl-server.ts";
import { UnixctlServer } from "./unixctl-server.ts";

/** A daemon can't start. The message is for the user. */
export class DaemonError extends Error {
  override readonly name = "DaemonError";
}

/**
 * Writes and locks a pidfile.
 *
 * @param warn told if there is no lock.
 * @throws DaemonError
 */
export async function createPidfile(
  path: string,
  overwrite: boolean,
  warn: (text: string) => void,
): Promise<Pidfile> {
  const syscalls = await loadSyscalls();
  if (syscalls === null) {
    warn(`${path} will not be locked, so ovn-appctl by name takes it for stale: ${KOFFI_INSTALL_HINT}`);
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
    throw new DaemonError(text + getRunDirectoryHint(dirname(options.path)));
  }
}

/** What to do where a directory is at fault: OVN's isn't there on a machine without its packages. */
function getRunDirectoryHint(directory: string): string {
  const others = "or name another one in OVN_RUNDIR, or another socket by --unixctl=FILE";
  if (!existsSync(directory)) return `: there is no directory ${directory}: make it, ${others}`;
  try {
    accessSync(directory, constants.W_OK | constants.X_OK);
    return "";
  } catch {
    return `: this user may not write to ${directory}: let it, ${others}`;
  }
}

/** The command that ends a daemon. */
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
