import { defineCheck } from "#analysis/doctor/model/check";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import { findSwitchForTransitSwitch, switchRef } from "#core/model/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";

/** If two switches have the same name, the name is ambiguous, so `ovn-nbctl` commands that use it fail. */
export const switchNameConflict = defineCheck({
  code: "IC0301",
  name: "switch-name-conflict",
  subject: "interconnection",
  severity: "warning",
  title: "a local logical switch has the same name as a transit switch",
  requires: "inferred-ic",
  *findIn({ name: zone, view }) {
    for (const row of view.nb.Logical_Switch) {
      const { _uuid: uuid, name } = row;
      if (!view.icNbIndexes.transitSwitchByName.has(name) || TRANSIT_SWITCH_KEY.has(row)) continue;
      const transit = findSwitchForTransitSwitch(view, name);
      yield {
        zone,
        text: `two logical switches are named ${name}: the transit switch and an unrelated local switch`,
        rows: [row, ...(transit === undefined ? [] : [transit])].map(switchRef),
        key: [switchRef(row)],
        fix: [
          {
            ...nbctlFix(zone, [setColumn("Logical_Switch", uuid, "name", `${zone}-${name}`)]),
            condition: "no CMS refers to the switch by name",
          },
        ],
      };
    }
  },
});
