import type { ResourceDiff, ResourceKindName } from "#analysis/events/index";
import type { TerminalPalette, TextStyle } from "#commands/shared/colors";
import { normalizeRouteName } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";

type ChangedResource = ResourceDiff["resources"][number];

/** The words that describe changes to one kind of resource. */
interface ChangeLabels {
  readonly singular: string;
  readonly plural?: string;
  readonly added: string;
  readonly removed: string;
  /** The name of the resource's value, if the kind does not imply it. */
  readonly valueName?: string;
}

const CHANGE_LABELS: Readonly<Partial<Record<ResourceKindName, ChangeLabels>>> = {
  zone: { singular: "zone", added: "registered", removed: "removed" },
  "transit switch": {
    singular: "transit switch",
    plural: "transit switches",
    added: "added",
    removed: "removed",
    valueName: "subnet",
  },
  "advertised route": { singular: "route", added: "advertised", removed: "withdrawn" },
  option: { singular: "option", added: "set", removed: "unset" },
  "router option": { singular: "option", added: "set", removed: "unset" },
  "port option": { singular: "option", added: "set", removed: "unset" },
  database: { singular: "database", added: "available again", removed: "unavailable" },
  finding: { singular: "finding", added: "reported", removed: "no longer reported" },
};

/**
 * Describes a change. If one resource changed, the description includes the resource's name. If several
 * resources changed, the description includes a count ("14 routes withdrawn").
 */
export function formatDifference({ kind, zone, change, resources }: ResourceDiff): string {
  const words: ChangeLabels = CHANGE_LABELS[kind] ?? { singular: kind, added: "added", removed: "removed" };
  const [first] = resources;
  const zonePrefix = zone === null ? "" : `${toPrintable(zone)}: `;
  if (first === undefined) return zonePrefix;
  if (resources.length === 1)
    return `${zonePrefix}${words.singular} ${formatChangedResource(first, change === "changed" ? "" : words[change], words.valueName)}`;
  const many = formatCountedNoun(resources.length, words.singular, words.plural);
  return `${zonePrefix}${many} ${change === "changed" ? "changed" : words[change]}`;
}

/** Returns the color of added, changed or removed resources. The colors of findings are reversed, so a new fault is red. */
export function getChangeStyle(
  { kind, change }: Pick<ResourceDiff, "kind" | "change">,
  palette: TerminalPalette,
): TextStyle {
  if (kind === "finding") return change === "added" ? palette.delete : palette.insert;
  return { added: palette.insert, changed: palette.update, removed: palette.delete }[change];
}

/** Formats a resource's name with its old and new value. */
export function formatChangedResource(
  { name, old, new: now }: ChangedResource,
  predicate = "",
  valueName = "",
): string {
  const label = valueName === "" ? "" : `${valueName} `;
  let value = "";
  if (old !== undefined && now !== undefined) value = `: ${label}${old || "none"} -> ${now || "none"}`;
  else if (old || now) value = ` (${label}${old || now})`;
  return toPrintable(`${normalizeRouteName(name)}${value}${predicate === "" ? "" : ` ${predicate}`}`);
}
