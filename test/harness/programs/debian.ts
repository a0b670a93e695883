/**
 * OVN of releases of Debian, each below a directory of its own: `.cache/ovn-SUITE` in the repository, or
 * `.cache/debian-SUITE` for a whole machine. `scripts/install-ovn.sh` fills that when it isn't there.
 */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

const REPOSITORY = join(import.meta.dirname, "../../..");

/** Milliseconds that an installation may take. A hook that waits for one needs this as its time limit. */
export const INSTALL_TIMEOUT_MS = 600_000;

export interface DebianInstallation {
  /** For the sandbox's option `ovnRoot`. */
  readonly root: string;
  /** `ovn-ic 26.03.1`. */
  readonly version: string;
}

/**
 * @param kind `ovn`: what a sandbox needs; `debian`: a machine that can be booted, which only root can make
 * @param root where it is, if not in the usual place
 * @throws Error when it is neither there nor can be installed.
 * @example const { root } = await ensureDebianOvn("ovn", "sid");
 */
export function ensureDebianOvn(
  kind: "ovn" | "debian",
  suite: "bookworm" | "sid",
  root = join(REPOSITORY, ".cache", `${kind}-${suite}`),
): Promise<DebianInstallation> {
  mkdirSync(join(REPOSITORY, ".cache"), { recursive: true });
  // Test files run side by side: the first one installs, the others wait.
  const command = [
    join(REPOSITORY, `.cache/${kind}-${suite}.lock`),
    join(REPOSITORY, "scripts/install-ovn.sh"),
    ...(kind === "debian" ? ["--bootable"] : []),
    suite,
    root,
  ];
  return new Promise((resolve, reject) => {
    execFile("flock", command, { encoding: "utf8", timeout: INSTALL_TIMEOUT_MS }, (error, stdout, stderr) => {
      if (error === null) resolve({ root, version: stdout.trim() });
      else reject(new Error(`OVN of Debian ${suite} in ${root}: ${stderr.trim() || error.message}`));
    });
  });
}
