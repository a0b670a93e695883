import { writeFileSync } from "node:fs";

/** Appends to a file until its file system is full. */
export function fillDisk(file: string): void {
  try {
    for (;;) writeFileSync(file, Buffer.alloc(4096), { flag: "a" });
  } catch {
    // The disk is full.
  }
}
