/** The name of the daemon. */
export const PROGRAM_NAME = "ovn-ic";

/**
 * The OVN release with which the daemon is compatible. OVN's scripts parse the last word on the first line of
 * the `--version` output.
 */
export const COMPATIBLE_OVN_VERSION = "26.09.0";

export function formatOvnIcVersion(program = PROGRAM_NAME): string {
  return `${program} ${__OVN_IC_TOOLS_VERSION__} (ovn-ic-tools), compatible with OVN ${COMPATIBLE_OVN_VERSION}\n`;
}
