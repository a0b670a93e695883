/** Lists the Node.js packages that the programs depend on, and the files that a process has loaded. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** An entry of package-lock.json. */
interface LockedPackage {
  readonly dev?: boolean;
  readonly link?: boolean;
  readonly optional?: boolean;
}

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

/** Lists the production dependencies that a checkout has installed from the registry. Paths are relative. */
export function listProductionPackages(checkout: string): { path: string; isOptional: boolean }[] {
  const locked: Record<string, LockedPackage> = readJson(checkout, "package-lock.json").packages;
  return Object.entries(locked)
    .filter(([path, { dev, link }]) => path.startsWith("node_modules/") && !dev && !link)
    .filter(([path]) => existsSync(join(checkout, path, "package.json")))
    .map(([path, { optional = false }]) => ({ path, isOptional: optional }));
}

/** Lists the modules that were loaded by the processes whose NODE_V8_COVERAGE was `coverage`. */
export function listLoadedFiles(coverage: string): string[] {
  const scripts: { url: string }[] = readdirSync(coverage).flatMap((name) => readJson(coverage, name).result);
  return scripts.filter(({ url }) => url.startsWith("file:")).map(({ url }) => fileURLToPath(url));
}

/** Lists the directories of the installed packages that contain the given files, sorted. */
export function listPackageDirectories(files: readonly string[]): string[] {
  const directories = files.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  return [...new Set(directories)].sort();
}
