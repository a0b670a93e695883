/**
 * SIGUSR1 has Node.js open a port for debuggers, by which whoever reaches 127.0.0.1 can have the process do
 * anything.
 *
 * Each entry point in bin/ ignores the signal from its first line. A signal that arrives while Node.js itself
 * is starting (about 30 ms) still opens the port, so long-running programs close it.
 */
import { close, url } from "node:inspector";

/** Closes the port for debuggers, unless whoever started this process has asked for it. */
export function closeInspector(): void {
  // Bun opens none, and takes 8 ms to say so.
  if (process.versions.bun !== undefined) return;
  const nodeOptions = [...process.execArgv, ...(process.env.NODE_OPTIONS ?? "").split(" ")];
  if (nodeOptions.some((word) => /^--inspect(-brk|-wait)?(=|$)/.test(word))) return;
  const closeIfOpen = () => {
    if (url() !== undefined) close();
  };
  // Node.js notices the signal in two ways, in the event loop too, and by way of a thread, which may be late.
  closeIfOpen();
  setImmediate(closeIfOpen).unref();
  setTimeout(closeIfOpen, 1000).unref();
}
