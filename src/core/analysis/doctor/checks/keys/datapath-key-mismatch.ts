import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { nbctlFix, recomputeNorthdFix } from "#core/analysis/fixes/fixes";
import type { RowRef, ZoneView } from "#core/model/index";
import { findSwitchForTransitSwitch, switchRef } from "#core/model/index";

export const datapathKeyMismatch: ZoneCheck = {
  code: "IC0804",
  name: "datapath-key-mismatch",
  severity: "error",
  awaits: "northd",
  title: "a transit switch has different tunnel keys in a zone and in IC-SB",
  *findIn({ name: zone, view }) {
    const keys = new Map<string, number>();
    for (const { nb_uuid, external_ids: ids, tunnel_key: key } of view.sb.Datapath_Binding)
      keys.set(nb_uuid ?? ids.get("logical-switch") ?? ids.get("logical-router") ?? "", Number(key));
    for (const { name } of view.icNb.Transit_Switch) {
      const row = findSwitchForTransitSwitch(view, name);
      const [datapath] = view.icSbIndexes.datapathBySwitch.find(name);
      const key = keys.get(row?._uuid ?? "");
      if (row === undefined || datapath === undefined || key === undefined) continue;
      const wanted = Number(datapath.tunnel_key);
      // ovn-northd is not at fault if the controller has not yet written the tunnel key to
      // `requested-tnl-key`.
      if (key === wanted || row.other_config.get("requested-tnl-key") !== String(wanted)) continue;
      const holder = findKeyRequester(view, String(wanted), row._uuid);
      yield {
        zone,
        text:
          `transit switch ${name} has tunnel key ${key} in zone ${zone} but ${wanted} in IC-SB: traffic from other zones is lost` +
          (holder === null ? "" : ` (${holder.subject.table} ${holder.subject.name} requests the same key)`),
        rows: [switchRef(row), ...(holder === null ? [] : [holder.subject])],
        ...(holder === null ? {} : { pending: [] }),
        fix: [
          holder === null
            ? recomputeNorthdFix(zone)
            : nbctlFix(zone, [
                "remove",
                holder.subject.table,
                holder.subject.uuid,
                holder.column,
                "requested-tnl-key",
              ]),
        ],
      };
    }
  },
};

/** Finds another switch or router that requests `key`. */
function findKeyRequester(
  view: ZoneView,
  key: string,
  except: string,
): { readonly subject: RowRef; readonly column: string } | null {
  const describe = (table: string, { _uuid: uuid, name }: { _uuid: string; name: string }): RowRef => ({
    database: "nb",
    table,
    uuid,
    name,
  });
  for (const row of view.nb.Logical_Switch)
    if (row._uuid !== except && row.other_config.get("requested-tnl-key") === key)
      return { subject: describe("Logical_Switch", row), column: "other_config" };
  for (const row of view.nb.Logical_Router)
    if (row.options.get("requested-tnl-key") === key)
      return { subject: describe("Logical_Router", row), column: "options" };
  return null;
}
