// Reads and writes the list of muted `doctor` findings. The list has its own file, so that the program never
// has to rewrite the user's config file.

import type { Stats } from "node:fs";
import { chmodSync, chownSync, mkdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { checkJsonDepth, isJsonObject, readTextFile } from "ovsdb-client-ts/internal";
import type { DoctorReport, Mute } from "#analysis/doctor/index";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { CommandError } from "#commands/shared/index";
import { getDefaultConfigPath } from "#core/connection/config-file";
import type { Environment } from "#core/util/default-remotes";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { describeErrno, getErrno } from "#core/util/system-error";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { writeFileAtomically } from "./files.ts";

const OWNER_ACCESS = 0o600;
const ALL_ACCESS = 0o777;
const READ_ACCESS = 0o444;

/** Returns the path of mutes.json, in the directory of the config file. */
export function getMuteFilePath(config: string | undefined, environment: Environment): string {
  return join(dirname(config ?? getDefaultConfigPath(environment)), "mutes.json");
}

/**
 * Reads the list of muted findings. Returns an empty list if the file is missing.
 * @throws CommandError if the file is unreadable or invalid
 */
export function readMutes(path: string): Mute[] {
  let text: string;
  try {
    text = readTextFile(path, INPUT_LIMITS.mutes);
  } catch (error) {
    if (getErrno(error) === "ENOENT") return [];
    throw new CommandError(`${path}: could not be read (${describeErrno(error)})`);
  }
  const list = parseJsonFile(path, text);
  if (!Array.isArray(list) || !list.every(isMute))
    throw new CommandError(`${path}: not a valid list of mutes`);
  return list;
}

/** Returns a reader of the mutes. An invalid file must not stop the monitoring, so it mutes nothing. */
export function followMuteFile(
  config: string | undefined,
  log: (line: string) => void,
): () => readonly Mute[] {
  let lastError: string | null = null;
  return () => {
    try {
      const mutes = readMutes(getMuteFilePath(config, process.env));
      lastError = null;
      return mutes;
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (error.message !== lastError) log(`no findings are muted: ${error.message}`);
      lastError = error.message;
      return [];
    }
  };
}

/**
 * Runs all checks, and hides the muted findings. The config file's location determines which mute list is
 * used.
 * @throws CommandError if the mute list is unreadable or invalid
 */
export function diagnoseWithMutes(
  deployment: DeploymentState,
  config: string | undefined,
): ReturnType<typeof applyMutes<DoctorReport>> {
  const mutes = readMutes(getMuteFilePath(config, process.env));
  return applyMutes(runChecks(deployment, DOCTOR_CHECKS), mutes, new Date());
}

/** @throws CommandError on a syntax error */
function parseJsonFile(path: string, text: string): unknown {
  try {
    checkJsonDepth(text);
    return JSON.parse(text);
  } catch (error) {
    throw new CommandError(`${path}: ${error instanceof Error ? error.message : error}`);
  }
}

function isMute(value: unknown): value is Mute {
  if (!isJsonObject(value)) return false;
  const { code, row, until, ids } = value;
  const isText = (field: unknown) => field === null || typeof field === "string";
  const isTime = until === null || (typeof until === "string" && !Number.isNaN(Date.parse(until)));
  const hasIds = Array.isArray(ids) && ids.every((id) => typeof id === "string");
  return typeof code === "string" && isText(row) && isTime && hasIds;
}

/**
 * Writes the list with the owner and the group of the config file, and adds that file's read permissions.
 * Every command that reads the
 * config file also reads the list, and fails if it cannot.
 *
 * @throws CommandError
 */
export async function writeMuteFile(config: string | undefined, mutes: readonly Mute[]): Promise<void> {
  const path = getMuteFilePath(config, process.env);
  try {
    mkdirSync(dirname(path), { recursive: true });
  } catch (error) {
    throw new CommandError(`${path}: could not be written (${describeErrno(error)})`);
  }
  // Without a config file, every user who can reach the directory reads the list.
  const like = statSync(config ?? getDefaultConfigPath(process.env), { throwIfNoEntry: false });
  const kept = (statSync(path, { throwIfNoEntry: false })?.mode ?? OWNER_ACCESS) & ALL_ACCESS;
  const mode = kept | ((like?.mode ?? READ_ACCESS) & READ_ACCESS);
  await writeFileAtomically(path, `${JSON.stringify(mutes, null, 2)}\n`, mode, (temporary) => {
    // The umask must not lock a reader out.
    chmodSync(temporary, mode);
    if (like !== undefined) copyOwner(temporary, like);
  });
}

/** Only root can give a file away. Another user can still choose one of that user's groups. */
function copyOwner(path: string, { uid, gid }: Stats): void {
  if (process.geteuid?.() === 0) chownSync(path, uid, gid);
  else if (process.getgroups?.().includes(gid)) chownSync(path, -1, gid);
}
