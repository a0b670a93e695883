/** The parts of a session that are specific to the rows of a snapshot or of database files. */

import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import { ProblemError } from "#core/util/problem";
import type { DumpResult } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { iterateDumps } from "#deployment/state/deployment-state";

/** The source and the age of the rows that a session has instead of connections. */
export interface StoredState {
  readonly kind: "snapshot" | "database-files";
  /** When the snapshot's oldest database was read, or when the files were last written: ISO 8601, UTC. */
  readonly time: string;
}

/** Returns the remotes from which the dumps were read. */
export function describeStoredEndpoints({ icNb, icSb, zones }: DeploymentDumps): DeploymentEndpoints {
  const toEndpoint = ({ remote }: DumpResult): DatabaseEndpoint => ({ remotes: remote ?? "", tls: {} });
  const findEndpoint = (dump: DumpResult) => (dump.remote === null ? null : toEndpoint(dump));
  return {
    icNb: toEndpoint(icNb),
    icSb: toEndpoint(icSb),
    zones: zones.map(({ name, nb, sb }) => ({ name, nb: findEndpoint(nb), sb: findEndpoint(sb) })),
  };
}

/** Creates the error for an operation that needs the servers. */
export function createOfflineError(): ProblemError {
  return new ProblemError("this operation needs the live databases, but the session has only stored rows", {
    code: "invalid-argument",
    hints: [{ parts: ["to plan a change on stored rows, use ", { option: "dryRun" }] }],
  });
}

/** Describes the files from which the dumps were read. */
export function describeStoredState(dumps: DeploymentDumps): StoredState {
  const all = Array.from(iterateDumps(dumps), ([, dump]) => dump);
  const times = all.map(({ timestamp }) => timestamp).sort();
  // A file's time is that of its last change, so an old time only shows that the database was idle.
  return all.some(({ file }) => file !== undefined)
    ? { kind: "database-files", time: times.at(-1) ?? "" }
    : { kind: "snapshot", time: times[0] ?? "" };
}
