/**
 * Sends a command line to a daemon (ovn-nbctl(8), "Daemon Mode"). `-u SOCKET` or an environment variable
 * selects the daemon. The daemon parses the commands, so the client loads only the socket code.
 */
import { resolve } from "node:path";
import type { Program } from "#commands/ctl/command/index";
import type { ParsedGlobalOptions } from "#commands/ctl/command-line/index";
import { CommandError, writeEscaped } from "#commands/shared/index";
import type { Environment } from "#core/util/default-remotes";
import { getRunDirectory } from "#core/util/default-remotes";
import type { Logger } from "#daemon/logger";

/**
 * Returns the path of the daemon's control socket. Returns null if the command line should run in this
 * process.
 *
 * @param requestedSocket value of -u.
 */
export function findDaemonSocket(
  { name, daemonVariable }: Program,
  requestedSocket: string | null,
  hasDbOption: boolean,
  environment: Environment,
  log: Logger,
): string | null {
  const socket = requestedSocket ?? environment[daemonVariable] ?? "";
  if (socket === "") return null;
  if (hasDbOption) {
    log.warn("ovn_dbctl", `not using ${name} daemon because of db option`);
    return null;
  }
  return resolve(getRunDirectory(environment), socket);
}

/**
 * Runs a command line in the daemon and prints the reply.
 *
 * @param print writes to stdout.
 * @returns the exit status.
 * @throws CommandError if the daemon is unreachable.
 */
export async function runThroughDaemon(
  { name, daemonVariable }: Program,
  { forLine, rest }: ParsedGlobalOptions,
  socket: string,
  print: (text: string) => void,
): Promise<number> {
  const { callUnixctl, UnixctlConnectionError } = await import("#daemon/unixctl-client");
  try {
    const reply = await callUnixctl(socket, "run", [...forLine, "--", ...rest]);
    if ("result" in reply) print(reply.result);
    else if (reply.error !== "") writeEscaped(2, `${name}: ${reply.error}`);
    return "result" in reply ? 0 : 1;
  } catch (error) {
    if (!(error instanceof UnixctlConnectionError)) throw error;
    throw new CommandError(
      error.connected
        ? `${socket}: transaction error (${error.message})`
        : `${socket}: could not connect to ${name} daemon (${error.message}); ` +
            `unset ${daemonVariable} to avoid using daemon`,
    );
  }
}
