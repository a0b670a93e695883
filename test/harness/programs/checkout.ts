import { cpSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT } from "./built-programs.ts";

const EXCLUDED_NAMES = new Set(["node_modules", "dist", ".git", ".cache", "api"]);

/**
 * Copies the repository for packaging and release tests. The installed Node.js packages are linked instead of
 * copied.
 */
export function copyCheckout(directory: string): void {
  cpSync(ROOT, directory, {
    recursive: true,
    preserveTimestamps: true,
    filter: (path) => !EXCLUDED_NAMES.has(basename(path)),
  });
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
}
