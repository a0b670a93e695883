import { nbctlFix, recomputeNorthdFix, uniqueNameOrUuid } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { getMaxDatapathKeys } from "#core/doctor/shared/tunnel-keys";
import { switchRef } from "#core/model/index";

/** What northd has with VXLAN between zones; it looks only whether a switch has this key. */
const VXLAN_MODE_KEY = "ic-vxlan_mode";

const VXLAN_DATAPATH_KEY_LIMIT = 4096;

/** The share of keys in use from which the limit is reported without `--verbose`. */
const REPORTED_USAGE = 0.75;

export const datapathKeysLimited: ZoneCheck = {
  code: "IC0801",
  name: "datapath-keys-limited",
  // Every zone with OVN 25.03 has it, and few need more keys: when they are used up IC0802 is an error.
  severity: "info",
  title: "ovn-northd has few keys for switches and routers, though no tunnel is VXLAN",
  *findIn({ name, view }) {
    const keys = getMaxDatapathKeys(view);
    if (keys === null || keys >= VXLAN_DATAPATH_KEY_LIMIT || view.vxlanMode) return;
    const marked = [...view.nb.Logical_Switch].filter((row) => row.other_config.has(VXLAN_MODE_KEY));
    // With such tunnels within the zone it has to be so.
    if (marked.length === 0 || [...view.sb.Encap].some(({ type }) => type === "vxlan")) return;
    const used = view.sb.Datapath_Binding.size;
    yield {
      zone: name,
      text:
        `ovn-northd of zone ${name} has keys for ${keys} switches and routers only (there are ${used}), since transit switches have ` +
        `other_config:${VXLAN_MODE_KEY}, whatever its value is`,
      rows: marked.map(switchRef),
      key: name,
      verboseOnly: used < keys * REPORTED_USAGE,
      fix: [
        ...marked.map((row) => {
          const record = uniqueNameOrUuid(row, view.nb.Logical_Switch);
          return nbctlFix(name, ["remove", "Logical_Switch", record, "other_config", VXLAN_MODE_KEY]);
        }),
        ...(used < keys ? [] : [recomputeNorthdFix(name)]),
      ],
    };
  },
};
