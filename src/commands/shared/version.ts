/** What `ovn-ic --version` prints: scripts ask for it, so it takes none of what a controller does. */
export const PROGRAM_NAME = "ovn-ic";

/**
 * The release whose daemon this one stands in for: scripts take the last word of the first line for the
 * version of OVS or OVN.
 */
const COMPATIBLE_OVN_VERSION = "26.03.1";

export function formatOvnIcVersion(): string {
  return `${PROGRAM_NAME} ${__OVN_IC_TOOLS_VERSION__} (ovn-ic-tools), compatible with OVN ${COMPATIBLE_OVN_VERSION}\n`;
}
