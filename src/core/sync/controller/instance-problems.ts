/** Decides whether an instance can work. The response in IC-SB, the published status and `/readyz` depend on it. */
import type { DatabaseName, Diagnostic } from "#core/model/index";
import { DATABASE_LABELS, DATABASE_NAMES, describeOrphans } from "#core/model/index";
import { describeNameMismatch } from "../plan/name-mismatch.ts";
import { describeUnnamedZone } from "../reconcilers/index.ts";
import type { Scheduler } from "../scheduler/index.ts";
import type { CertificateValidity } from "./certificate-validity.ts";
import type { DatabaseConnections } from "./connections.ts";
import type { EchoProbe } from "./echo-probe.ts";
import type { ControllerState } from "./options.ts";

/** A reason why an instance cannot work. */
export interface InstanceProblem {
  /** Identifies the problem while it lasts. The text can change with each connection attempt. */
  readonly key: string;
  /**
   * - `loading`: the server is sending rows.
   * - `outage`: a restart or an election has the same symptom.
   * - `blocked`: an operator must intervene.
   */
  readonly kind: "loading" | "outage" | "blocked";
  readonly text: string;
}

/** The state of an instance that determines whether it can work. */
export interface InstanceState {
  readonly state: ControllerState;
  readonly connections: DatabaseConnections;
  readonly scheduler: Scheduler;
  readonly echoProbes: Readonly<Record<DatabaseName, EchoProbe>>;
  /** The certificate of each database that is reached over TLS. */
  readonly certificates: ReadonlyMap<DatabaseName, CertificateValidity>;
  /** Checks whether the replica is complete and contains the expected database. */
  isUsable(database: DatabaseName): boolean;
  /** Returns why SB or the IC databases do not belong to the zone of NB, or null. */
  getForeignDatabase(): Diagnostic | null;
}

/** The reason that a paused instance reports. */
export const PAUSED_PROBLEM = "paused";

/**
 * Lists the reasons why an instance cannot reconcile its zone, or could not if it held the zone lock. A backlog
 * and single work items that fail are not reasons.
 */
export function findInstanceProblems(instance: InstanceState): InstanceProblem[] {
  if (instance.state === "paused") return [{ key: "paused", kind: "blocked", text: PAUSED_PROBLEM }];
  const foreign = instance.getForeignDatabase();
  if (foreign !== null) return [{ key: foreign.reason, kind: "blocked", text: foreign.text }];
  const problems = DATABASE_NAMES.flatMap((name) => findDatabaseProblem(instance, name) ?? []);
  if (problems.length > 0) return problems;
  if (instance.state === "connecting") return [{ key: "rows", kind: "loading", text: "loading rows" }];
  const text = describeSuspension(instance);
  return text === null ? [] : [{ key: text, kind: "blocked", text }];
}

function findDatabaseProblem(instance: InstanceState, name: DatabaseName): InstanceProblem | null {
  const { failure, replica } = instance.connections[name];
  const label = DATABASE_LABELS[name];
  const outage = (key: string, text: string): InstanceProblem => ({ key, kind: "outage", text });
  if (failure !== null) {
    // A server checks the certificate only during the handshake, so an open connection outlives it.
    const text = instance.certificates.get(name)?.describeInvalidity() ?? null;
    if (text !== null) return { key: text, kind: "blocked", text };
    return outage(name, `cannot connect to ${label}: ${failure}`);
  }
  if (instance.echoProbes[name].isSilent) return outage(name, `${label} does not respond`);
  if (!replica.complete) return { key: name, kind: "loading", text: `loading ${label}` };
  if (!instance.isUsable(name))
    return outage(
      `${name} identity`,
      `the ${label} server does not have the identity that is recorded in NB: the remotes may belong to different clusters`,
    );
  const error = instance.state === "active" ? instance.scheduler.getWriteFailure(name) : null;
  return error === null ? null : outage(`${name} write`, `cannot write to ${label}: ${error}`);
}

function describeSuspension({ state, scheduler }: InstanceState): string | null {
  const { view } = scheduler;
  const diagnostic =
    view.identity.name === ""
      ? describeUnnamedZone(view)
      : (describeNameMismatch(view) ?? describeOrphans(view));
  if (diagnostic !== null) return diagnostic.summary ?? diagnostic.text;
  return state === "active" && scheduler.hasDuplicateZoneConflict(performance.now())
    ? `another deployment also uses the zone name ${view.zoneName}`
    : null;
}
