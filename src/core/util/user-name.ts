/** Finds the name of the process's user. The environment has no effect on it. */

import { readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { getOrCreate } from "./maps.ts";

const LOOKUP_TIMEOUT_MS = 5000;

/** A lookup can start a program or ask a directory server, and a change can have thousands of transactions. */
const namesById = new Map<number | undefined, string>();

/** Returns the name of the effective user ID, or the ID itself if it has no name, as is common in a container. */
export function getUserName(): string {
  const id = process.geteuid?.();
  return getOrCreate(namesById, id, () => {
    try {
      // In Bun, `userInfo` returns $USER.
      return (process.versions.bun === undefined ? userInfo().username : findAccount(`${id}`)) ?? `${id}`;
    } catch {
      return `${id}`;
    }
  });
}

/** Searches passwd(5), and then the other sources of NSS, such as LDAP. */
function findAccount(id: string): string | undefined {
  const findName = (entries: string) =>
    entries
      .split("\n")
      .map((line) => line.split(":"))
      .find((fields) => fields[2] === id)?.[0];
  return findName(readFileSync("/etc/passwd", "utf8")) ?? findName(queryNameService(id));
}

function queryNameService(id: string): string {
  // An import would slow down the start of every command.
  const { execFileSync } = process.getBuiltinModule("node:child_process");
  return execFileSync("/usr/bin/getent", ["passwd", id], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    timeout: LOOKUP_TIMEOUT_MS,
  });
}
