/**
 * Provides system calls through the optional koffi package, or through Bun's built-in FFI. Loading the system
 * calls takes about 10 ms, so only long-running processes should use this module.
 */
import { endianness } from "node:os";
import { IS_STANDALONE_EXECUTABLE } from "./self-exec.ts";
import type { Syscalls } from "./system-calls.ts";
import { AF_UNIX, F_TLOCK, MSG_DONTWAIT, SO_SNDTIMEO, SOCK_DGRAM, SOL_SOCKET } from "./system-calls.ts";

/** Hint for messages about features that require koffi. */
export const KOFFI_INSTALL_HINT = "install the koffi package alongside ovn-ic-tools (npm install koffi)";

let loading: Promise<Syscalls | null> | null = null;

/** Loads the system calls. Returns null if koffi is not installed or has no binary for this platform. */
export function loadSyscalls(): Promise<Syscalls | null> {
  loading ??= loadForRuntime();
  return loading;
}

async function loadForRuntime(): Promise<Syscalls | null> {
  if (IS_STANDALONE_EXECUTABLE)
    return (await import("./system-calls-bun.ts")).loadBunSyscalls(encodeSockaddrUn);
  try {
    const { default: koffi } = await import("koffi");
    const library = koffi.load(null);
    // lockf(3) is equivalent to fcntl(F_SETLK), but avoids the platform-specific struct flock.
    const lockf = library.func("int lockf(int, int, long)");
    const socket = library.func("int socket(int, int, int)");
    const sendto = library.func("long sendto(int, const uint8_t *, size_t, int, const uint8_t *, uint32_t)");
    const timeval = koffi.struct({ tv_sec: "long", tv_usec: "long" });
    const setsockopt = library.func("setsockopt", "int", [
      "int",
      "int",
      "int",
      koffi.pointer(timeval),
      "uint32_t",
    ]);
    const close = library.func("int close(int)");
    return {
      lockFile: (descriptor) => Number(lockf(descriptor, F_TLOCK, 0)) === 0,
      sendDatagram: (address, text, timeoutMs = 0) => {
        const descriptor = Number(socket(AF_UNIX, SOCK_DGRAM, 0));
        if (descriptor < 0) return false;
        const bytes = Buffer.from(text);
        const name = encodeSockaddrUn(address);
        const time = { tv_sec: 0, tv_usec: timeoutMs * 1000 };
        const size = koffi.sizeof(timeval);
        const waits = timeoutMs > 0 && setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, time, size) === 0;
        const flags = waits ? 0 : MSG_DONTWAIT;
        const sent = Number(sendto(descriptor, bytes, bytes.length, flags, name, name.length));
        close(descriptor);
        return sent === bytes.length;
      },
    };
  } catch {
    return null;
  }
}

/** Encodes a Linux `struct sockaddr_un`. */
function encodeSockaddrUn(address: string): Buffer {
  const family = Buffer.alloc(2);
  if (endianness() === "LE") family.writeUInt16LE(AF_UNIX);
  else family.writeUInt16BE(AF_UNIX);
  return Buffer.concat([
    family,
    Buffer.from(address.startsWith("@") ? `\0${address.slice(1)}` : `${address}\0`),
  ]);
}
