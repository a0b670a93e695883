/**
 * Finds the options that a zone's controller ignores, so that these options are not considered when the
 * zone's rows are evaluated.
 */
import { MemoryDatabase } from "ovsdb-client-ts";
import type { OptionRef } from "#core/model/index";
import { memoizeByIdentity, nbGlobalRef, routerPortRef, routerRef, SCHEMAS } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { detectController, supportsOption } from "./controller-release.ts";
import type { DeploymentRows, DeploymentState, LoadedZone } from "./deployment-state.ts";

/** @internal Lists the rows of a zone that can have interconnection options. */
export function listOptionRows({ view }: LoadedZone) {
  const { nb } = view;
  return [
    { subject: nbGlobalRef(view), options: view.options },
    ...[...nb.Logical_Router].map((row) => ({ subject: routerRef(row), options: row.options })),
    ...[...nb.Logical_Router_Port].map((row) => ({ subject: routerPortRef(row), options: row.options })),
  ];
}

/** Lists the options that are set in a zone but are known to be unsupported by the zone's controller. */
export function listIgnoredOptions(zone: LoadedZone): OptionRef[] {
  const controller = detectController(zone);
  if (controller.kind !== "ovn") return [];
  return listOptionRows(zone).flatMap(({ subject, options }) =>
    [...options]
      .filter(([option]) => supportsOption(controller, option, subject.table) === false)
      .map(([option, value]) => ({ ...subject, option, value })),
  );
}

/** Returns a copy of a deployment without the ignored options, or the deployment itself if no option is ignored. */
export const omitIgnoredOptions = memoizeByIdentity((deployment: DeploymentState): DeploymentState => {
  const zones = [...deployment.rows.zones];
  for (const zone of deployment.loadedZones.values()) {
    const { name, rows } = zone;
    const ignored = listIgnoredOptions(zone);
    if (ignored.length > 0)
      zones[deployment.getConfigIndex(name)] = { ...rows, nb: removeOptions(rows.nb, ignored) };
  }
  const isSame = zones.every((rows, i) => rows === deployment.rows.zones[i]);
  return isSame ? deployment : deployment.withRows({ zones });
});

type NbRows = DeploymentRows["zones"][number]["nb"];

function removeOptions(nb: NbRows, ignored: readonly OptionRef[]): NbRows {
  const byRow = groupByKeys(ignored, ({ uuid }) => [uuid]);
  const copy = new MemoryDatabase(SCHEMAS.nb, nb.serverSchema ?? undefined, nb);
  for (const table of ["NB_Global", "Logical_Router", "Logical_Router_Port"] as const)
    for (const [uuid, refs] of byRow) {
      const row = nb.table(table).get(uuid);
      if (row === undefined) continue;
      const options = new Map(row.options);
      for (const { option } of refs) options.delete(option);
      copy.change([{ table, uuid, row: { ...row, options } }]);
    }
  return copy;
}
