// The lines of `status` about the servers of the IC databases.

import type { IcStatus } from "#analysis/status/health";
import { toPrintable } from "#core/util/printable";

/**
 * Returns a sentence for each database that is clustered or not working. A failed write test is omitted, because
 * the summary of the IC databases reports it.
 */
export function describeIcServers({ databases: { icNb, icSb } }: IcStatus): string[] {
  return Object.entries({ "IC-NB": icNb, "IC-SB": icSb })
    .filter(([, { model, liveness }]) => model === "clustered" || liveness.state === "not-working")
    .filter(([, { writeTest }]) => writeTest !== "failed")
    .map(([label, { liveness }]) => toPrintable(`${label} ${liveness.text}.`));
}
