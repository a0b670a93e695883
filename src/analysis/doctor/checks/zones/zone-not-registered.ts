import { defineCheck } from "#analysis/doctor/model/check";
import { syncOnceFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import { wasRegistered } from "#deployment/scope/ignored-zones";

export const zoneNotRegistered = defineCheck({
  code: "IC0204",
  name: "zone-not-registered",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  title: "a zone is not registered in IC-SB",
  *findIn({ name, row, view }) {
    if (row !== undefined || view.identity.name === "") return;
    const [global] = view.nb.NB_Global;
    const hasLeft = wasRegistered(view);
    const sync = syncOnceFix(name);
    yield {
      zone: name,
      text: hasLeft
        ? `zone ${name} is no longer registered in IC-SB; if it was decommissioned, remove it from the config file or the --az option`
        : `zone ${name} is not registered in IC-SB: its controller (ovn-ic) has not run`,
      rows: global === undefined ? [] : [{ database: "nb", table: "NB_Global", uuid: global._uuid, name }],
      faults: [createLagId(name)],
      fix: [hasLeft ? { ...sync, condition: "the zone should rejoin the interconnection" } : sync],
    };
  },
  *findInUnread(zone) {
    if (zone.kind !== "ignored" || zone.reason !== "decommissioned") return;
    const { name } = zone;
    yield {
      zone: name,
      severity: "warning",
      text: `zone ${name} is not registered in IC-SB and was not checked; if it was decommissioned, remove it from the config file or the --az option`,
      rows: [],
      fix: [{ ...syncOnceFix(name), condition: "the zone should rejoin the interconnection" }],
    };
  },
});
