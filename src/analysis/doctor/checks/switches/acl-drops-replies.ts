import { defineCheck } from "#analysis/doctor/model/check";
import { reportPortFaults } from "#analysis/doctor/reporting/report-port-faults";

export const aclDropsReplies = defineCheck({
  code: "IC0306",
  name: "acl-drops-replies",
  subject: "tenant",
  severity: "warning",
  title: "a stateless ACL drops the replies to requests that another ACL allows",
  requires: [],
  findIn: reportPortFaults(),
});
