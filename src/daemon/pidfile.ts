/**
 * Implements `--pidfile` (ovn-nbctl(8), "Daemon Options").
 *
 * Like OVN's daemons, the process keeps the file locked until the process exits. Both `ovn-appctl -t NAME`
 * and other instances of the daemon use the lock to detect stale files. If locking is unavailable (see
 * platform/system-calls-koffi.ts), the owner is determined by inspecting the process whose pid is in the
 * file.
 *
 * A process must never reopen a file that it has locked, because closing any descriptor for the file releases
 * the lock.
 */
import {
  closeSync,
  constants,
  fstatSync,
  linkSync,
  lstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { basename } from "node:path";
import { NotRegularFileError, openRegularFile } from "#core/util/regular-file";
import { getErrno } from "#core/util/system-error";
import type { Syscalls } from "#platform/system-calls";

/**
 * Thrown if the pidfile belongs to another running daemon, or if an unexpected file exists at the pidfile's
 * path. The message is user-facing.
 */
export class PidfileHeldError extends Error {
  override readonly name = "PidfileHeldError";
}

/**
 * Maximum number of attempts to move the pidfile into place. An attempt fails if another process replaces the
 * file at the same time.
 */
const MAX_INSTALL_ATTEMPTS = 5;

export class Pidfile {
  readonly path: string;
  readonly #descriptor: number;
  /** The temporary path of the pidfile, or null after the file has been moved to its final path. */
  #tempPath: string | null;

  private constructor(path: string, descriptor: number, tempPath: string | null) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#tempPath = tempPath;
  }

  /**
   * Writes and locks a pidfile with mode 0644, minus the umask. A stale pidfile is replaced.
   *
   * @param overwrite whether to replace the pidfile even if it belongs to a running process. That file is not
   * replaced until `commit` is called, because startup may still fail.
   * @throws PidfileHeldError, or a system error.
   * @example const pidfile = Pidfile.create("/var/run/ovn/ovn-ic.pid", false, await loadSyscalls());
   */
  static create(path: string, overwrite: boolean, syscalls: Syscalls | null): Pidfile {
    const tempPath = `${path}.${process.pid}.tmp`;
    const descriptor = openSync(tempPath, "wx", 0o644);
    try {
      // Lock before writing, because lockf(3) locks from the current offset.
      syscalls?.lockFile(descriptor);
      writeSync(descriptor, `${process.pid}\n`);
      if (overwrite) return new Pidfile(path, descriptor, tempPath);
      for (let attempt = 1; !tryInstall(tempPath, path, syscalls); attempt++)
        if (attempt === MAX_INSTALL_ATTEMPTS)
          throw new PidfileHeldError(`${path}: another process keeps replacing the pidfile`);
      rmSync(tempPath, { force: true });
      return new Pidfile(path, descriptor, null);
    } catch (error) {
      rmSync(tempPath, { force: true });
      closeSync(descriptor);
      throw error;
    }
  }

  /** Moves the pidfile to its final path after a successful startup. */
  commit(): void {
    if (this.#tempPath !== null) renameSync(this.#tempPath, this.path);
    this.#tempPath = null;
  }

  /** Removes the file, unless another process has replaced it. */
  remove(): void {
    if (this.#tempPath !== null) rmSync(this.#tempPath, { force: true });
    if (isSameFile(this.#descriptor, this.path)) rmSync(this.path, { force: true });
    closeSync(this.#descriptor);
  }
}

/**
 * Moves the new pidfile from `tempPath` to `path`. Returns false if another process changed `path` at the
 * same time.
 *
 * @throws PidfileHeldError if the existing file is in use.
 */
function tryInstall(tempPath: string, path: string, syscalls: Syscalls | null): boolean {
  if (tryIgnoringErrno("EEXIST", () => linkSync(tempPath, path))) return true;
  let old: number;
  try {
    // Another user may control the directory.
    old = openRegularFile(path, constants.O_RDWR);
  } catch (error) {
    if (getErrno(error) === "ENOENT") return false;
    if (error instanceof NotRegularFileError)
      throw new PidfileHeldError(`${path}: not a regular file; remove it or choose another pidfile`);
    throw error;
  }
  try {
    // A process must lock a stale pidfile before replacing the file. Otherwise, if two daemons started at the
    // same time, both could replace the file.
    const free = syscalls?.lockFile(old) ?? true;
    const holder = free ? findOwnerPid(old, syscalls !== null) : readPid(old);
    if (!isSameFile(old, path)) return false;
    if (!free || holder !== null) {
      throw new PidfileHeldError(`${path}: already running as pid ${holder ?? "(unknown)"}, aborting`);
    }
    renameSync(tempPath, path);
    return true;
  } finally {
    closeSync(old);
  }
}

/** Calls `act`. Returns false if the call fails with the `expected` error code. */
function tryIgnoringErrno(expected: string, act: () => void): boolean {
  try {
    act();
    return true;
  } catch (error) {
    if (getErrno(error) === expected) return false;
    throw error;
  }
}

function isSameFile(descriptor: number, path: string): boolean {
  const there = lstatSync(path, { throwIfNoEntry: false });
  const open = fstatSync(descriptor);
  return there?.ino === open.ino && there.dev === open.dev;
}

const OWN_PROGRAM_NAMES = new Set(["ovn-ic", "ovn-icctl"]);

/**
 * Reads the pid from a pidfile that is not locked. Returns the pid if that process is alive and was started
 * with --pidfile. Otherwise, returns null.
 *
 * @param ownProgramsOnly whether the process must be one of this package's programs. OVN's daemons always
 * lock their pidfiles, so they cannot own an unlocked file.
 */
function findOwnerPid(descriptor: number, ownProgramsOnly: boolean): number | null {
  const pid = readPid(descriptor);
  if (pid === null || pid === process.pid || !isAlive(pid)) return null;
  const argv = readCommandLine(pid);
  if (argv === null) return ownProgramsOnly ? null : pid;
  const fits = !ownProgramsOnly || argv.some((word) => OWN_PROGRAM_NAMES.has(basename(word)));
  return fits && argv.some(isPidfileOption) ? pid : null;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists.
    return getErrno(error) === "EPERM";
  }
}

/** Returns a process's arguments, or null if they are unavailable. */
function readCommandLine(pid: number): string[] | null {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
  } catch {
    return null;
  }
}

function isPidfileOption(word: string): boolean {
  return word === "--pidfile" || word.startsWith("--pidfile=");
}

function readPid(descriptor: number): number | null {
  const bytes = Buffer.alloc(32);
  const text = bytes.toString("utf8", 0, readSync(descriptor, bytes, 0, bytes.length, 0)).trim();
  return /^[1-9]\d{0,9}$/.test(text) ? Number(text) : null;
}
