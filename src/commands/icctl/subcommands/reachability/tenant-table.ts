import type { TenantLink, TenantReach } from "#analysis/paths/tenant-reach";
import { describeLinkNotes } from "#analysis/topology/path-verdicts";
import type { TerminalPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";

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
  const formatLink = (link: TenantLink) => {
    const notes = describeLinkNotes(link);
    return notes === "" ? link.tenant : `${link.tenant} (${notes})`;
  };
  return links.map(formatLink).join(", ") || "none";
}
