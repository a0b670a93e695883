/** Compares the findings for a pair of mutations with the findings for each mutation alone. */
import type { DoctorFinding } from "#analysis/doctor/index";
import { applyMutes } from "#analysis/doctor/mutes/mutes";
import { DOCTOR_CHECKS, inspectDeployment } from "#analysis/doctor/run/run-checks";
import { deriveStatus } from "#analysis/status/status";
import { memoizeByIdentity } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listStates } from "./judge.ts";
import type { LimitName } from "./limits.ts";
import type { MutationPair, PairMember } from "./run-pairs.ts";
import { formatPaths } from "./run-pairs.ts";
import { UUID_PATTERN } from "./saved-rows.ts";

const inspect = memoizeByIdentity((deployment: DeploymentState) =>
  inspectDeployment(deployment, DOCTOR_CHECKS, { verbose: false }),
);

/** Describes each violated requirement. The list is empty if both causes are named and can be muted separately. */
export function judgePair({ members: [a, b], together }: MutationPair): string[] {
  const judge = (own: PairMember, other: PairMember) =>
    [...findNamingMisses(together, own, other), ...findMutingMisses(together, own, other)].map(
      (miss) => `${miss}\n  mutation: ${own.description}\n  paired with: ${other.description}`,
    );
  return [...judge(a, b), ...judge(b, a)];
}

/** Lists the excuses that `judgePair` needs for a pair. */
export function listPairExcuses({ members, together }: MutationPair): LimitName[] {
  const isDiverted = members.some(({ alone, ownPaths }) =>
    ownPaths.some((path) => {
      const expected = listCauses(alone, [path]).map(formatSubject);
      return listCauses(together, [path]).some((cause) => !expected.includes(formatSubject(cause)));
    }),
  );
  return isDiverted ? ["pair-diverted"] : [];
}

function* findNamingMisses(together: DeploymentState, own: PairMember, other: PairMember): Generator<string> {
  const others = listCauses(other.alone, other.ownPaths).map(formatSubject);
  for (const path of own.ownPaths) {
    const expected = listCauses(own.alone, [path]).map(formatSubject);
    const found = listCauses(together, [path]).map(formatSubject);
    if (expected.length === 0) return yield `no finding has the path ${path}`;
    // A mutation can divert its path, so that the packets meet the other fault too.
    const isExplained = found.every((subject) => expected.includes(subject) || others.includes(subject));
    if (!isExplained || !expected.every((subject) => found.includes(subject)))
      return yield `${path} has the causes [${found.join(", ")}] instead of [${expected.join(", ")}]`;
  }
}

function* findMutingMisses(together: DeploymentState, own: PairMember, other: PairMember): Generator<string> {
  const { report } = inspect(together);
  const causes = listOwnCauses(together, own);
  const mute = (findings: readonly DoctorFinding[]) => {
    const mutes = findings.map(({ code, id }) => ({ code, row: null, until: null, ids: [id] }));
    return applyMutes(report, mutes, new Date()).diagnosis;
  };
  const left = mute(listOwnCauses(together, other)).findings;
  for (const cause of causes)
    if (!left.some(({ id, paths }) => id === cause.id && paths?.count === cause.paths?.count))
      yield `muting the other fault hides ${formatSubject(cause)}`;
  // A generated deployment can have errors of its own, which would keep the state failed.
  const status = deriveStatus(together, mute(report.findings.filter((finding) => !causes.includes(finding))));
  const expected = causes.some(({ severity }) => severity === "error") ? "failed" : "degraded";
  if (!listStates(status).includes(expected))
    yield `the state is not ${expected} once all other findings are muted`;
}

/** Lists the findings of a pair that a mutation also causes alone. */
function listOwnCauses(together: DeploymentState, { alone, ownPaths }: PairMember): DoctorFinding[] {
  const subjects = listCauses(alone, ownPaths).map(formatSubject);
  return listCauses(together, ownPaths).filter((cause) => subjects.includes(formatSubject(cause)));
}

/** Lists the findings that break at least one of the paths. */
function listCauses(deployment: DeploymentState, paths: readonly string[]): DoctorFinding[] {
  const { report, pathsByFinding } = inspect(deployment);
  return report.findings.filter(({ id }) =>
    pathsByFinding
      .get(id)
      ?.flatMap(formatPaths)
      .some((path) => paths.includes(path)),
  );
}

/** Identifies a finding across states, in which an inserted row has different UUIDs. Its rows can be mere examples. */
function formatSubject({ id, zone }: DoctorFinding): string {
  return `${zone} ${id.replace(UUID_PATTERN, "")}`;
}
