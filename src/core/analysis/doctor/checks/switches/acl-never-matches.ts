import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { evaluateMatch } from "#core/analysis/routing/match-expression";
import type { ZoneView } from "#core/model/index";
import { switchRef } from "#core/model/index";
import type { ACL, LogicalSwitchPort } from "#core/schema/nb";

/**
 * On a transit switch, the sending zone applies its from-lport ACLs and the receiving zone applies its to-lport
 * ACLs. A zone therefore evaluates an ACL only at its own ports.
 */
export const aclNeverMatches: ZoneCheck = {
  code: "IC0305",
  name: "acl-never-matches",
  severity: "warning",
  title: "an ACL on a transit switch applies only at a port of another zone, so it never matches",
  *findIn({ name: zone, view }) {
    for (const row of view.nb.Logical_Switch) {
      if (row.acls.length === 0 || !row.other_config.has("interconn-ts")) continue;
      const ports = row.ports.flatMap((uuid) => view.nb.Logical_Switch_Port.get(uuid) ?? []);
      for (const acl of row.acls.flatMap((uuid) => view.nb.ACL.get(uuid) ?? [])) {
        const matching = ports.filter((port) => mayMatchAt(view, acl, port));
        const [first] = matching;
        if (first === undefined || matching.some(({ type }) => type !== "remote")) continue;
        // If an ACL can match at any port, the ACL is not the problem. The zone is simply not attached yet.
        if (mayMatchAt(view, acl, { name: "" })) continue;
        const side = acl.direction === "to-lport" ? "receiving" : "sending";
        yield {
          zone,
          text:
            `${acl.direction} ACL (${acl.match}) on ${row.name} never matches: ` +
            `port ${first.name} belongs to another zone, and ${acl.direction} ACLs apply only in the ${side} zone`,
          rows: [
            { database: "nb", table: "ACL", uuid: acl._uuid, name: acl.name ?? acl.match },
            switchRef(row),
          ],
          fix: [],
        };
      }
    }
  },
};

/** Returns whether an ACL can match any packet that enters (from-lport) or leaves (to-lport) through a port. */
function mayMatchAt(
  { nb }: ZoneView,
  { direction, match }: ACL,
  { name }: Pick<LogicalSwitchPort, "name">,
): boolean {
  const fields = new Map([[direction === "to-lport" ? "outport" : "inport", name]]);
  const resolveSet = (set: string) =>
    [...nb.Port_Group]
      .find((group) => `@${group.name}` === set)
      ?.ports.flatMap((uuid) => nb.Logical_Switch_Port.get(uuid)?.name ?? []);
  return evaluateMatch(match, { fields, resolveSet }) !== false;
}
