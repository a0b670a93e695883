/** Options about routes that are misspelt: in their names, or in what they are set to. */

import type { Finding, LoadedZone } from "../diagnostics/check.ts";
import { removeOptionFix, setOptionFix } from "../diagnostics/fixes.ts";
import { isTrue, nbGlobalRef, routerPortRef, routerRef, STRICT_OPTION } from "../model/index.ts";
import { findClosestMatch } from "../util/nearest.ts";

/** All options about routes, of whatever table: of this program's controller, and of OVN's. */
const ROUTE_OPTIONS = [
  "ic-route-adv",
  "ic-route-adv-default",
  "ic-route-adv-lb",
  "ic-route-blacklist",
  "ic-route-deny-adv",
  "ic-route-deny-learn",
  "ic-route-denylist",
  "ic-route-filter-adv",
  "ic-route-filter-learn",
  "ic-route-filter-tag",
  "ic-route-ipv4-next-hop-ipv6",
  "ic-route-learn",
  "ic-route-learn-check-nexthop",
  "ic-route-learn-default",
  "ic-route-learn-ignore-override",
  "ic-route-learn-lb",
  "ic-route-learn-min-plen",
  "ic-route-learn-min-plen-ipv6",
  "ic-route-learn-protect-connected",
  "ic-route-tag",
];

const KNOWN_OPTIONS = [...ROUTE_OPTIONS, STRICT_OPTION];

export function* findUnknownOptions({ name: zone, view }: LoadedZone): Generator<Finding> {
  const { nb } = view;
  const rows = [
    { subject: nbGlobalRef(view), options: view.options },
    ...[...nb.Logical_Router].map((row) => ({ subject: routerRef(row), options: row.options })),
    ...[...nb.Logical_Router_Port].map((row) => ({ subject: routerPortRef(row), options: row.options })),
  ];
  for (const { subject, options } of rows)
    for (const [option, value] of options) {
      // Other programs write theirs with other dashes.
      const plain = option.toLowerCase().replaceAll("_", "-");
      if (!/^ic-(route-|strict)/.test(plain) || KNOWN_OPTIONS.includes(option)) continue;
      const meant = KNOWN_OPTIONS.includes(plain) ? plain : findClosestMatch(plain, KNOWN_OPTIONS);
      yield {
        zone,
        text: `${subject.table} ${subject.name} has ${option}=${value}, and there is no such option`,
        rows: [subject],
        key: `${subject.uuid} ${option}`,
        fix: [
          ...(meant === undefined
            ? []
            : [{ ...setOptionFix({ name: zone, view }, subject, meant, value), condition: `${meant} was meant` }]),
          { ...removeOptionFix({ name: zone, view }, subject, option), condition: "it is not what you wanted" },
        ],
      };
    }
}

/** Those of a zone that are off unless they are true. */
const BOOLEAN_OPTIONS = [
  ...ROUTE_OPTIONS.filter((option) => /^ic-route-(adv|learn)(-default|-lb)?$/.test(option)),
  STRICT_OPTION,
];

/** What nobody writes who wants them on. */
const FALSE_PATTERN = /^(false|no|off|0|)$/i;

export function* findNonBooleanOptions({ name, view }: LoadedZone): Generator<Finding> {
  const subject = nbGlobalRef(view);
  for (const option of BOOLEAN_OPTIONS) {
    const value = view.options.get(option) ?? "";
    if (isTrue(value) || FALSE_PATTERN.test(value)) continue;
    yield {
      zone: name,
      text: `the zone's ${option} is ${JSON.stringify(value)}, and not "true": so it is off`,
      rows: [subject],
      key: `${subject.uuid} ${option}`,
      fix: [{ ...setOptionFix({ name, view }, subject, option, "true"), condition: "it is to be on" }],
    };
  }
}
