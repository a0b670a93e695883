import { nbctlFix, quoteCtlValue } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { findSwitchForTransitSwitch, switchRef } from "#core/model/index";

/** From then on commands that name the switch fail: there are two. */
export const switchNameConflict: ZoneCheck = {
  code: "IC0301",
  name: "switch-name-conflict",
  severity: "warning",
  title: "another logical switch has a transit switch's name",
  *findIn({ name: zone, view }) {
    for (const row of view.nb.Logical_Switch) {
      const { _uuid: uuid, name } = row;
      if (!view.icNbIndexes.transitSwitchByName.has(name) || row.other_config.has("interconn-ts")) continue;
      const transit = findSwitchForTransitSwitch(view, name);
      yield {
        zone,
        text: `two logical switches are called ${name}: the transit switch, and one that has nothing to do with it`,
        rows: [row, ...(transit === undefined ? [] : [transit])].map(switchRef),
        fix: [nbctlFix(zone, ["set", "Logical_Switch", uuid, `name=${quoteCtlValue(`${zone}-${name}`)}`])],
      };
    }
  },
};
