import { InvalidArgumentError, Option } from "commander";
import { CommandError } from "#commands/shared/index";
import { toPrintable } from "#core/util/printable";
import { EVERYTHING, needInterconnection } from "#deployment/reader/index";
import { markIgnoredZones } from "#deployment/scope/ignored-zones";
import { selectCompared, selectDomainsInBoth } from "#deployment/scope/select-domains";
import { uniteSelectors } from "#deployment/state/deployment-scope";
import type { DeploymentDumps, DeploymentState } from "#deployment/state/deployment-state";
import { describeDeploymentMismatch } from "#operations/snapshot/restore-checks";
import type { DeploymentOptions, DeploymentWithTargets } from "../databases/read-deployment.ts";
import { readSelected, readWithTargets } from "../databases/read-deployment.ts";
import { toDomainSelector } from "../databases/scope-options.ts";

export interface ComparisonOptions extends DeploymentOptions {
  readonly baseline?: string;
}

export function baselineOption(
  help = "Report the paths that worked in this snapshot or backup directory and are lost",
): Option {
  return new Option("--baseline <FILE>", help).argParser((file, previous: string | undefined) => {
    // Reject a second --baseline. A user may expect it to be repeatable like --from, and silently ignoring
    // the first baseline could hide a loss.
    if (previous !== undefined)
      throw new InvalidArgumentError("only one baseline is allowed; put several OVSDB files in a directory");
    return file;
  });
}

/** The first state, its baseline, and a function that reads the state again. */
interface DeploymentWithBaseline extends DeploymentWithTargets {
  readonly baseline?: DeploymentState;
  readonly readAgain: (before: DeploymentDumps) => Promise<DeploymentState>;
}

/**
 * Like `readSelected`, but also reads the baseline. All routing domains are then read, because a fault can remove a
 * router from the domain that `--switch` or `--router` selects.
 *
 * @throws CommandError if the baseline cannot be read, or is of another deployment
 */
export async function readWithBaseline(options: ComparisonOptions): Promise<DeploymentWithBaseline> {
  const { baseline: file } = options;
  if (file === undefined) {
    const read = (before?: DeploymentDumps) => readSelected(options, undefined, before);
    return { ...(await readWithTargets(options)), readAgain: read };
  }
  const saved = await readSelected({ ...options, from: [file] }, EVERYTHING);
  // Also read the domains that were interconnected only in the baseline.
  const need = needInterconnection(uniteSelectors(toDomainSelector(options) ?? {}, selectCompared(saved)));
  const read = (before?: DeploymentDumps) => readSelected(options, need, before);
  const { deployment: first, ctlTargets } = await readWithTargets(options, need);
  const defect = describeDefect(saved.withOptionalIc(), first.withOptionalIc());
  if (defect !== null)
    throw new CommandError(toPrintable(`cannot use ${file} as the baseline: ${defect}`), {
      hints: ["check the file with ovn-icctl snapshot show"],
    });
  const select = (now: DeploymentState) =>
    selectDomainsInBoth({ before: saved, now }, toDomainSelector(options));
  const { before, now } = select(first);
  return {
    deployment: markIgnoredZones(now),
    ctlTargets,
    baseline: before,
    readAgain: async (dumps) => markIgnoredZones(select(await read(dumps)).now),
  };
}

/**
 * Returns why `saved` cannot be used as a baseline, or null. A baseline that has none of the readable zones
 * is rejected, because it has no paths to compare and every comparison would succeed.
 */
function describeDefect(saved: DeploymentState, current: DeploymentState): string | null {
  const mismatch = describeDeploymentMismatch(saved, current);
  if (mismatch !== null) return `it appears to belong to another deployment: ${mismatch}`;
  const zones = [...current.loadedZones.keys()];
  return zones.length === 0 || zones.some((zone) => saved.loadedZones.has(zone))
    ? null
    : "no path can be compared, because it does not have both the NB and the SB of any configured zone";
}
