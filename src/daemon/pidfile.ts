/**
 * The file that holds a daemon's process id (`--pidfile`, ovn-nbctl(8) "Daemon Options").
 *
 * The daemon has a lock on the file for as long as it lives, as the C programs do: that is how `ovn-appctl -t
 * NAME` and a second start know that the file is no leftover. Where there is no call for that (see
 * platform/native.ts), the file is not locked, and who holds it is judged by what is known of the process that it
 * names.
 *
 * Invariant: a process that has a lock on a file never opens it again, since closing any descriptor of it
 * ends the lock.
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
import type { Syscalls } from "#platform/system-calls";

const { O_NOFOLLOW, O_NONBLOCK, O_RDWR } = constants;

/** A daemon runs already, or something else is in the way. The message is for the user. */
export class PidfileHeldError extends Error {
  override readonly name = "PidfileHeldError";
}

/** Times that a file is looked at which others replace meanwhile. */
const MAX_INSTALL_ATTEMPTS = 5;

export class Pidfile {
  readonly path: string;
  readonly #descriptor: number;
  /** Where the file is until it is put in the place of another; null: it is there. */
  #tempPath: string | null;

  private constructor(path: string, descriptor: number, tempPath: string | null) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#tempPath = tempPath;
  }

  /**
   * Writes this process's id to a file, mode 0644 less the umask, and locks it. A file that a dead process
   * left is replaced.
   *
   * @param overwrite replaces the one of a running process too, but not before `commit`: until then the start
   *   may yet fail.
   * @throws PidfileHeldError, and what the system says.
   * @example const pidfile = Pidfile.create("/var/run/ovn/ovn-ic.pid", false, await loadSyscalls());
   */
  static create(path: string, overwrite: boolean, syscalls: Syscalls | null): Pidfile {
    const tempPath = `${path}.${process.pid}.tmp`;
    const descriptor = openSync(tempPath, "wx", 0o644);
    try {
      // In this order: it is from where the next byte goes that a file is locked.
      syscalls?.lockFile(descriptor);
      writeSync(descriptor, `${process.pid}\n`);
      if (overwrite) return new Pidfile(path, descriptor, tempPath);
      for (let attempt = 1; !tryInstall(tempPath, path, syscalls); attempt++)
        if (attempt === MAX_INSTALL_ATTEMPTS)
          throw new PidfileHeldError(`${path}: others replace it all the time`);
      rmSync(tempPath, { force: true });
      return new Pidfile(path, descriptor, null);
    } catch (error) {
      rmSync(tempPath, { force: true });
      closeSync(descriptor);
      throw error;
    }
  }

  /** The daemon runs: its file is to be found from now on, in the place of another's if need be. */
  commit(): void {
    if (this.#tempPath !== null) renameSync(this.#tempPath, this.path);
    this.#tempPath = null;
  }

  /** Removes the file, unless another process has put its own in its place. */
  remove(): void {
    if (this.#tempPath !== null) rmSync(this.#tempPath, { force: true });
    if (isSameFile(this.#descriptor, this.path)) rmSync(this.path, { force: true });
    closeSync(this.#descriptor);
  }
}

/** Puts one file in another's place. False: that one was replaced meanwhile. @throws PidfileHeldError */
function tryInstall(tempPath: string, path: string, syscalls: Syscalls | null): boolean {
  if (tryIgnoringErrno("EEXIST", () => linkSync(tempPath, path))) return true;
  let old = -1;
  if (!tryIgnoringErrno("ENOENT", () => (old = openExisting(path)))) return false;
  try {
    if (!fstatSync(old).isFile()) throw notAPidfileError(path);
    // Who got the lock of what another left may replace it: so two that start at once don't both do so.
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

/**
 * Opens what is in the way. It may be anything, if the directory is another user's: a link isn't followed,
 * and a FIFO not waited for.
 */
function openExisting(path: string): number {
  try {
    return openSync(path, O_RDWR | O_NOFOLLOW | O_NONBLOCK);
  } catch (error) {
    if (
      error instanceof Error &&
      "code" in error &&
      ["ELOOP", "EISDIR", "ENXIO"].includes(String(error.code))
    )
      throw notAPidfileError(path);
    throw error;
  }
}

function notAPidfileError(path: string): PidfileHeldError {
  return new PidfileHeldError(
    `${path}: what is there is no pidfile, but a link or the like: remove it, or name another`,
  );
}

/** False: it failed in the one way that is to be expected. */
function tryIgnoringErrno(expected: string, act: () => void): boolean {
  try {
    act();
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === expected) return false;
    throw error;
  }
}

/** Whether a path leads to the file of a descriptor. */
function isSameFile(descriptor: number, path: string): boolean {
  const there = lstatSync(path, { throwIfNoEntry: false });
  const open = fstatSync(descriptor);
  return there?.ino === open.ino && there.dev === open.dev;
}

const OWN_PROGRAM_NAMES = new Set(["ovn-ic", "ovn-icctl", "ovn-ic-nbctl", "ovn-ic-sbctl"]);

/**
 * The process that holds a file without a lock: the one that it names, if it lives and was started with a
 * pidfile; null: nobody.
 *
 * @param ownProgramsOnly C programs would have locked it.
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
    // Not allowed to signal it: it lives.
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** The words that a process was started with; null where the system doesn't tell. */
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
