/** Labs for specific OVN releases. */

import type { SandboxOptions } from "#sandbox/index";
import type { OvnRelease } from "../programs/ovn-releases.ts";
import { ensureOvnRoot, isAtLeast } from "../programs/ovn-releases.ts";
import { Lab } from "./lab.ts";

export async function startLab(
  release: OvnRelease,
  zones: readonly string[] = ["az1", "az2"],
  options: SandboxOptions = {},
): Promise<Lab> {
  return Lab.start({ ovnRoot: ensureOvnRoot(release), ...options, azs: zones }, isAtLeast(release, "25.03"));
}

/** Starts a lab in which az1 runs OVN 23.03.1. The other zones and the IC databases run the release of sid. */
export async function startMixedLab(): Promise<Lab> {
  const root = ensureOvnRoot("sid");
  return Lab.start({ azs: ["az2", "az3"], ovnRoot: root }, false, [
    { azs: ["az1"], ovnRoot: ensureOvnRoot("23.03.1") },
  ]);
}
