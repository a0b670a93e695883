/** Shows without the analysis that a filter stops a flow: an ACL, a policy, a discard route or a route filter. */
import type { MutationInstance } from "./mutation.ts";
import type { SavedRow } from "./saved-rows.ts";

/** The prefixes of the settings whose deliberate mutations write a filter. */
const FILTER_SETTINGS = [
  "nb.ACL",
  "nb.Address_Set",
  "nb.Port_Group",
  "nb.Logical_Switch.acls",
  "nb.NB_Global.options:default_acl_drop",
  "nb.Logical_Router.policies",
  "nb.Logical_Router_Policy",
  "nb.Logical_Router_Static_Route.nexthop",
  "nb.NB_Global.options:ic-route-denylist",
  "nb.Logical_Router.options:ic-route-filter-adv",
  "nb.Logical_Router_Port.options:ic-route-filter-learn",
  "incident.mistyped-tag",
];

/** Checks whether a mutation changes only a filter. The undo then proves that the filter stops the lost flows. */
export function changesFilter(setting: string, { kind }: MutationInstance): boolean {
  return kind === "deliberate" && FILTER_SETTINGS.some((prefix) => setting.startsWith(prefix));
}

/** Builds a mutation that disables the filters of a deployment, into which another mutation can divert a flow. */
export function disableFilters(rows: readonly SavedRow[]): MutationInstance {
  const discardRoutes = rows.filter((row) => row.get("nexthop") === "discard").map(({ uuid }) => uuid);
  const listCommands = (row: SavedRow): string[] => {
    const record = `${row.table} ${row.uuid}`;
    if (row.get("action") === "drop") return [`set ${record} action=allow`];
    if (row.table === "NB_Global") return [`remove ${record} options ic-route-blacklist`];
    if (row.table !== "Logical_Router") return [];
    const routes = row.list("static_routes").filter((uuid) => discardRoutes.includes(uuid));
    return [
      `remove ${record} options ic-route-aggregate`,
      ...routes.map((uuid) => `remove ${record} static_routes ${uuid}`),
    ];
  };
  const commands = rows.flatMap((row) =>
    listCommands(row).map((command) => `${row.database} --if-exists ${command}`),
  );
  return { kind: "deliberate", description: "all filters are disabled", commands };
}
