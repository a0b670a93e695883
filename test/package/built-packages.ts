// The files that the global setup (build-packages.ts) builds. Test files run in parallel, so they must not write to
// dist. A test that builds uses a copy of the checkout.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../harness/programs/built-programs.ts";

export const VERSION: string = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).version;
const debianArchitecture = execFileSync("dpkg", ["--print-architecture"], { encoding: "utf8" }).trim();

export const PACKAGES = join(ROOT, "dist/packages");

/** The standalone executable for this machine. */
export const EXECUTABLE = join(ROOT, "dist/native/ovn-ic");

/** The tarball for this machine. Its top directory has the name of the file without `.tar.gz`. */
export const TARBALL = join(PACKAGES, `ovn-ic-tools-${VERSION}-linux-${process.arch}.tar.gz`);

/** The Debian package for this machine. */
export const DEBIAN_PACKAGE = join(
  PACKAGES,
  `ovn-ic-tools_${VERSION.replace("-", "~")}-1_${debianArchitecture}.deb`,
);
