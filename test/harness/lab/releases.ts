/** Labs for specific OVN releases. */

import type { SandboxOptions } from "#sandbox/index";
import type { OvnRelease } from "../programs/ovn-sid.ts";
import { ensureSidOvn } from "../programs/ovn-sid.ts";
import { Lab } from "./lab.ts";

export async function startLab(
  release: OvnRelease,
  zones: readonly string[] = ["az1", "az2"],
  options: SandboxOptions = {},
): Promise<Lab> {
  if (release === "23.03.1") return Lab.start({ ...options, azs: zones }, false);
  const { root, version } = await ensureSidOvn();
  // Check the version, because Debian sid may move to a newer OVN release that behaves differently.
  if (!version.startsWith("ovn-ic 26.03.")) throw new Error(`${root} has ${version}, expected 26.03`);
  return Lab.start({ ...options, azs: zones, ovnRoot: root });
}

/** Starts a lab in which az1 runs OVN 23.03.1. The other zones and the IC databases run 26.03. */
export async function startMixedLab(): Promise<Lab> {
  const { root } = await ensureSidOvn();
  return Lab.start({ azs: ["az2", "az3"], ovnRoot: root }, false, [{ azs: ["az1"] }]);
}
