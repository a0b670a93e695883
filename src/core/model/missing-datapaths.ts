import { summarizeNames } from "../util/summarize-names.ts";
import type { ZoneView } from "./zone-view.ts";

/**
 * Names the transit switches and routers that have no Datapath_Binding in IC-SB, and therefore no tunnel key.
 * Returns null if there are none.
 */
export function summarizeMissingDatapaths({ icNb, icSb, icSbIndexes }: ZoneView): string | null {
  const owners = new Set<string | null>([...icSb.Datapath_Binding].map((row) => row.nb_ic_uuid));
  const switches = [...icNb.Transit_Switch].filter(({ name }) => !icSbIndexes.datapathBySwitch.has(name));
  const routers = [...icNb.Transit_Router].filter(({ _uuid }) => !owners.has(_uuid));
  const missing = [
    ...summarizeNames("transit switch", switches.map(({ name }) => name).sort(), "transit switches"),
    ...summarizeNames("transit router", routers.map(({ name }) => name).sort()),
  ];
  return missing.length === 0 ? null : missing.join(" and ");
}
