import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";

export const transitKeysExhausted = defineDiagnosticCheck({
  code: "IC0803",
  name: "transit-keys-exhausted",
  severity: "error",
  title: "no tunnel key is available for a transit switch, transit router or port",
  needsAllDomains: true,
  reasons: ["no-free-tunnel-key"],
  getKey: ({ subject }) => subject.name,
  fix: () => [],
});
