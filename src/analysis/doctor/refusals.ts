/** The subjects of a refusal, which decide whose waiver can accept it. */

import { getStoredAssertionKey } from "#analysis/doctor/facts/routes/assertion-findings";
import { memoizeByIdentity } from "#core/model/index";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { Problem } from "#core/util/problem";
import type { RoutingDomainMember } from "#deployment/domains/routing-domains";
import { listRowMembers } from "#deployment/domains/row-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { formatIdentity } from "./identity/identity.ts";
import type { DoctorFinding } from "./model/doctor-finding.ts";

/** A reason to refuse a change. Without subjects, it concerns its zone as a whole. */
export interface Refusal extends Problem {
  readonly subjects?: RefusalSubjects;
}

/** The things that a refusal concerns. */
export interface RefusalSubjects {
  /** The routers, transit switches and transit routers. */
  readonly members?: readonly RoutingDomainMember[];
  /** The manifests that the refusal is about, or that have stored its assertions. */
  readonly manifests?: readonly string[];
}

/** Returns the subjects of the findings that one refusal combines. */
export function getFindingSubjects(
  deployment: DeploymentState,
  findings: readonly DoctorFinding[],
): RefusalSubjects {
  const stored = findings.flatMap(({ code, id }) => indexAssertions(deployment)(code).get(id) ?? []);
  return {
    members: [
      ...stored.map(({ name }) => ({ kind: "transit-switch", name }) as const),
      ...findings.flatMap(({ rows }) => rows).flatMap((row) => listRowMembers(deployment, row)),
    ],
    manifests: [...new Set(stored.map(({ manifest }) => manifest))],
  };
}

/** Indexes the stored assertions by the identity that a check gives them. Several manifests can store the same one. */
const indexAssertions = memoizeByIdentity(({ ic }: DeploymentState) => {
  const stored = [...ic.icNb.Transit_Switch].flatMap(({ name, external_ids }) =>
    listStoredAssertions(external_ids).flatMap(({ manifest, assertions }) =>
      assertions.map((assertion) => ({ name, manifest, key: getStoredAssertionKey(name, assertion) })),
    ),
  );
  const byCode = new Map<string, ReadonlyMap<string, readonly (typeof stored)[number][]>>();
  return (code: string) =>
    getOrCreate(byCode, code, () => groupByKeys(stored, ({ key }) => [formatIdentity(code, key)]));
});
