/** Converts 1 to 1024 MiB to bytes, or returns null. Larger messages would not fit in memory once parsed. */
export function parseMebibytesToBytes(text: string): number | null {
  const count = /^[0-9]{1,4}$/.test(text) ? Number(text) : 0;
  return count >= 1 && count <= 1024 ? count * 1024 * 1024 : null;
}
