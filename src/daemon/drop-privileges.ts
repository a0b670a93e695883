/** Implements `--user` (ovs-vswitchd(8), "Daemon Options"). */
import { execFileSync } from "node:child_process";
import { fchownSync } from "node:fs";
import type { Logger } from "./logger.ts";
import { isSingleLinkRegularFile } from "./safe-open.ts";
import { DaemonError } from "./startup.ts";

/**
 * Permanently switches to USER, USER:GROUP, USER: or :GROUP, and changes the owner of the open log file.
 *
 * @throws DaemonError if not running as root, or if the user or group is unknown.
 * @example dropPrivileges("openvswitch:openvswitch", log);
 */
export function dropPrivileges(spec: string, log: Logger): void {
  if (process.geteuid?.() !== 0) throw new DaemonError("only root can use --user option");
  const [user = "", group = ""] = spec.split(":");
  const uid = user === "" ? 0 : lookUpId(["passwd", user], 2, `user ${user}`);
  const gid =
    group !== ""
      ? lookUpId(["group", group], 2, `group ${group}`)
      : user === ""
        ? 0
        : lookUpId(["passwd", user], 3, `user ${user}`);
  // Check the log file again before changing its owner, because another process may have created a hard link
  // to the file after the file was opened.
  if (log.file !== null && isSingleLinkRegularFile(log.file)) fchownSync(log.file, uid, gid);
  process.setgroups?.(user === "" ? [gid] : [gid, ...lookUpGroupIds(user)]);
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
