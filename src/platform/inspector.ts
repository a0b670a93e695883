/**
 * On SIGUSR1, Node.js opens a debugger port that lets any local user run code in the process.
 *
 * Each entry point in bin/ ignores the signal as its first step. A signal that arrives while Node.js itself
 * is starting (about 30 ms) still opens the port, so long-running programs also close the port explicitly.
 */
import { close, url } from "node:inspector";

/** Closes the debugger port, unless the process was started with --inspect. */
export function closeInspector(): void {
  // Bun does not open a debugger port on SIGUSR1, so skip the check, which would take 8 ms.
  if (process.versions.bun !== undefined) return;
  const nodeOptions = [...process.execArgv, ...(process.env.NODE_OPTIONS ?? "").split(" ")];
  if (nodeOptions.some((word) => /^--inspect(-brk|-wait)?(=|$)/.test(word))) return;
  const closeIfOpen = () => {
    if (url() !== undefined) close();
  };
  // Check for an open debugger port several times. Node.js handles SIGUSR1 both in the event loop and on a
  // separate thread, so the port may open after a delay.
  closeIfOpen();
  setImmediate(closeIfOpen).unref();
  setTimeout(closeIfOpen, 1000).unref();
}
