/**
 * OVN installations from Debian releases. Each installation is stored in `.cache/ovn-SUITE`, or in
 * `.cache/debian-SUITE` if it is a bootable system. `scripts/install-ovn.sh` creates the installations on
 * demand.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./built-programs.ts";

/** The installation timeout. Any test hook that waits for an installation must use this timeout. */
export const INSTALL_TIMEOUT_MS = 600_000;

export interface DebianInstallation {
  /** The value for the sandbox option `ovnRoot`. */
  readonly root: string;
  /** OVN's version, such as `25.03.0`. */
  readonly version: string;
}

/**
 * Returns an installation, creating it if necessary. The function is synchronous so that a test file can choose
 * its tests by the version.
 *
 * @param kind `ovn` for a sandbox, or `debian` for a bootable system (requires root)
 * @param root overrides the default directory
 * @throws Error if the installation fails.
 * @example const { root } = ensureDebianOvn("ovn", "sid");
 */
export function ensureDebianOvn(
  kind: "ovn" | "debian",
  suite: "bookworm" | "trixie" | "sid" | "experimental",
  root = join(ROOT, ".cache", `${kind}-${suite}`),
): DebianInstallation {
  mkdirSync(join(ROOT, ".cache"), { recursive: true });
  // Test files run in parallel. The first caller performs the installation, and the other callers wait for it
  // to finish.
  const command = [
    join(ROOT, `.cache/${kind}-${suite}.lock`),
    join(ROOT, "scripts/install-ovn.sh"),
    ...(kind === "debian" ? ["--bootable"] : []),
    suite,
    root,
  ];
  const { status, stdout, stderr, error } = spawnSync("flock", command, {
    encoding: "utf8",
    timeout: INSTALL_TIMEOUT_MS,
  });
  if (status !== 0)
    throw new Error(`cannot install OVN from Debian ${suite} in ${root}: ${error?.message ?? stderr.trim()}`);
  return { root, version: stdout.trim().replace("ovn-ic ", "") };
}
