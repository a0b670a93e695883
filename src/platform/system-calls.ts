/** System calls that runtimes lack: see system-calls-koffi.ts. */
export interface Syscalls {
  /**
   * Locks a file that is open for writing, from the descriptor's position on, as fcntl(2) does. False:
   * another process has a lock on it.
   */
  lockFile(descriptor: number): boolean;
  /**
   * Sends a datagram to a unix socket; "@NAME" is one in the abstract namespace. False: nobody took it in so
   * many milliseconds, less than 1000.
   */
  sendDatagram(address: string, text: string, timeoutMs?: number): boolean;
}
