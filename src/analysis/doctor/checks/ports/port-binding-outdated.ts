import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const portBindingOutdated = defineCheck({
  code: "IC0416",
  name: "port-binding-outdated",
  subject: "interconnection",
  severity: "error",
  awaits: "controller",
  title: "the new gateway or address of a transit port has not reached other zones",
  inChange: { validation: "skip" },
  // If the outdated row is the port's declaration in IC-NB, waiting does not help, because no controller
  // updates that row.
  findIn: reportPortFaults(({ row }) => (row.database === "icNb" ? { pending: [] } : {})),
});
