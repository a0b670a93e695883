import { defineDiagnosticCheck } from "#analysis/doctor/framework/diagnostic-check";
import { nbctlFix, quoteCtlValue } from "#analysis/fixes/fixes";

export const duplicatePortName = defineDiagnosticCheck({
  code: "IC0407",
  name: "duplicate-port-name",
  severity: "error",
  title: "a port name is already in use",
  reasons: ["port-name-taken"],
  getKey: ({ subject }) => subject.name,
  fix: ({ subject: { database, table, uuid, name } }, zone) =>
    database === "nb" && uuid !== ""
      ? [
          {
            ...nbctlFix(zone.name, ["set", table, uuid, `name=${quoteCtlValue(`${zone.name}-${name}`)}`]),
            condition: "no interface, port or CMS refers to the port by name",
          },
        ]
      : [],
});
