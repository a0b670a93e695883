import type { TenantLink, TenantReach } from "#analysis/paths/tenant-reach";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";

const STATE_NOTES: Readonly<Record<TenantLink["state"], readonly string[]>> = {
  reachable: [],
  "one-way": ["no reply"],
  broken: ["broken"],
  unknown: ["unknown"],
};

/** Formats one row for each tenant, with the tenants that it reaches and those that reach it. */
export function formatTenantTable(tenants: readonly TenantReach[], palette: TerminalPalette): string {
  const rows = tenants.map(({ name, reaches, reachedBy }) => [
    name,
    formatLinks(reaches),
    formatLinks(reachedBy),
  ]);
  return formatTextTable(["TENANT", "REACHES", "REACHED BY"], rows, palette);
}

function formatLinks(links: readonly TenantLink[]): string {
  const formatLink = ({ tenant, state, isIntended }: TenantLink) => {
    const notes = [...STATE_NOTES[state], ...(isIntended ? [] : ["not intended"])];
    return notes.length === 0 ? tenant : `${tenant} (${notes.join("; ")})`;
  };
  return links.map(formatLink).join(", ") || "none";
}
