/** The directory in which monitors keep their token and their state files. */
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

const DIRECTORY_NAME = "ovn-ic-monitor";

/** The `StateDirectory` of ovn-ic-monitor.service. */
export const SERVICE_DIRECTORY = `/var/lib/${DIRECTORY_NAME}`;

/** Returns the caller's directory, which may not exist yet. @throws Error if the user has no home directory */
export function getStateDirectory(): string {
  const { XDG_STATE_HOME = "" } = process.env;
  const base = isAbsolute(XDG_STATE_HOME) ? XDG_STATE_HOME : join(homedir(), ".local/state");
  if (!isAbsolute(base)) throw new Error("HOME is not an absolute path");
  return join(base, DIRECTORY_NAME);
}
