/** Finds the ACLs that apply to a logical switch, and compiles them. */

import type { RowRef, ZoneView } from "#core/model/index";
import { memoizeByIdentity, memoizePerPass } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { getAclTracking } from "#core/model/tables/enumerations";
import { listUnknownColumns } from "#core/model/tables/unknown-columns";
import { listUnsupportedSettings } from "#core/schema/forwarding-settings";
import { ROUTER_PORT_ACL_OPTION } from "#core/schema/keys/index";
import type { ACL, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { decide } from "#core/util/enumeration";
import type { MatchRule } from "./match-rules.ts";
import { compileRule } from "./match-rules.ts";

export interface AclRule extends MatchRule {
  readonly tier: number;
}

/**
 * Lists the ACLs that apply to a switch. These include the ACLs of every port group that contains one of the
 * switch's ports.
 */
export const listSwitchAcls = memoizePerPass(({ nb }: ZoneView, ls: LogicalSwitch): readonly ACL[] => {
  const index = nb.Port_Group.indexBy("port with ACLs", ({ acls, ports }) =>
    acls.length > 0 ? ports : undefined,
  );
  const groups = new Set(ls.ports.flatMap((uuid) => index.find(uuid)));
  const uuids = new Set([...ls.acls, ...[...groups].flatMap(({ acls }) => acls)]);
  return nb.ACL.follow([...uuids]);
});

export function hasStatefulAcls(view: ZoneView, ls: LogicalSwitch): boolean {
  return listSwitchAcls(view, ls).some((acl) => getAclTracking(acl) === "stateful");
}

const ACL_VERDICTS = {
  allow: "allow",
  "allow-related": "allow",
  "allow-stateless": "allow",
  pass: "pass",
  drop: "drop",
  reject: "drop",
  unknown: "unknown",
} as const;

export const toAclRule = memoizeByIdentity((acl: ACL): AclRule & { readonly row: RowRef } => {
  const { _uuid: uuid, name, match, action, tier, priority } = acl;
  const row = { database: "nb", table: "ACL", uuid, name: name ?? match } as const;
  const place = (Number(tier) + 1) * PRIORITIES_PER_TIER - Number(priority);
  const settings = [
    Number(tier),
    listUnsupportedSettings(row.table, acl),
    listUnknownColumns("nb", row.table, acl),
  ];
  const verdict = decide(action, ACL_VERDICTS);
  const { parsed, effect } = compileRule(match, action, verdict, settings, true);
  // Spread syntax would make each rule several times larger.
  return { match, parsed, action, verdict, effect, tier: Number(tier), place, row };
});

/** A value above the maximum ACL priority, so that the priority ranges of different tiers do not overlap. */
const PRIORITIES_PER_TIER = 0x8000;

export function hasRouterPortAcls(view: ZoneView, port: LogicalSwitchPort): boolean {
  return (
    port.type === "router" &&
    ROUTER_PORT_ACL_OPTION.get(port) &&
    !hasBehavior(view, "ignores-router-port-acl")
  );
}
