import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const transitKeysExhausted = defineDiagnosticCheck({
  code: "IC0803",
  name: "transit-keys-exhausted",
  severity: "error",
  title: "there is no key left for a transit switch, a transit router or a port",
  reasons: ["no-free-tunnel-key"],
  getKey: ({ subject }) => subject.name,
  fix: () => [],
});
