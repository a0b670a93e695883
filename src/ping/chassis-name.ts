// Finds the chassis name that takes precedence over `external_ids:system-id`, as in ovn-controller(8).

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getSysconfDirectory } from "#core/util/default-remotes";

/** The hint for an error that a wrong chassis name can cause. */
export const CHASSIS_NAME_HINT =
  "if ovn-controller uses another chassis name, as with its option -n, pass --chassis";

/** ovn-controller reads no more of the file. */
const MAX_OVERRIDE_BYTES = 63;

/**
 * Returns the first line of the file `system-id-override` in OVN's configuration directory. Returns undefined if the
 * file is missing, empty or unreadable, because ovn-controller then ignores it too.
 */
export function readSystemIdOverride(environment: NodeJS.ProcessEnv): string | undefined {
  let content: Buffer;
  try {
    content = readFileSync(join(getSysconfDirectory(environment), "system-id-override"));
  } catch {
    return undefined;
  }
  return content.toString("utf8", 0, MAX_OVERRIDE_BYTES).split("\n")[0] || undefined;
}
