import { formatBash } from "./bash.ts";
import { formatFish, formatZsh } from "./zsh-fish.ts";

/** Returns the contents of each completion file, keyed by path. */
export async function formatCompletions(): Promise<ReadonlyMap<string, string>> {
  const bash = await formatBash();
  return new Map([
    ["completion/ovn-ic-tools.bash", bash],
    ["completion/_ovn-ic-tools", formatZsh(bash)],
    ["completion/ovn-ic-tools.fish", formatFish(bash)],
  ]);
}
