import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";

export const duplicatePortName = defineCheck({
  code: "IC0407",
  name: "duplicate-port-name",
  subject: "interconnection",
  severity: "error",
  title: "a port name is already in use",
  findIn: reportDiagnostics({
    reasons: ["port-name-taken"],
    getKey: ({ subject }) => [subject.name],
    fix: ({ subject: { database, table, uuid, name } }, zone) =>
      database === "nb" && uuid !== ""
        ? [
            {
              ...nbctlFix(zone.name, [setColumn(table, uuid, "name", `${zone.name}-${name}`)]),
              condition: "no interface, port or CMS refers to the port by name",
            },
          ]
        : [],
  }),
});
