import { defineCheck } from "#analysis/doctor/model/check";
import { getDatapathKeyUsage } from "#core/sync/plan/index";

export const transitKeysLow = defineCheck({
  code: "IC0807",
  name: "transit-keys-low",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "tunnel keys for transit switches and routers are running low",
  needsAllDomains: true,
  *find({ ic }) {
    const { size, used } = getDatapathKeyUsage(ic);
    if (used < size * 0.9 || used >= size) return;
    yield {
      zone: null,
      text: `${used} of ${size} tunnel keys for transit switches and routers are in use`,
      rows: [],
      fix: [],
    };
  },
});
