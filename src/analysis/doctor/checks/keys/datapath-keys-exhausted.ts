import { suggestKeyLimitFixes } from "#analysis/doctor/facts/keys/key-limit";
import { countUsedKeys, getMaxDatapathKeys } from "#analysis/doctor/facts/keys/tunnel-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import { createLagId } from "#core/model/diagnostics/faults";
import { nbGlobalRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";

export const datapathKeysExhausted = defineCheck({
  code: "IC0802",
  leadsTo: "IC0209",
  name: "datapath-keys-exhausted",
  subject: "interconnection",
  severity: "error",
  degrades: "failure-foreseeable",
  title: "a zone is running out of datapath tunnel keys",
  requires: [],
  needsAllDomains: true,
  *findIn({ name, view }) {
    const keys = getMaxDatapathKeys(view);
    const used = countUsedKeys(view, keys ?? 0);
    if (keys === null || used < keys * 0.9) return;
    const wanted =
      view.nb.Logical_Switch.size + view.nb.Logical_Router.size + (view.sources.omittedDatapaths ?? 0);
    const without =
      wanted > used && used >= keys
        ? `, leaving ${formatCountedNoun(wanted - used, "datapath")} without a key`
        : "";
    yield {
      zone: name,
      severity: without === "" ? "warning" : "error",
      text: `zone ${name} uses ${used} of ${keys} datapath tunnel keys${without}`,
      rows: [nbGlobalRef(view)],
      faults: without === "" ? [] : [createLagId(name, "northd")],
      fix: suggestKeyLimitFixes(name, view),
    };
  },
});
