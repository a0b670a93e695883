import { describeFutureKeyLimit, findUnneededVxlanKeys } from "#analysis/compatibility/compatibility-table";
import { suggestKeyLimitFixes } from "#analysis/doctor/facts/keys/key-limit";
import { countUsedKeys, getMaxDatapathKeys } from "#analysis/doctor/facts/keys/tunnel-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import { VXLAN_MODE_KEY } from "#core/schema/keys/index";
import { HIGH_KEY_USAGE } from "#core/sync/reconcilers/index";

export const datapathKeysLimited = defineCheck({
  code: "IC0801",
  name: "datapath-keys-limited",
  subject: "interconnection",
  severity: "warning",
  title: "ovn-northd limits datapath tunnel keys although VXLAN is not in use",
  needsAllDomains: true,
  *findIn({ name, view }) {
    const { rows, fix } = findUnneededVxlanKeys(name, view);
    if (rows.length === 0) return;
    const future = describeFutureKeyLimit(name, view);
    if (future !== null) {
      yield { zone: name, text: `${future.text}; ${future.hint}`, rows, key: [], fix };
      return;
    }
    const keys = getMaxDatapathKeys(view);
    const fixes = suggestKeyLimitFixes(name, view);
    if (keys === null || fixes.length === 0) return;
    const used = countUsedKeys(view, keys);
    yield {
      zone: name,
      // The severity is low because few zones reach the limit on datapath tunnel keys, although the limit applies
      // to every zone on OVN 25.03. Check IC0802 reports an error when the keys run out.
      severity: "note",
      text:
        `ovn-northd in zone ${name} is limited to ${keys} datapath tunnel keys (${used} in use) because transit switches have ` +
        `other_config:${VXLAN_MODE_KEY.name} set (any value triggers the limit)`,
      rows,
      key: [],
      verboseOnly: used < keys * HIGH_KEY_USAGE,
      fix: fixes,
    };
  },
});
