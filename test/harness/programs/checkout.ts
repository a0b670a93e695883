import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "./built-programs.ts";

export const PACK_TIMEOUT_MS = 300_000;

const EXCLUDED_NAMES = new Set(["node_modules", "dist", ".git", ".cache", "api"]);

/** Copies the repository without its history, its installed packages and its build output. */
export function copySources(directory: string): void {
  cpSync(ROOT, directory, {
    recursive: true,
    preserveTimestamps: true,
    filter: (path) => !EXCLUDED_NAMES.has(basename(path)),
  });
}

/**
 * Copies the repository for packaging and release tests. The installed Node.js packages are linked instead of
 * copied.
 */
export function copyCheckout(directory: string): void {
  copySources(directory);
  mkdirSync(join(directory, "node_modules"));
  for (const name of readdirSync(join(ROOT, "node_modules")).filter(
    (entry) => entry !== ".package-lock.json",
  )) {
    // The workspace must resolve to the copy, because `npm pack` bundles it.
    const target = name === "ovsdb-client-ts" ? `../packages/${name}` : join(ROOT, "node_modules", name);
    symlinkSync(target, join(directory, "node_modules", name));
  }
  // scripts/setup.sh recognizes a complete installation by this file. npm may rewrite it, so it is not a link.
  cpSync(join(ROOT, "node_modules/.package-lock.json"), join(directory, "node_modules/.package-lock.json"));
}

/** The result of `npm pack`. */
export interface PackedTarball {
  readonly tarball: string;
  readonly files: string[];
}

/** Builds and packs the package in `source`, and writes the tarball to the directory `destination`. */
export async function packPackage(source: string, destination: string): Promise<PackedTarball> {
  const words = ["pack", "--json", "--pack-destination", destination];
  const { stdout } = await promisify(execFile)("npm", words, { cwd: source });
  // The output of the prepack script precedes npm's JSON. npm 12 prints an object, and older versions an array.
  const [packed] = Object.values<{ filename: string; files: { path: string }[] }>(
    JSON.parse(stdout.slice(stdout.search(/^[[{]$/m))),
  );
  if (packed === undefined) throw new Error(`npm pack printed no package: ${stdout}`);
  const { filename, files } = packed;
  return { tarball: join(destination, filename), files: files.map((file) => file.path) };
}
