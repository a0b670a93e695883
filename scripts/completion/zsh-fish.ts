/**
 * Completion for zsh and fish: a few lines that ask what bash has. Bash is there wherever OVN's scripts are,
 * and so a word is offered in all shells, or in none.
 */

const GENERATED_HEADER = "# Made by `npm run completion`: what bash offers, for";

/** @param bash the script for bash */
export function formatZsh(bash: string): string {
  return `#compdef ovn-ic ovn-icctl ovn-ic-nbctl ovn-ic-sbctl
${GENERATED_HEADER} zsh. Put it into a directory of $fpath.

local -a offered
offered=("\${(@f)$(bash -s -- "\${(@)words[1,CURRENT-1]}" "$PREFIX" <<'OVN_IC_TOOLS'
${bash}
_ovn_ic_print "$@"
OVN_IC_TOOLS
)}")
# What ends in one of these goes on.
compadd -S '' -- \${(M)offered:#*[=:/]}
compadd -- \${offered:#*[=:/]}
`;
}

/** @param bash the script for bash */
export function formatFish(bash: string): string {
  const quoted = bash.replace(/['\\]/g, "\\$&");
  return `${GENERATED_HEADER} fish. Source it, or put it into a directory of $fish_complete_path.

set -g __ovn_ic_tools '${quoted}
_ovn_ic_print "$@"'

for program in ovn-ic ovn-icctl ovn-ic-nbctl ovn-ic-sbctl
    complete -c $program -f -a '(bash -c "$__ovn_ic_tools" bash (commandline -opc) (commandline -ct))'
end
`;
}
