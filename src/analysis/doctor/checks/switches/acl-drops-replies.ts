import { defineFaultCheck } from "#analysis/doctor/framework/fault-check";

export const aclDropsReplies = defineFaultCheck({
  code: "IC0306",
  name: "acl-drops-replies",
  severity: "warning",
  title: "a stateless ACL drops the replies to requests that another ACL allows",
});
