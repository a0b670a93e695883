/** How bad something is, from what is worth knowing to what keeps packets from getting through. */
export const SEVERITIES = ["info", "warning", "error"] as const;

export type Severity = (typeof SEVERITIES)[number];
