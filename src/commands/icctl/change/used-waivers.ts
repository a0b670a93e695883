import type { TerminalPalette } from "#commands/shared/colors";
import { escapeControlChars } from "#core/util/printable";
import type { EditPlan } from "#operations/pipeline/index";
import { formatWaiver } from "#operations/pipeline/index";

/** Formats the waivers that a plan uses. The list is never shortened, because a reviewer must see each of them. */
export function formatUsedWaivers({ waivers }: EditPlan, palette: TerminalPalette): string[] {
  const lines = waivers.map((waiver) => `  ${palette.warning(escapeControlChars(formatWaiver(waiver)))}`);
  return lines.length === 0 ? [] : ["Waivers:", ...lines];
}
