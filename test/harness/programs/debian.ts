/**
 * OVN installations from Debian releases. Each installation is stored in `.cache/ovn-SUITE`, or in
 * `.cache/debian-SUITE` if it is a bootable system. `scripts/install-ovn.sh` creates the installations on
 * demand.
 */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./built-programs.ts";

/** The installation timeout. Any test hook that waits for an installation must use this timeout. */
export const INSTALL_TIMEOUT_MS = 600_000;

export interface DebianInstallation {
  /** The value for the sandbox option `ovnRoot`. */
  readonly root: string;
  /** The version string, such as `ovn-ic 26.03.1`. */
  readonly version: string;
}

/**
 * Returns an installation, creating it if necessary.
 *
 * @param kind `ovn` for a sandbox, or `debian` for a bootable system (requires root)
 * @param root overrides the default directory
 * @throws Error if the installation fails.
 * @example const { root } = await ensureDebianOvn("ovn", "sid");
 */
export function ensureDebianOvn(
  kind: "ovn" | "debian",
  suite: "bookworm" | "sid",
  root = join(ROOT, ".cache", `${kind}-${suite}`),
): Promise<DebianInstallation> {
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
  return new Promise((resolve, reject) => {
    execFile("flock", command, { encoding: "utf8", timeout: INSTALL_TIMEOUT_MS }, (error, stdout, stderr) => {
      if (error === null) resolve({ root, version: stdout.trim() });
      else
        reject(
          new Error(`cannot install OVN from Debian ${suite} in ${root}: ${stderr.trim() || error.message}`),
        );
    });
  });
}
