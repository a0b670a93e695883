import type { TerminalPalette } from "#commands/shared/colors";
import { toPrintable } from "#core/util/printable";
import { suggestCommand } from "#core/util/suggested-commands";
import { describeLateHypervisors } from "#deployment/domains/late-hypervisors";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import { describeZoneComponent } from "#deployment/liveness/zone-components";

/** How a failed component limits a result that was derived from the databases. */
const CONSEQUENCES: Readonly<Record<ZoneComponent["kind"], string>> = {
  controller: "The zone does not advertise, learn or withdraw routes, or follow a failover.",
  northd: "The zone's logical flows may differ from its NB.",
  gateway: "The gateway may not forward packets.",
  hypervisor: "The flows there may be out of date.",
};

/** Formats the warnings that follow a verdict: one line for all hypervisors, and one for each other component. */
export function formatFailedComponents(failed: readonly ZoneComponent[], palette: TerminalPalette): string {
  const lines = failed
    .filter(({ kind }) => kind !== "hypervisor")
    .map((component) => `Warning: ${describeZoneComponent(component)}. ${CONSEQUENCES[component.kind]}`);
  const hosts = failed.flatMap(({ kind, zone, chassis }) =>
    kind === "hypervisor" ? `${zone}/${chassis}` : [],
  );
  if (hosts.length > 0) lines.push(`Warning: ${describeLateHypervisors(hosts)}. ${CONSEQUENCES.hypervisor}`);
  return lines.map((line) => `${palette.wrap(palette.warning(toPrintable(line)))}\n`).join("");
}

/**
 * Formats the last paragraph of a result: the given steps, and then one for each zone that has a failed component.
 *
 * @param lines a step starts with "Next". Only the first step keeps that word, and the others start with "Then".
 * @returns no paragraph if there are no lines
 */
export function formatNextSteps(
  lines: readonly string[],
  failed: readonly ZoneComponent[],
  palette: TerminalPalette,
): string[] {
  const checks = failed.map(({ zone }) => `Next: ${suggestCommand("status", "--zone", zone)}`);
  const all = [...new Set([...lines, ...checks])];
  const first = all.findIndex((line) => line.startsWith("Next"));
  const ordered = all.map((line, i) => palette.heading(i > first ? line.replace(/^Next/, "Then") : line));
  return ordered.length === 0 ? [] : [`${ordered.join("\n")}\n`];
}
