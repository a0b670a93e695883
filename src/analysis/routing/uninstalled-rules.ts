/** Detects the ACLs and policies that ovn-northd copies to SB, but that ovn-controller does not install. */

import { setHas } from "ovsdb-client-ts/internal";
import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity, memoizePerPass } from "#core/model/index";
import { describeGeneratedSet } from "#core/model/workloads/generated-address-sets";
import { LEARN_ADDRESS_SETS_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch } from "#core/schema/nb";
import { isPortableField, measureConstant } from "./match-fields.ts";
import type { MatchTerm, ParsedMatch } from "./match-parser.ts";
import { listTerms, UNKNOWN_TERM } from "./match-parser.ts";
import type { BlockingRule, MatchRule } from "./match-rules.ts";
import { resolveNamedSet } from "./packet.ts";

/** Returns the reason why no chassis of a zone installs a rule with a match, or null. */
export function explainUninstalledMatch(view: ZoneView, { error, sets }: ParsedMatch): string | null {
  if (error !== null) return `the match is invalid: ${error}`;
  return sets.map((set) => explainUnusableSet(view, set)).find((reason) => reason !== null) ?? null;
}

/**
 * Sets `parsed.error` if a rule is not installed on its switch or router. A rule with an unusable set is ignored. A rule
 * with an invalid match is only uncertain, because a later release may accept the match.
 * @param ls omitted for a rule of a router
 */
export function markUninstalled<R extends MatchRule>(view: ZoneView, rule: R, ls?: LogicalSwitch): R {
  const { parsed } = rule;
  // SB has a port group only for the switches on which the group has ports. This is normal for an empty group.
  const absent = parsed.sets.find(
    ({ name }) => name.startsWith("@") && !(ls && hasGroupPort(view, ls, name)),
  );
  const error =
    explainUninstalledMatch(view, parsed) ??
    (absent && `port group ${absent.name.slice(1)} has no port on ${ls?.name ?? "a router"}`);
  if (error === undefined) return rule;
  const marked = { ...rule, parsed: { ...parsed, error } };
  // Give an ignored rule its own `effect`, so that its packets do not share a trace with those of other
  // rules. The description of a drop can name the ignored rule.
  return parsed.error === null ? { ...marked, isIgnored: true, effect: `ignored ${rule.match}` } : marked;
}

/** Returns a copy of a rule that is unknown for the packets that it matches, because OVN may not install it. */
export function makeUncertain<R extends MatchRule>(rule: R): R {
  const { parsed } = rule;
  return { ...rule, parsed: { ...parsed, root: { kind: "and", operands: [parsed.root, UNKNOWN_TERM] } } };
}

/**
 * Makes the rules uncertain whose match is not known to be valid. One invalid alternative, such as a field of a later
 * release or an address set that SB lacks, disables the whole rule. The result is the same list in each call.
 */
export function requireValidMatches<R extends MatchRule>(view: ZoneView, rules: readonly R[]): readonly R[] {
  // The cast is safe because each rule is kept or copied.
  return listVerifiedRules(view, rules) as readonly R[];
}

const listVerifiedRules = memoizePerPass(
  (view: ZoneView, rules: readonly MatchRule[]): readonly MatchRule[] =>
    rules.map((rule) => {
      const { root, sets } = rule.parsed;
      const isValid =
        listTerms(root).every(isValidTerm) &&
        sets.every(({ name }) => resolveNamedSet(view, name) !== undefined);
      return isValid ? rule : makeUncertain(rule);
    }),
);

function isValidTerm({ field, relation }: MatchTerm): boolean {
  return (
    isPortableField(field) || (relation === "" && /^(?:0|1|ct\.(?:new|est|rel|rpl|inv|trk))$/.test(field))
  );
}

/** Returns a suffix for the description of a drop. It is empty if all of the rules are installed. */
export function describeUninstalled({ rule: blocker, undecided = [], ignored }: BlockingRule): string {
  const rule = [blocker, ...undecided].find(({ parsed }) => parsed.error !== null) ?? ignored;
  if (rule === undefined) return "";
  const subject = rule === blocker ? "this rule" : `the ${rule.action} rule (${rule.match})`;
  return `; OVN does not install ${subject}, because ${rule.parsed.error}`;
}

const hasGroupPort = memoizePerPass(({ nbIndexes }: ZoneView, ls: LogicalSwitch, name: string) => {
  const members = nbIndexes.portGroupByName.get(name.slice(1))?.ports ?? [];
  return ls.ports.some((uuid) => setHas(members, uuid));
});

const listNonIpv4Elements = memoizeByIdentity((addresses: readonly string[]) =>
  addresses.filter((address) => (measureConstant(address) ?? 0) > 32),
);

function explainUnusableSet(
  view: ZoneView,
  { name: token, field }: ParsedMatch["sets"][number],
): string | null {
  const { nbIndexes, sbIndexes } = view;
  const name = token.slice(1);
  if (token.startsWith("@"))
    return nbIndexes.portGroupByName.has(name) ? null : `port group ${name} does not exist`;
  const set = sbIndexes.addressSetByName.get(name);
  if (set !== undefined) {
    const [misfit] = field.startsWith("ip4.") ? listNonIpv4Elements(set.addresses) : [];
    return misfit === undefined ? null : `${field} cannot be compared with ${misfit} of address set ${name}`;
  }
  // ovn-northd may not have copied the set to SB yet.
  if (nbIndexes.addressSetByName.has(name) || describeGeneratedSet(view, name) !== null) return null;
  if (!view.icSb.Address_Set.index("name").has(name)) return `address set ${name} does not exist`;
  return LEARN_ADDRESS_SETS_OPTION.get(view)
    ? `address set ${name} is only in IC-SB, although the zone has options:${LEARN_ADDRESS_SETS_OPTION.name}=true`
    : `address set ${name} is only in IC-SB (to learn it, set options:${LEARN_ADDRESS_SETS_OPTION.name}=true in NB_Global)`;
}
