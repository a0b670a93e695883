import { defineCheck } from "#analysis/doctor/model/check";
import { isDrainReverted, nbGlobalRef } from "#core/model/index";
import { suggestArgv } from "#core/util/suggested-commands";

export const drainReverted = defineCheck({
  code: "IC0216",
  name: "drain-reverted",
  subject: "interconnection",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a drained zone advertises routes again",
  requires: [],
  stage: "routes",
  *findIn({ name, view }) {
    if (!isDrainReverted(view)) return;
    const argv = suggestArgv("az", "drain", name);
    yield {
      zone: name,
      text: `drain reverted: another client set ic-route-adv=true in zone ${name}`,
      rows: [nbGlobalRef(view)],
      fix: [{ zone: null, argv, condition: "the zone should stay drained" }],
    };
  },
});
