import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";

/**
 * Writes a file atomically, so that a program never reads a partially written file at startup. Does nothing
 * if the contents are unchanged.
 */
export function replaceFile(path, text) {
  if (existsSync(path) && readFileSync(path, "utf8") === text) return;
  const next = `${path}.${process.pid}`;
  writeFileSync(next, text);
  renameSync(next, path);
}
