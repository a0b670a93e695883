/** Shows the verdicts of the paths to a network in one line. */

import type { PrefixHealth } from "../model/networks.ts";
import type { IconName } from "../util/dom.ts";
import { h, icon } from "../util/dom.ts";
import { describeVerdicts } from "./reachability.ts";

/** Renders the number of paths with each verdict, and the icon of the worst. */
export function renderPrefixHealth({ paths, tenantState }: PrefixHealth): HTMLElement {
  const render = (name: IconName, className: string, text = describeVerdicts(paths).join(", ")) =>
    h("span", { class: `state ${className}` }, icon(name), text);
  if (paths.size === 0)
    return tenantState === "unknown"
      ? render("unknown", "unknown", "unknown")
      : render("off", "blocked", "no paths");
  if (paths.has("broken")) return render("failed", "broken");
  if (paths.has("partly-broken")) return render("warning", "broken");
  if (paths.has("one-way-leak")) return render("warning", "one-way");
  if (paths.has("unknown") || paths.has("peer")) return render("unknown", "unknown");
  return paths.has("reachable") ? render("ok", "reachable") : render("off", "blocked");
}
