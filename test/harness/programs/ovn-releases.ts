/** The OVN releases that tests run, and the detection of their versions. */
import { join } from "node:path";
import type { OvnInstallation, OvnProgram } from "#sandbox/installation";
import { findInstallation } from "#sandbox/installation";
import type { DebianInstallation } from "./debian.ts";
import { ensureDebianOvn } from "./debian.ts";

export { INSTALL_TIMEOUT_MS } from "./debian.ts";

/**
 * An OVN release. 23.03.1 comes from Debian 12, and 25.03.0 from Debian 13. Both names
 * also cover Debian's point updates. `sid` and `experimental` are the releases that those Debian suites
 * currently have. Where releases behave differently, this project follows the newest.
 */
export type OvnRelease = (typeof OVN_RELEASES)[number];

/** All releases, oldest first. */
export const OVN_RELEASES = ["23.03.1", "25.03.0", "sid", "experimental"] as const;

/** Checks whether a release comes from a stable Debian suite, which stays on one OVN branch. */
export function isStableRelease(release: OvnRelease): boolean {
  return release === "23.03.1" || release === "25.03.0";
}

const SUITES = {
  "23.03.1": "bookworm",
  "25.03.0": "trixie",
  sid: "sid",
  experimental: "experimental",
} as const;

const installations = new Map<OvnRelease, DebianInstallation>();

function ensureInstallation(release: OvnRelease): DebianInstallation {
  if (process.env.OVSDB_TEST_TIER === "fast" && !isStableRelease(release))
    throw new Error(
      `the fast tier cannot use OVN from Debian ${release}, because its version changes: use 25.03.0, or move the test in test/tiers.ts`,
    );
  const root = release === "sid" ? process.env.OVN_SID_ROOT : undefined;
  const installation = installations.get(release) ?? ensureDebianOvn("ovn", SUITES[release], root);
  installations.set(release, installation);
  return installation;
}

/**
 * Returns the root directory of a release, installing it if necessary.
 * OVN_SID_ROOT overrides the root of `sid`.
 *
 * @throws Error if the installation fails, or if the fast tier requests a release that is not stable.
 * @example await startSandbox({ ovnRoot: ensureOvnRoot("25.03.0") });
 */
export function ensureOvnRoot(release: OvnRelease): string {
  return ensureInstallation(release).root;
}

/** Returns the version of a release, such as `26.03.1`, installing the release if necessary. */
export function detectVersion(release: OvnRelease): string {
  return ensureInstallation(release).version;
}

/**
 * Checks whether a release has at least a version, such as `26.09` or `25.03.2`.
 *
 * @example expect(lines).toHaveLength(isAtLeast(release, "26.09") ? 2 : 1);
 */
export function isAtLeast(release: OvnRelease, version: string): boolean {
  return detectVersion(release).localeCompare(version, "en", { numeric: true }) >= 0;
}

/** Returns the path of OVN's own program in PATH, even if this package has a program of the same name. */
export function findOvnProgram(name: OvnProgram): string {
  const path = findInstallation().programs.get(name);
  if (path === undefined) throw new Error(`${name} not found: run "npm run setup"`);
  return path;
}

/** Returns the command line that runs a program from `directory`, which is relative to the installation's root. */
export function locateProgram({ root, loader }: OvnInstallation, directory: string, name: string): string[] {
  return root === undefined || loader === undefined
    ? [name]
    : [loader.file, "--argv0", name, "--library-path", loader.libraries, join(root, directory, name)];
}
