// The verdicts of `gateway ping`.

/** The verdicts, from worst to best. */
export const PING_VERDICTS = ["failed", "degraded", "unknown", "healthy"] as const;

/** The interpretation of one measurement. */
export interface PingDiagnosis {
  readonly verdict: (typeof PING_VERDICTS)[number];
  /** The observed problem, or null for a path without a problem. */
  readonly reason: string | null;
  /** The next things to check or to do, in order. */
  readonly hints: readonly string[];
}

/** Returns the worst verdict, or `unknown` if there are no paths. */
export function getWorstVerdict(paths: readonly PingDiagnosis[]): PingDiagnosis["verdict"] {
  return PING_VERDICTS.find((verdict) => paths.some((path) => path.verdict === verdict)) ?? "unknown";
}
