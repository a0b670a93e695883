import type { Environment } from "#core/util/default-remotes";
import { CommandError } from "./index.ts";

/**
 * Ensures that a controller in a sandbox shell does not connect to the host's real NB and SB. Such a
 * controller would use the sandbox's IC databases, and would therefore delete the routes that the real zone
 * has learned.
 *
 * @param nb the NB remotes given on the command line
 * @throws CommandError in a sandbox, unless both NB and SB are specified
 */
export function requireSandboxZone(
  environment: Environment,
  nb = environment.OVN_NB_DB,
  sb = environment.OVN_SB_DB,
): void {
  const { OVN_IC_SANDBOX: sandbox, OVN_RUNDIR: directory } = environment;
  // A multi-zone sandbox sets OVN_RUNDIR to its own directory. Any other value selects a zone.
  if (sandbox === undefined || (directory || sandbox) !== sandbox) return;
  if (nb !== undefined && sb !== undefined) return;
  throw new CommandError(`no zone selected in sandbox ${sandbox}`, {
    hints: ["prefix the command with in_ZONE, e.g. in_az1 ovn-icctl sync"],
  });
}
