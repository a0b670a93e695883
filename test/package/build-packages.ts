// The vitest global setup of the package tests. It runs after scripts/vitest/build-for-tests.mjs has built the programs.

import { execFile } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../harness/programs/built-programs.ts";
import { DEBIAN_PACKAGE, EXECUTABLE, PACKAGES, TARBALL } from "./built-packages.ts";

const execute = promisify(execFile);

/** The inputs of the packages. dist/built-of.json is rewritten whenever the programs are built. */
const INPUTS = [
  "dist/built-of.json",
  "dist/native",
  "src/commands/native.ts",
  "scripts/package",
  "completion",
  "contrib",
  "docs",
  "json-schema",
  "man",
  "*.md",
  "bench/*.md",
  "packages/*/*.md",
];

/** With xz, unpacking the Debian package would take longer than most tests. lintian rejects an uncompressed one. */
export const FAST_COMPRESSION = { DPKG_DEB_COMPRESSOR_TYPE: "gzip", DPKG_DEB_COMPRESSOR_LEVEL: "1" };

async function arePackagesUpToDate(): Promise<boolean> {
  if (![EXECUTABLE, TARBALL, DEBIAN_PACKAGE].every((file) => existsSync(file))) return false;
  const script = `find ${INPUTS.join(" ")} -newer "$1" -o -newer "$2"`;
  const { stdout } = await execute("sh", ["-c", script, "sh", TARBALL, DEBIAN_PACKAGE], { cwd: ROOT });
  return stdout === "";
}

/** Builds the tarball and the Debian package from the executable in `checkout`. */
export async function buildPackages(checkout: string, variables: NodeJS.ProcessEnv = {}): Promise<void> {
  const env = { ...process.env, ...FAST_COMPRESSION, ...variables };
  for (const script of ["bin.mjs", "deb.mjs"])
    await execute(process.execPath, [join(checkout, "scripts/package", script)], { env });
}

export async function setup(): Promise<void> {
  if (await arePackagesUpToDate()) return;
  rmSync(PACKAGES, { recursive: true, force: true });
  await execute(process.execPath, [join(ROOT, "scripts/build/native.mjs")]);
  await buildPackages(ROOT);
}
