/** Which zone a controller is for, in a shell that knows a sandbox. */
import type { Environment } from "#core/util/default-remotes";
import { CommandError } from "./index.ts";

/**
 * Without a zone's own databases those of this machine would be meant. Often it has none, and one would wait
 * for them. If it has, the sandbox's global databases are not theirs: what that zone has learned would be
 * taken back.
 *
 * @param nb - remotes of the zone's databases that options name
 * @throws CommandError in a sandbox, if nobody says where both are
 */
export function requireSandboxZone(
  environment: Environment,
  nb = environment.OVN_NB_DB,
  sb = environment.OVN_SB_DB,
): void {
  const { OVN_IC_SANDBOX: sandbox, OVN_RUNDIR: directory } = environment;
  // A sandbox with several zones leaves no run directory set: this one was named since.
  if (sandbox === undefined || directory !== undefined) return;
  if (nb !== undefined && sb !== undefined) return;
  throw new CommandError(
    `in which zone of the sandbox ${sandbox}? Write in_ZONE before the command, as in: in_az1 ovn-ic sync`,
  );
}
