import type { QueryOptions } from "#commands/icctl/change/options";
import { readSelected } from "#commands/icctl/databases/read-deployment";
import { reportUnreadableZones } from "#commands/icctl/databases/unreadable-zones";
import { selectPalette } from "#commands/shared/colors";
import { shortenLines } from "#commands/shared/format/shorten";
import { CommandError } from "#commands/shared/index";
import { EXIT_STATUS, print, printJson } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { suggestArgv, suggestCommand } from "#core/util/suggested-commands";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { isZoneDown } from "#operations/zone/controller-check";
import { checkZoneRemoval } from "#operations/zone/removal-check";

const MAX_LISTED_REASONS = 20;

export async function checkSafeToRemove(
  name: string,
  options: QueryOptions & { readonly verbose?: boolean },
): Promise<number> {
  const deployment = await readSelected(options);
  if (!deployment.isAvailable("icSb"))
    throw new CommandError("cannot read OVN_IC_Southbound", { hints: [{ argv: suggestArgv("status") }] });
  requireKnownNames("zone", [name], deployment.zones.keys());
  const { safe, reasons, unknown, faults, isRegistered, advertisesRoutes } = await checkZoneRemoval(
    deployment,
    name,
  );
  const unavailable = listUnavailableDatabases(deployment);
  if (options.json === true)
    printJson("az safe-to-remove", { zone: name, safe, reasons, unknown, faults, unavailable });
  else {
    const nothing = isRegistered
      ? `Nothing depends on ${name}`
      : `Zone ${name} is not registered, and nothing depends on it`;
    const unchecked = `Cannot confirm that ${name} is unused (not checked: ${unknown.join(", ")}).`;
    const verdict = reasons.length > 0 ? `${name} is still in use:` : safe ? `${nothing}.` : unchecked;
    const palette = await selectPalette(process.stdout, process.env);
    const style =
      reasons.length > 0 ? palette.failed : unknown.length > 0 ? palette.warning : palette.healthy;
    print(`${palette.wrap(style(toPrintable(verdict)))}\n`);
    const limit = { verbose: options.verbose, maxItems: MAX_LISTED_REASONS, noun: "reasons" };
    for (const reason of [reasons, faults].flatMap((lines) => shortenLines(lines, limit)))
      print(`  ${palette.wrap(toPrintable(reason), 2)}\n`);
    // An unreachable zone cannot be drained, but may still carry traffic.
    const next = isZoneDown(deployment, name)
      ? `check the connection to ${name}; if the zone is permanently lost, see man ovn-icctl-az`
      : suggestCommand("az", "drain", name);
    if (advertisesRoutes) print(`\nNext: ${toPrintable(next)}\n`);
  }
  // Exit with a nonzero status if some zones could not be checked, so that a script does not remove the zone
  // based on incomplete data.
  const status = unknown.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown;
  return reportUnreadableZones(
    "az safe-to-remove",
    deployment.dumps,
    reasons.length > 0 ? EXIT_STATUS.findings : status,
  );
}
