import { syncOnceFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";

export const zoneNotRegistered: ZoneCheck = {
  code: "IC0204",
  name: "zone-not-registered",
  severity: "error",
  title: "a zone is not registered in IC-SB",
  *findIn({ name, row, view }) {
    if (row !== undefined || view.identity.name === "") return;
    const [global] = view.nb.NB_Global;
    yield {
      zone: name,
      text: `zone ${name} is not registered in IC-SB: it is new or was decommissioned`,
      rows: global === undefined ? [] : [{ database: "nb", table: "NB_Global", uuid: global._uuid, name }],
      fix: [{ ...syncOnceFix(name), condition: "the zone should be interconnected" }],
    };
  },
};
