import { ROUTE_TABLES } from "#analysis/explain/index";
import type { DatabaseName } from "#core/model/tables/databases";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";
import type { DatabaseId } from "../databases/names.ts";
import type { Lab } from "../lab/lab.ts";

/**
 * Reads the databases of each zone in the lab's current scenario, in the same way that the read-only subcommands
 * read them. A database that `tables` omits is read in full.
 */
export async function readLabState(
  lab: Lab,
  tables: Partial<TableSelection> = ROUTE_TABLES,
): Promise<DeploymentState> {
  const read = (name: DatabaseName, database: DatabaseId) =>
    dumpDatabase(name, lab.getRemote(database), { selection: tables[name] });
  const [icNb, icSb, ...zones] = await Promise.all([
    read("icNb", "ic.nb"),
    read("icSb", "ic.sb"),
    ...lab.activeZones.map(async (name) => {
      const [nb, sb] = await Promise.all([read("nb", `${name}.nb`), read("sb", `${name}.sb`)]);
      return { name, nb, sb };
    }),
  ]);
  return new DeploymentState({ icNb, icSb, zones });
}
