import { summarizeNames } from "../../util/summarize-names.ts";
import { TRANSIT_ROUTERS_FEATURE } from "../tables/schema-features.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/**
 * Names the transit switches and routers that have no Datapath_Binding in IC-SB, and therefore no tunnel key.
 * Returns null if there are none.
 */
export function summarizeMissingDatapaths(view: ZoneView): string | null {
  const { icNb, icSb, icSbIndexes } = view;
  const owners = new Set<string | null>([...icSb.Datapath_Binding].map((row) => row.nb_ic_uuid));
  // A switch without a name never gets a datapath.
  const switches = [...icNb.Transit_Switch].filter(
    ({ name }) => name !== "" && !icSbIndexes.datapathBySwitch.has(name),
  );
  const routers = view.supports(TRANSIT_ROUTERS_FEATURE)
    ? [...icNb.Transit_Router].filter(({ _uuid }) => !owners.has(_uuid))
    : [];
  const missing = [
    ...summarizeNames("transit switch", switches.map(({ name }) => name).sort(), "transit switches"),
    ...summarizeNames("transit router", routers.map(({ name }) => name).sort()),
  ];
  return missing.length === 0 ? null : missing.join(" and ");
}
