/** Implements `--user` (ovs-vswitchd(8), "Daemon Options"). */
import { execFileSync } from "node:child_process";
import { fchownSync } from "node:fs";
import { isSingleLinkRegularFile } from "./safe-open.ts";
import { DaemonError } from "./startup.ts";

/** The IDs under which a process runs. */
export interface UserIds {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/**
 * Looks up USER, USER:GROUP, USER: or :GROUP.
 *
 * @throws DaemonError if not running as root, or if the user or group is unknown.
 */
export function lookUpUser(spec: string): UserIds {
  if (process.geteuid?.() !== 0) throw new DaemonError("only root can use --user option");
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
