/** Tests which broken paths give `status` and `doctor` exit status 2. */
import { expect, test } from "vitest";
import type { DoctorCheck } from "#analysis/doctor/index";
import { applyMutes, DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { noteFailingPaths } from "#analysis/status/failing-paths";
import { decideHealthExitStatus, explainExitStatus } from "#commands/icctl/health/exit-status";
import { buildDoctorResults, buildStatusResults } from "#commands/icctl/health/results";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { addAcl, addPolicy, addRoutedNetworks, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

interface Options {
  readonly baseline?: DeploymentState;
  readonly checks?: readonly DoctorCheck[];
  readonly zones?: readonly string[];
  /** The code whose findings are muted. */
  readonly muted?: string;
}

const load = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);
const createFixture = () => addRoutedNetworks(createDeploymentWithVms(), ["10.7.0.0/24"]);
const divert = (match: string, fixture = createFixture()) =>
  addPolicy(fixture, { match, action: "reroute", nexthops: ["10.0.1.99"] });

/** Returns the severities of the findings that have paths, and `hasFailingPaths`, on which both commands must agree. */
function judge(
  deployment: DeploymentState,
  { baseline, checks = DOCTOR_CHECKS, zones = [], muted }: Options = {},
) {
  const report = runChecks(deployment, checks, { baseline });
  const ids = report.findings.flatMap(({ id, code }) => (code === muted ? id : []));
  const mutes = muted === undefined ? [] : [{ code: muted, row: null, until: null, ids }];
  const diagnosed = { deployment, ...applyMutes(report, mutes, new Date()) };
  const { hasFailingPaths = false } = buildStatusResults(diagnosed, zones).status;
  const { doctor } = buildDoctorResults(diagnosed, zones, true);
  expect(doctor.hasFailingPaths ?? false).toBe(hasFailingPaths);
  const severities = doctor.findings.flatMap(({ paths, severity }) => (paths ? severity : []));
  return [[...new Set(severities)].join(), hasFailingPaths];
}

test.each(["ip4.dst == 10.7.0.0/24", "ip4.dst == 10.7.0.0/24 && tcp.dst == 22"])(
  "a warning that breaks %s fails both of its zones",
  (match) => {
    for (const zones of [[], ["az1"], ["az2"]])
      expect(judge(load(divert(match)), { zones })).toEqual(["warning", true]);
  },
);

test("a path does not count for a zone that has neither its fault nor one of its ends", () => {
  const report = runChecks(load(divert("ip4.dst == 10.7.0.0/24")), DOCTOR_CHECKS);
  expect(noteFailingPaths(report, ["az3"])).toEqual({});
  expect(noteFailingPaths(report, ["az3", "az2"])).toEqual({ hasFailingPaths: true });
});

test("a path does not count if its finding is muted, or if its check is not selected", () => {
  const deployment = load(divert("ip4.dst == 10.7.0.0/24"));
  const [muted = ""] = runChecks(deployment, DOCTOR_CHECKS).findings.flatMap(({ code, paths }) =>
    paths ? code : [],
  );
  expect(judge(deployment, { muted })).toEqual(["", false]);
  expect(judge(deployment, { checks: DOCTOR_CHECKS.filter(({ code }) => code !== muted) })).toEqual([
    "",
    false,
  ]);
});

test("a removed path does not count, even if another finding breaks it and the loss is muted", () => {
  const stopNextHop = () => createFixture().set("az2.sb", "Port_Binding", "vm2", { chassis: null });
  const [stopped, baseline] = [load(stopNextHop()), load(createFixture())];
  expect(judge(stopped)).toEqual(["warning", true]);
  expect(judge(stopped, { baseline })).toEqual(["warning", false]);
  expect(judge(stopped, { baseline, muted: "IC0655" })).toEqual(["warning", false]);
});

test("a narrowed path does not count, and a closed one does", () => {
  const baseline = load(createFixture());
  expect(judge(load(addAcl(createFixture(), "tcp.dst == 22")), { baseline })).toEqual(["note", false]);
  expect(judge(load(addAcl(createFixture(), "ip4")), { baseline })).toEqual(["error", true]);
});

test("a path that waits for cron counts only if an outdated row breaks it", () => {
  const runFromCron = () => createDeploymentWithVms().runFromCron("az1", "on-time");
  expect(judge(load(setRoutes(runFromCron(), "drop")))).toEqual(["warning", false]);
  const newMac = setRouterPort(1, "lr1-ts1", { mac: "aa:aa:aa:aa:aa:09" });
  expect(judge(load(newMac(runFromCron())))).toEqual(["warning", true]);
});

test.each([
  ["error", 2, 1],
  ["warning", 2, 0],
  ["never", 0, 0],
] as const)(
  "with --fail-on=%s, a failing path gives status %i and %i explanation",
  (failOn, status, lines) => {
    const outcome = { severities: ["warning"], hasFailingPaths: true, isIncomplete: false } as const;
    expect(decideHealthExitStatus(outcome, failOn)).toBe(status);
    expect(explainExitStatus(outcome, failOn)).toHaveLength(lines);
  },
);
