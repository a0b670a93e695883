/**
 * Parses a size in MiB and returns it in bytes. Returns null if the size is not between 1 and 1024 MiB. The
 * upper limit exists because a larger OVSDB message would not fit in memory after parsing.
 */
export function parseMebibytesToBytes(text: string): number | null {
  const count = /^[0-9]{1,4}$/.test(text) ? Number(text) : 0;
  return count >= 1 && count <= 1024 ? count * 1024 * 1024 : null;
}
