// How differences are told to people: a gateway has come, 14 routes are withdrawn.

import type { ResourceDiff, ResourceKindName } from "#core/events/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";

type ChangedResource = ResourceDiff["resources"][number];

/** How a kind of thing is told of: the one thing by its name, several by how many there are. */
interface ChangeLabels {
  readonly one: string;
  readonly several?: string;
  readonly added: string;
  readonly removed: string;
}

const CHANGE_LABELS: Readonly<Partial<Record<ResourceKindName, ChangeLabels>>> = {
  zone: { one: "zone", added: "has registered", removed: "is gone" },
  "transit switch": {
    one: "transit switch",
    several: "transit switches",
    added: "was added",
    removed: "was removed",
  },
  gateway: { one: "gateway", added: "has come", removed: "is gone" },
  port: { one: "port", added: "has come", removed: "is gone" },
  "advertised route": { one: "route", added: "is advertised", removed: "is withdrawn" },
  option: { one: "option", added: "is set", removed: "is not set any more" },
  "router option": { one: "option", added: "is set", removed: "is not set any more" },
  database: { one: "database", added: "can be read again", removed: "can't be read" },
  "learned route": { one: "route", added: "is learned", removed: "is learned no more" },
};

export function formatDifference({ kind, zone, change, resources }: ResourceDiff): string {
  const words = CHANGE_LABELS[kind] ?? { one: kind, added: "was added", removed: "was removed" };
  const [first] = resources;
  const zonePrefix = zone === null ? "" : `${toPrintable(zone)}: `;
  if (first === undefined) return zonePrefix;
  if (resources.length === 1)
    return `${zonePrefix}${words.one} ${formatChangedResource(first, change === "changed" ? "" : words[change])}`;
  const many = formatCountedNoun(resources.length, words.one, words.several);
  return `${zonePrefix}${many} ${change === "changed" ? "changed" : pluralizeVerb(words[change])}`;
}

function pluralizeVerb(predicate: string): string {
  return predicate.replace(
    /^(is|was|has)\b/,
    (verb) => ({ is: "are", was: "were", has: "have" })[verb] ?? verb,
  );
}

export function formatChangedResource({ name, old, new: now }: ChangedResource, predicate = ""): string {
  const value =
    old !== undefined && now !== undefined ? `: ${old} -> ${now}` : old || now ? ` (${old || now})` : "";
  return toPrintable(`${name}${value}${predicate === "" ? "" : ` ${predicate}`}`);
}
