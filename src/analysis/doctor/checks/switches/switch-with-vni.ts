import { defineCheck } from "#analysis/doctor/model/check";
import { nbctlFix, uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { changeElement } from "#analysis/fixes/nb-writes";
import { switchRef } from "#core/model/index";
import { EVPN_VNI_KEY, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";

/**
 * Reports transit switches that have a VNI. Such a switch connects the zones twice: at layer 2 and at layer
 * 3.
 */
export const switchWithVni = defineCheck({
  code: "IC0304",
  name: "switch-with-vni",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a transit switch is also part of an EVPN, which can cause loops",
  requires: [],
  *findIn({ name: zone, view }) {
    const option = EVPN_VNI_KEY.name;
    for (const row of view.nb.Logical_Switch) {
      const vni = EVPN_VNI_KEY.get(row);
      if (vni === undefined || !TRANSIT_SWITCH_KEY.has(row)) continue;
      yield {
        zone,
        text: `transit switch ${row.name} has other_config:${option}=${vni}: EVPN adds a second path between the zones`,
        rows: [switchRef(row)],
        key: [switchRef(row), vni],
        fix: [
          nbctlFix(zone, [
            changeElement(
              "remove",
              "Logical_Switch",
              uniqueNameOrUuid(row, view.nb.Logical_Switch),
              "other_config",
              option,
            ),
          ]),
        ],
      };
    }
  },
});
