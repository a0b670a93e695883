/** Implements `--user` (ovs-vswitchd(8), "Daemon Options"). */
import { execFileSync } from "node:child_process";
import { fchownSync } from "node:fs";
import { getErrno } from "#core/util/system-error";
import { DaemonError } from "./daemon-error.ts";
import { isSingleLinkRegularFile } from "./safe-open.ts";

/** The IDs under which a process runs. */
export interface UserIds {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/**
 * Looks up USER, USER:GROUP, USER: or :GROUP.
 *
 * @throws DaemonError if this process cannot change its user, or if the user or group is unknown.
 */
export function lookUpUser(spec: string): UserIds {
  requireUserSwitching();
  const [user = "", group = ""] = spec.split(":");
  const uid = user === "" ? 0 : lookUpId(["passwd", user], 2, `user ${user}`);
  const gid =
    group !== ""
      ? lookUpId(["group", group], 2, `group ${group}`)
      : user === ""
        ? 0
        : lookUpId(["passwd", user], 3, `user ${user}`);
  return { uid, gid, groups: user === "" ? [gid] : [gid, ...lookUpGroupIds(user)] };
}

/**
 * Permanently switches to a user, and changes the owner of the open log file.
 *
 * @example dropPrivileges(lookUpUser("openvswitch:openvswitch"), log.file);
 */
export function dropPrivileges({ uid, gid, groups }: UserIds, logFile: number | null): void {
  // Check the log file again before changing its owner, because another process may have created a hard link
  // to the file after the file was opened.
  if (logFile !== null && isSingleLinkRegularFile(logFile)) fchownSync(logFile, uid, gid);
  process.setgroups?.(groups);
  process.setgid?.(gid);
  process.setuid?.(uid);
}

/**
 * Checks that this process can change its user.
 *
 * Some builds of Node.js with a shared libuv disable all functions that change IDs (CVE-2024-22017). There is
 * no workaround: the manual also forbids the direct system calls in that case, and `spawn` has no option for
 * supplementary groups.
 *
 * @throws DaemonError if the process does not run as root, or runs on such a build
 */
function requireUserSwitching(): void {
  if (process.geteuid?.() !== 0) throw new DaemonError("only root can use --user option");
  try {
    // This call changes nothing, but fails before the caller has started a process or changed a file's owner.
    process.seteuid?.(0);
  } catch (error) {
    if (getErrno(error) !== "ERR_INVALID_STATE") throw error;
    throw new DaemonError(
      `cannot use --user: this build of Node.js (${process.execPath}) cannot change its user`,
      {
        hints: [
          "use the standalone executable from the Debian package or the tarball",
          "or omit --user, and start the daemon as that user, for example with User= in its systemd unit",
        ],
      },
    );
  }
}

function lookUpGroupIds(user: string): number[] {
  return execFileSync("id", ["-G", user], { encoding: "utf8" }).trim().split(" ").map(Number);
}

/** Looks up a user or group ID through NSS. */
function lookUpId(query: readonly string[], field: number, what: string): number {
  try {
    const line = execFileSync("getent", [...query], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    const number = Number(line.trim().split(":")[field]);
    if (Number.isInteger(number)) return number;
  } catch {
    // A failed lookup is reported by the `throw` statement below.
  }
  throw new DaemonError(`${what} not found, aborting.`);
}
