import type { Finding } from "#core/analysis/fixes/finding";
import type { RowRef } from "#core/model/index";
import type { Fix, Problem } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import type { CheckCode, CheckGroup, DoctorCheck } from "./check.ts";
import { getCheckGroup } from "./check.ts";

/** A problem with the check that reported it, and with the rows involved. */
export interface DoctorProblem extends Problem {
  /** Identifier that is stable across runs and independent of the message text. */
  readonly id: string;
  readonly code: CheckCode;
  readonly name: string;
  readonly group: CheckGroup;
  readonly severity: Severity;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  readonly fix: readonly Fix[];
}

/** Adds the identity and the default severity of a check to one of its findings. */
export function toProblem({ code, name, severity }: DoctorCheck, found: Finding): DoctorProblem {
  const { key, verboseOnly: _verboseOnly, pending: _pending, ...finding } = found;
  const id = `${code} ${key ?? [finding.zone ?? "", ...finding.rows.map(({ uuid }) => uuid)].join(" ")}`;
  return { id, code, name, group: getCheckGroup(code), severity, ...finding };
}
