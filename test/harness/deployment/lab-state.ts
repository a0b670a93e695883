import type { DatabaseName } from "#core/model/tables/databases";
import { dumpDatabase } from "#deployment/reader/dump-database";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DatabaseId } from "../databases/names.ts";
import type { Lab } from "../lab/lab.ts";

/** Reads all tables of the IC databases, and of each zone in the lab's current scenario. */
export async function readLabState(lab: Lab): Promise<DeploymentState> {
  const read = (name: DatabaseName, database: DatabaseId) => dumpDatabase(name, lab.getRemote(database));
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
