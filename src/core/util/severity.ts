/** Severities in ascending order, from informational to traffic loss. */
export const SEVERITIES = ["note", "warning", "error"] as const;

/** The severity of a problem. */
export type Severity = (typeof SEVERITIES)[number];
