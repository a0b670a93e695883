import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const brokenPath = defineFaultCheck({
  code: "IC0650",
  name: "broken-path",
  severity: "error",
  title: "a fault stops traffic between the networks of two zones",
});
