import { loadLibc } from "./bun-ffi.ts";
import type { Syscalls } from "./system-calls.ts";
import { AF_UNIX, F_TLOCK, MSG_DONTWAIT, SO_SNDTIMEO, SOCK_DGRAM, SOL_SOCKET } from "./system-calls.ts";

/** Loads the system calls through Bun's FFI, or returns null if that fails. */
export async function loadBunSyscalls(
  encodeSockaddrUn: (address: string) => Buffer,
): Promise<Syscalls | null> {
  try {
    const { call } = await loadLibc({
      lockf: ["i32", "i32", "i32", "i64"],
      socket: ["i32", "i32", "i32", "i32"],
      sendto: ["i64", "i32", "ptr", "u64", "i32", "ptr", "u32"],
      setsockopt: ["i32", "i32", "i32", "i32", "ptr", "u32"],
      close: ["i32", "i32"],
    });
    return {
      lockFile: (descriptor) => call("lockf", descriptor, F_TLOCK, 0) === 0,
      sendDatagram: (address, text, timeoutMs = 0) => {
        const descriptor = call("socket", AF_UNIX, SOCK_DGRAM, 0);
        if (descriptor < 0) return false;
        const bytes = Buffer.from(text);
        const name = encodeSockaddrUn(address);
        const time = new BigInt64Array([0n, BigInt(timeoutMs) * 1000n]);
        const waits =
          timeoutMs > 0 &&
          call("setsockopt", descriptor, SOL_SOCKET, SO_SNDTIMEO, time, time.byteLength) === 0;
        const sent = call(
          "sendto",
          descriptor,
          bytes,
          bytes.length,
          waits ? 0 : MSG_DONTWAIT,
          name,
          name.length,
        );
        call("close", descriptor);
        return sent === bytes.length;
      },
    };
  } catch {
    return null;
  }
}
