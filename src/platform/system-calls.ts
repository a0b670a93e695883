/** System calls that JavaScript runtimes do not expose. See system-calls-koffi.ts. */
export interface Syscalls {
  /**
   * Takes an fcntl(2) lock on a writable file, starting at the current offset. Returns false if another
   * process holds a lock on the file.
   */
  lockFile(descriptor: number): boolean;
  /**
   * Sends a datagram to a unix socket. Use "@NAME" for an abstract socket. Returns false if the receiver does
   * not accept the datagram within `timeoutMs`, which must be less than 1000.
   */
  sendDatagram(address: string, text: string, timeoutMs?: number): boolean;
}

export const F_TLOCK = 2;
export const AF_UNIX = 1;
export const SOCK_DGRAM = 2;
export const MSG_DONTWAIT = 0x40;
/**
 * These socket option constants are correct on all platforms for which koffi provides binaries. On other
 * platforms, an attempt to set the send timeout may fail. In that case, datagrams are sent without waiting
 * for the receiver.
 */
export const [SOL_SOCKET, SO_SNDTIMEO] = [1, 20];
