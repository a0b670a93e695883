/** System calls that JavaScript runtimes do not expose. See system-calls-koffi.ts. */
export interface Syscalls {
  /**
   * Takes an fcntl(2) lock on a writable file, from the current offset. Returns false if another process
   * holds one.
   */
  lockFile(descriptor: number): boolean;
  /**
   * Sends a datagram to a unix socket ("@NAME" for an abstract one). Returns false if it is not accepted
   * within `timeoutMs`, which must be less than 1000.
   */
  sendDatagram(address: string, text: string, timeoutMs?: number): boolean;
}
