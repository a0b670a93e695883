import { formatBash } from "./bash.ts";
import { formatFish, formatZsh } from "./zsh-fish.ts";

/** Each file, and what is to be in it. */
export async function formatCompletions(): Promise<ReadonlyMap<string, string>> {
  const bash = await formatBash();
  return new Map([
    ["completion/ovn-ic-tools.bash", bash],
    ["completion/_ovn-ic-tools", formatZsh(bash)],
    ["completion/ovn-ic-tools.fish", formatFish(bash)],
  ]);
}
