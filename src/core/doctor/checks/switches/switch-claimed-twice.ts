import { nbctlFix } from "#core/diagnostics/fixes";
import { defineDiagnosticCheck } from "#core/doctor/framework/diagnostic-check";

export const switchClaimedTwice = defineDiagnosticCheck({
  code: "IC0302",
  name: "switch-claimed-twice",
  severity: "warning",
  title: "two logical switches or routers are marked as the same transit switch or router",
  reasons: ["duplicate-transit-marker"],
  fix: ({ subject: { table, uuid } }, { name }) => [
    table === "Logical_Switch"
      ? nbctlFix(name, ["remove", table, uuid, "other_config", "interconn-ts"])
      : nbctlFix(name, ["remove", table, uuid, "options", "interconn-tr"]),
  ],
});
