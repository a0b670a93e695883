import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { createFaultId } from "#core/model/diagnostics/faults";

export const transitKeysExhausted = defineCheck({
  code: "IC0803",
  name: "transit-keys-exhausted",
  subject: "interconnection",
  severity: "error",
  title: "no tunnel key is available for a transit switch, transit router or port",
  needsAllDomains: true,
  findIn: reportDiagnostics({
    reasons: ["no-free-tunnel-key"],
    getKey: ({ subject }) => [subject.name],
    // Each transit datapath has its own port keys, but all share the datapath keys.
    getCause: ({ reason, subject: { table } }) =>
      table === "Transit_Switch" || table === "Transit_Router"
        ? createFaultId(reason, null, "datapath")
        : null,
    fix: () => [],
  }),
});
