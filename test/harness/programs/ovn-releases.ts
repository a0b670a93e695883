/** The OVN releases that tests run, and the detection of their versions. */
import { join } from "node:path";
import type { OvnInstallation } from "#sandbox/installation";
import type { DebianInstallation } from "./debian.ts";
import { ensureDebianOvn } from "./debian.ts";

export { INSTALL_TIMEOUT_MS } from "./debian.ts";

/**
 * An OVN release. 23.03.1 is installed on the system (Debian 12), and 25.03.0 comes from Debian 13. Both names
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

type UnpackedRelease = Exclude<OvnRelease, "23.03.1">;

const installations = new Map<UnpackedRelease, DebianInstallation>();

function ensureInstallation(release: UnpackedRelease): DebianInstallation {
  if (process.env.OVSDB_TEST_TIER === "fast" && !isStableRelease(release))
    throw new Error(
      `the fast tier cannot use OVN from Debian ${release}, because its version changes: use 25.03.0, or move the test in test/tiers.ts`,
    );
  const suite = release === "25.03.0" ? "trixie" : release;
  const root = release === "sid" ? process.env.OVN_SID_ROOT : undefined;
  const installation = installations.get(release) ?? ensureDebianOvn("ovn", suite, root);
  installations.set(release, installation);
  return installation;
}

/**
 * Returns the root directory of a release, installing it if necessary. Returns undefined for the system's OVN.
 * OVN_SID_ROOT overrides the root of `sid`.
 *
 * @throws Error if the installation fails, or if the fast tier requests a release that is not stable.
 * @example await startSandbox({ ovnRoot: ensureOvnRoot("25.03.0") });
 */
export function ensureOvnRoot(release: UnpackedRelease): string;
export function ensureOvnRoot(release: OvnRelease): string | undefined;
export function ensureOvnRoot(release: OvnRelease): string | undefined {
  return release === "23.03.1" ? undefined : ensureInstallation(release).root;
}

/** Returns the version of a release, such as `26.03.1`, installing the release if necessary. */
export function detectVersion(release: OvnRelease): string {
  return release === "23.03.1" ? release : ensureInstallation(release).version;
}

/**
 * Checks whether a release has at least a version, such as `26.09` or `25.03.2`.
 *
 * @example expect(lines).toHaveLength(isAtLeast(release, "26.09") ? 2 : 1);
 */
export function isAtLeast(release: OvnRelease, version: string): boolean {
  return detectVersion(release).localeCompare(version, "en", { numeric: true }) >= 0;
}

/** Returns the command line that runs a program from `directory`, which is relative to the installation's root. */
export function locateProgram({ root, loader }: OvnInstallation, directory: string, name: string): string[] {
  return root === undefined || loader === undefined
    ? [name]
    : [loader.file, "--argv0", name, "--library-path", loader.libraries, join(root, directory, name)];
}
