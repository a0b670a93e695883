/** execve(2), where the runtime is Bun. */
import { readdirSync, readlinkSync } from "node:fs";
import { loadLibc } from "./bun-ffi.ts";

const F_SETFD = 2;

/**
 * Puts a program in the place of this process, which so ends; it goes on only if that can't be done.
 * What the caller has opened for this one stays open, as by execve(2) alone: `<(command)` of a shell is that.
 *
 * @param argv the command line, its first word as well
 * @param env each as `NAME=VALUE`
 */
export async function execProgram(
  file: string,
  argv: readonly string[],
  env: readonly string[],
): Promise<void> {
  const { call, pointerTo } = await loadLibc({
    execve: ["i32", "ptr", "ptr", "ptr"],
    fcntl: ["i32", "i32", "i32", "i32"],
  });
  const text = (word: string) => Buffer.from(`${word}\0`);
  // They have to outlive the call.
  const lists = [argv, env].map((list) => list.map(text));
  const pointers = lists.map((list) =>
    BigUint64Array.from([...list.map((word) => BigInt(pointerTo(word))), 0n]),
  );
  for (const descriptor of listInheritedDescriptors()) call("fcntl", descriptor, F_SETFD, 0);
  call("execve", text(file), ...pointers);
}

/** Bun has them all closed by execve(2), as its own ones, which are none of files, pipes or sockets yet. */
function listInheritedDescriptors(): number[] {
  return readdirSync("/proc/self/fd")
    .map(Number)
    .filter((descriptor) => {
      try {
        return descriptor > 2 && !readlinkSync(`/proc/self/fd/${descriptor}`).startsWith("anon_inode:");
      } catch {
        // That by which the directory was read.
        return false;
      }
    });
}
