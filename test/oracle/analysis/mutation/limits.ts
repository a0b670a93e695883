/**
 * The limits of a run. An excuse is a rule by which a judge accepts a result that the packets do not confirm. Each
 * use is counted, because a defect in the analysis or in the testbed could otherwise hide behind an excuse.
 */

/** The things of which a limit is a share. A view path is a group of paths in the view of one zone. */
export type LimitUnit = "seeds" | "lost flows" | "view paths" | "assertions" | "pairs";

type Limit = { readonly of: LimitUnit; readonly reason: string } & (
  | { readonly minPercent: number }
  | { readonly maxPercent: number }
);

/**
 * The limits of a sample of the whole catalog. A maximum is about twice the usual share, or a few percent for a rare
 * excuse. Find the cause before you raise a limit.
 */
export const LIMITS = {
  judged: { of: "seeds", minPercent: 90, reason: "the seed is not discarded" },
  reported: {
    of: "seeds",
    minPercent: 10,
    reason: "flows are lost and reported, so the packets have an effect",
  },
  discarded: { of: "seeds", maxPercent: 5, reason: "the lost flows do not work without the mutation either" },
  unknown: { of: "seeds", maxPercent: 5, reason: "a lost flow depends on a setting that is not simulated" },
  unknowable: {
    of: "seeds",
    maxPercent: 1,
    reason: "no database shows the effect of a listed setting, so its unknown flows are not counted",
  },
  "unlisted-nexthop": {
    of: "seeds",
    maxPercent: 4,
    reason: "a VM may answer for a next hop that no port lists, so only the seed is counted as unknown",
  },
  "unknown-flows": { of: "lost flows", maxPercent: 3, reason: "the flow is reported as unknown" },
  "vm-port": { of: "seeds", maxPercent: 8, reason: "a VM's own port loses flows, which is outside a path" },
  "never-worked": {
    of: "seeds",
    maxPercent: 6,
    reason: "a path becomes broken or blocked, and its failing flows did not work before either",
  },
  "no-host": {
    of: "seeds",
    maxPercent: 3,
    reason: "a path becomes broken or blocked, and has no host to test it with",
  },
  "unconfirmed-loss": {
    of: "seeds",
    maxPercent: 3,
    reason: "a path with hosts is reported as lost, but none of the flows that were sent is lost",
  },
  rehashed: {
    of: "seeds",
    maxPercent: 3,
    reason:
      "an unreported flow has moved to an ECMP route or gateway port that fails without the mutation too",
  },
  "moved-by-undo": {
    of: "seeds",
    maxPercent: 3,
    reason: "a lost flow is ignored, because the undo has moved it to a failing ECMP route",
  },
  "valid-configuration": {
    of: "seeds",
    maxPercent: 8,
    reason: "an outage is healthy without a baseline, because the remaining rows are valid",
  },
  "listed-defect": { of: "seeds", maxPercent: 12, reason: "a listed defect lowers the state without a loss" },
  "view-misses": {
    of: "seeds",
    maxPercent: 4,
    reason: "the mutated zone alone does not find its fault, which can depend on the rows of a peer",
  },
  "view-masked": {
    of: "view paths",
    maxPercent: 3,
    reason: "one zone's view has a broken path whose traffic a peer stops first",
  },
  "view-same-cause": {
    of: "view paths",
    maxPercent: 6,
    reason: "one zone's view has an unconfirmed broken path, and another path confirms its cause",
  },
  "view-earlier-fault": {
    of: "view paths",
    maxPercent: 1,
    reason: "one zone's view has an earlier fault that the mutation hides from the view of all zones",
  },
  "assertion-withdrawn": {
    of: "assertions",
    maxPercent: 1,
    reason: "an assertion without a prefix is satisfied, because it no longer covers a withdrawn network",
  },
  "assertion-ecmp": {
    of: "assertions",
    maxPercent: 2,
    reason: "an assertion is violated on an ECMP route that the working flow does not take",
  },
  "assertion-undecided": {
    of: "assertions",
    maxPercent: 12,
    reason: "the assertion is neither satisfied nor violated",
  },
  "pair-diverted": {
    of: "pairs",
    maxPercent: 10,
    reason: "a path has the causes of both mutations, because one diverts it to the other fault",
  },
  "pair-unconfirmed": {
    of: "pairs",
    maxPercent: 30,
    reason: "a mutation is skipped, because its broken paths lose none of the flows that were sent",
  },
  "pair-abandoned": {
    of: "pairs",
    maxPercent: 6,
    reason: "a deployment is abandoned, because an undo does not restore the lost flows",
  },
  "pair-none": {
    of: "pairs",
    maxPercent: 10,
    reason: "a deployment has no two mutations that break different paths and can be combined",
  },
} as const satisfies Record<string, Limit>;

export type LimitName = keyof typeof LIMITS;

/** The count of a run for one limit. */
export interface LimitResult {
  readonly name: LimitName;
  readonly isMet: boolean;
  /** One line of the summary. */
  readonly text: string;
}

/**
 * Evaluates the limits whose unit has a total.
 *
 * @param counted has the name of a limit once for each occurrence
 */
export function evaluateLimits(
  counted: readonly LimitName[],
  totals: Partial<Record<LimitUnit, number>>,
): LimitResult[] {
  return (Object.keys(LIMITS) as LimitName[]).flatMap((name) => {
    const limit: Limit = LIMITS[name];
    const total = totals[limit.of];
    if (total === undefined) return [];
    const count = counted.filter((countedName) => countedName === name).length;
    const { min, max } = getBounds(limit, total);
    const isMet = count >= min && count <= max;
    const bound = "minPercent" in limit ? `at least ${min}` : `at most ${max}`;
    const columns = [
      String(count).padStart(6),
      name.padEnd(19),
      `${bound} of ${total} ${limit.of}`.padEnd(31),
    ];
    return { name, isMet, text: `${columns.join(" ")} ${isMet ? "" : "FAILED: "}${limit.reason}` };
  });
}

/** Describes the limits that are not met. */
export function listViolations(results: readonly LimitResult[]): string[] {
  return results.filter(({ isMet }) => !isMet).map(({ text }) => text);
}

/** Rounds up, so that a short run must reach each minimum, and can use each excuse once. */
function getBounds(limit: Limit, total: number): { min: number; max: number } {
  if ("minPercent" in limit)
    return { min: Math.max(1, Math.ceil((limit.minPercent * total) / 100)), max: Number.POSITIVE_INFINITY };
  const max = (limit.maxPercent * total) / 100;
  return { min: 0, max: limit.of === "lost flows" ? Math.floor(max) : Math.ceil(max) };
}
