import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { showRowFix } from "#analysis/fixes/fixes";
import type { MatchRule } from "#analysis/routing/match-rules";
import { toPolicyRule } from "#analysis/routing/router-decision";
import { listSwitchAcls, toAclRule } from "#analysis/routing/switch-acls";
import { explainUninstalledMatch } from "#analysis/routing/uninstalled-rules";
import type { RowRef } from "#core/model/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { hasTransit, listRoutingDomains } from "#deployment/domains/routing-domains";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";

export const ruleNotInstalled = defineCheck({
  code: "IC0307",
  name: "rule-not-installed",
  subject: "tenant",
  severity: "warning",
  title: "OVN does not install an ACL or a router policy",
  requires: [],
  find: findUninstalledRules,
  inChange: {
    validation: "lost-paths",
    // Refuse a change after which an installed rule is no longer installed. A comparison of paths would miss
    // this for a drop rule, because no path is lost when such a rule stops working.
    *find({ current, after }) {
      for (const finding of findUninstalledRules(after))
        if (wasInstalled(current, finding)) yield { ...finding, severity: "error" };
    },
  },
});

function* findUninstalledRules(deployment: DeploymentState): Generator<Finding> {
  const domains = listRoutingDomains(deployment).filter(hasTransit);
  const switches = new Set(domains.flatMap((domain) => domain.switches.map(({ uuid }) => uuid)));
  const rows = getDomainRows(deployment, domains);
  for (const zone of deployment.loadedZones.values()) {
    const { view } = zone;
    const acls = [...view.nb.Logical_Switch]
      .filter((ls) => switches.has(ls._uuid) || TRANSIT_SWITCH_KEY.has(ls))
      .flatMap((ls) => listSwitchAcls(view, ls));
    for (const acl of new Set(acls))
      yield* reportRule(zone, toAclRule(acl), `${acl.direction} ACL ${acl.priority}`);
    for (const { router } of rows.listRouters(zone.name))
      for (const policy of view.nb.Logical_Router_Policy.follow(router.policies))
        yield* reportRule(zone, toPolicyRule(policy), `policy ${policy.priority} of router ${router.name}`);
  }
}

function wasInstalled({ loadedZones }: DeploymentState, { zone, rows: [row] }: Finding): boolean {
  const view = loadedZones.get(zone)?.view;
  const acl = view?.nb.ACL.get(row?.uuid);
  const policy = view?.nb.Logical_Router_Policy.get(row?.uuid);
  const rule = acl ? toAclRule(acl) : policy && toPolicyRule(policy);
  return view !== undefined && rule !== undefined && explainUninstalledMatch(view, rule.parsed) === null;
}

/**
 * Reports a rule whose match OVN cannot install. The finding does not name a switch, so that the ACL of a
 * port group is reported once.
 */
function reportRule(
  { name: zone, view }: LoadedZone,
  { parsed, match, action, row }: MatchRule & { readonly row: RowRef },
  label: string,
): Finding[] {
  const reason = explainUninstalledMatch(view, parsed);
  if (reason === null) return [];
  const text = `OVN ignores ${label} (${match}, ${action}), because ${reason}`;
  return [{ zone, text, rows: [row], fix: [showRowFix(zone, row)] }];
}
