/** The start of each connection error of a command. The config file names the remote after its key. */
const COMMAND_REMOTE = /command:(?:ic|zones)\.[^\s:]+: /;

/**
 * Splits a message after the first remote of a command in the config file. `error` can contain the command's output.
 * Without such a remote, `prefix` is empty and `error` is the whole message.
 *
 * @example splitCommandError("NB: command:zones.az1.nb: no response").error; // "no response"
 */
export function splitCommandError(message: string): { readonly prefix: string; readonly error: string } {
  const match = COMMAND_REMOTE.exec(message);
  const end = match === null ? 0 : match.index + match[0].length;
  return { prefix: message.slice(0, end), error: message.slice(end) };
}
