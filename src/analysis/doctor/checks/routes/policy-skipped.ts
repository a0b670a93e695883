import { defineCheck } from "#analysis/doctor/model/check";
import { showRowFix } from "#analysis/fixes/fixes";
import { describePolicyFix, listSkippedPolicies } from "#analysis/routing/skipped-policies";
import { routerRef } from "#core/model/index";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";

export const policySkipped = defineCheck({
  code: "IC0663",
  name: "policy-skipped",
  subject: "tenant",
  severity: "warning",
  title: "ovn-northd skips a router policy",
  requires: [],
  *find(deployment) {
    const rows = getDomainRows(deployment, listRoutingDomains(deployment).filter(hasTransit));
    for (const { name: zone, view } of deployment.loadedZones.values())
      for (const { router } of rows.listRouters(zone))
        for (const { rule, skip } of listSkippedPolicies(view, router))
          yield {
            zone,
            text: `ovn-northd skips policy ${rule.priority} of router ${router.name} (${rule.match}, ${rule.action}), because ${skip.text}; ${describePolicyFix(rule, skip)}`,
            rows: [rule.row, routerRef(router)],
            fix: [showRowFix(zone, rule.row)],
          };
  },
});
