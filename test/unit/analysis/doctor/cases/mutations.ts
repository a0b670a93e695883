/** Helpers for the doctor test cases. Each case mutates a healthy two-zone deployment. */

import type { DoctorFinding } from "#analysis/doctor/index";
import type { CheckCode } from "#analysis/doctor/model/check";
import type { Severity } from "#core/util/severity";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";

/** A code and a severity that doctor reports, such as `IC0408 error`. */
export type ExpectedFinding = `${CheckCode} ${Severity}`;

/** Lists the codes and severities of findings, sorted and without duplicates. */
export function listFindings(findings: readonly DoctorFinding[]): string[] {
  return [...new Set(findings.map(({ code, severity }) => `${code} ${severity}`))].sort();
}

/** A fault that a check must report, and a similar deployment that it must accept. */
export interface CheckCase {
  /** The check under test. */
  readonly code: CheckCode;
  /** Introduces the fault. */
  readonly mutate: FixtureMutation;
  /** The findings of all checks after `mutate`, sorted and without duplicates. */
  readonly findings: readonly ExpectedFinding[];
  /** The commands of the check's first finding, as `az1: ovn-nbctl ...`. A final `?` marks a placeholder or condition. */
  readonly fix: readonly string[];
  /** Whether `doctor --fix` can apply the fix. src/analysis/fixes/automatic-fixes.ts has the rules. */
  readonly isAutomatic?: true;
  /** A similar mutation that must not trigger the check. */
  readonly nearMiss: FixtureMutation;
  /**
   * The findings of the other checks after `nearMiss`, sorted and without duplicates.
   *
   * @default []
   */
  readonly nearMissFindings?: readonly ExpectedFinding[];
}

/** A mutation that does nothing. It is used by test cases that have no similar healthy configuration. */
export const noChange: FixtureMutation = () => {};

/** Returns the UUID of a row in az1's NB. */
export const nbUuid = (table: string, name: string) => labelToUuid("nb", table, name);

/** Sets options on the router port that connects az1 to the transit switch. */
export const setPortOptions = (options: object) => setRouterPort(1, "lr1-ts1", { options });

/** Registers a port of az2 on ts2, another tenant's transit switch, which reuses the subnet of ts1. */
export const addOtherTenantPort = (address: string) => (fixture: DeploymentFixture) =>
  fixture.add("ic.sb", "Port_Binding", {
    logical_port: "ts2-az2",
    transit_switch: "ts2",
    availability_zone: "az2",
    tunnel_key: 1,
    address: `aa:aa:aa:aa:cc:02 ${address}/24`,
  });
