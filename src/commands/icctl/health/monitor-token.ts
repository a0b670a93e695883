/**
 * The token that a monitor on loopback generates, and the records that let `--from URL` find it.
 *
 * Any local user can listen on the port of a monitor that has stopped. A client therefore sends the token only to an
 * address whose record names a running process.
 */

import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, readlinkSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { makeTemporaryPath } from "#commands/icctl/files/replace-file";
import { CommandError } from "#commands/shared/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { readRegularFile } from "#core/util/regular-file";
import { describeErrno, getErrno } from "#core/util/system-error";
import { identifyProcess } from "#sandbox/process-identity";
import { getStateDirectory, SERVICE_DIRECTORY } from "./state-directory.ts";
import { parseToken } from "./token-file.ts";

const TOKEN_FILE_NAME = "token";
const TOKEN_BYTES = 32;
const GROUP_OR_OTHER_ACCESS = 0o077;

/** A token that the monitor has generated, and the file that keeps it. */
export interface GeneratedToken {
  readonly token: string;
  readonly file: string;
}

/**
 * Returns the caller's token, and generates it on first use. All monitors of a user share it.
 *
 * @throws CommandError if the file cannot be created, is invalid, or is not private
 */
export function loadGeneratedToken(): GeneratedToken {
  let file = "the home directory";
  try {
    file = join(getStateDirectory(), TOKEN_FILE_NAME);
    if (!existsSync(file)) createTokenFile(file);
    const { text, stats } = readSmallFile(file);
    if (stats.uid !== process.geteuid?.() || (stats.mode & GROUP_OR_OTHER_ACCESS) !== 0)
      throw new Error("another user has access to it");
    const token = parseToken(text);
    if (token === null) throw new Error("its content is invalid");
    return { token, file };
  } catch (error) {
    const fix = existsSync(file)
      ? "delete it to get a new token"
      : "set XDG_STATE_HOME to a writable directory";
    throw new CommandError(`cannot keep the token in ${file}: ${describeErrno(error)}; ${fix}`);
  }
}

/**
 * Records that this process accepts the token on `address`, and returns a function that removes the record.
 *
 * @throws Error if the record cannot be written
 */
export function recordAddress({ file }: GeneratedToken, address: string): () => void {
  const record = getRecordPath(dirname(file), address);
  rmSync(record, { force: true });
  writeFileSync(record, describeProcess(process.pid), { mode: 0o600, flag: "wx" });
  return () => {
    try {
      rmSync(record);
    } catch {
      // Clients ignore the record of a process that has exited.
    }
  };
}

/** Returns the generated token of the running monitor at `url`, or null if the caller can read no such token. */
export function findGeneratedToken({ protocol, hostname, port }: URL): string | null {
  if (protocol !== "http:") return null;
  for (const getDirectory of [getStateDirectory, () => SERVICE_DIRECTORY]) {
    try {
      const directory = getDirectory();
      const record = readSmallFile(getRecordPath(directory, `${hostname}:${port || 80}`));
      const token = readSmallFile(join(directory, TOKEN_FILE_NAME));
      const owner = token.stats.uid;
      if (record.stats.uid === owner && isRunning(record.text, owner)) return parseToken(token.text);
    } catch {
      // The monitor is remote, has stopped, or belongs to another user.
    }
  }
  return null;
}

function getRecordPath(directory: string, address: string): string {
  return join(directory, `${address}.pid`);
}

/**
 * Returns whether a record describes a running process. A container has its own boot ID, but a service with a private
 * /proc can see that of the host. The view of the process therefore counts too, unless another user controls it.
 */
function isRunning(record: string, owner: number): boolean {
  const pid = Number.parseInt(record, 10);
  if (record === describeProcess(pid)) return true;
  return statSync(`/proc/${pid}`).uid === owner && record === describeProcess(pid, `/proc/${pid}/root`);
}

/**
 * Identifies a running process, and the caller's loopback interface. Pids and start times repeat after a reboot, and
 * other hosts or containers can share the directory.
 *
 * @param root the directory whose /proc provides the boot ID
 * @throws Error if the process does not run
 */
function describeProcess(pid: number, root = "/"): string {
  const identity = identifyProcess(pid);
  if (identity === undefined) throw new Error(`process ${pid} is not in /proc`);
  const bootId = readSmallFile(join(root, "proc/sys/kernel/random/boot_id")).text.trim();
  return `${pid} ${identity.startTime} ${bootId} ${readlinkSync("/proc/self/ns/net")}\n`;
}

function createTokenFile(file: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const temporary = makeTemporaryPath(file);
  try {
    const token = randomBytes(TOKEN_BYTES).toString("hex");
    writeFileSync(temporary, `${token}\n`, { mode: 0o600, flag: "wx", flush: true });
    // Unlike a rename, a link keeps the token of a monitor that has started at the same time.
    linkSync(temporary, file);
  } catch (error) {
    if (getErrno(error) !== "EEXIST") throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** Root also reads the directory of the service's user, so it must not follow a link there. */
function readSmallFile(file: string) {
  return readRegularFile(file, INPUT_LIMITS.token);
}
