// Tests each check with rows that must trigger the check, and with similar rows that must not trigger it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { DoctorProblem, Fix } from "#core/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#core/doctor/index";
import { FleetState } from "#core/state/fleet-state";
import { ROOT } from "#test/harness/programs/ic-daemon";
import { PORT_CASES } from "./cases/ports.ts";
import { ROUTE_CONFLICT_CASES } from "./cases/route-conflicts.ts";
import { ROUTE_CASES } from "./cases/routes.ts";
import { STALE_ROW_CASES } from "./cases/stale-rows.ts";
import { ZONE_CASES } from "./cases/zones.ts";
import { FleetFixture } from "./fleet-fixture.ts";

const CASES = [...ZONE_CASES, ...PORT_CASES, ...ROUTE_CASES, ...ROUTE_CONFLICT_CASES, ...STALE_ROW_CASES];

const findProblems = (fixture: FleetFixture): readonly DoctorProblem[] =>
  runChecks(new FleetState(fixture.dumps), DOCTOR_CHECKS, { verbose: true }).problems;

/** Formats a fix as `az1: ovn-nbctl ...`. Appends `?` if the fix has a placeholder or condition. */
function formatFix({ zone, argv, placeholders, condition }: Fix): string {
  return `${zone ?? "ic"}: ${argv.join(" ")}${placeholders === undefined && condition === undefined ? "" : " ?"}`;
}

test("finds no problems in two healthy zones", () => {
  expect(findProblems(new FleetFixture())).toEqual([]);
});

test.each(CASES)("%s", (code, wrong, fix, almost) => {
  const [bad, good] = [new FleetFixture(), new FleetFixture()];
  wrong(bad);
  almost(good);
  const problems = findProblems(bad).filter((problem) => problem.code === code);
  expect(problems[0]?.fix.map(formatFix)).toEqual(fix);
  expect(findProblems(good).filter((problem) => problem.code === code)).toEqual([]);
});

test("suggests readdressing only one of two ports in different subnets", () => {
  const fixture = new FleetFixture();
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] });
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:01 169.254.101.1/24" });
  fixture.set("ic.sb", "Route", "az1", { nexthop: "169.254.101.1" });
  const problems = findProblems(fixture).filter(({ code }) => code === "IC0410");
  expect(problems.map(({ fix }) => fix.map(formatFix))).toEqual([
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 networks=169.254.100.1/24"],
    [],
  ]);
});

test("reports a disabled router as disabled, not as missing a gateway", () => {
  const fixture = new FleetFixture();
  fixture.set("az1.nb", "Logical_Router", "lr1", { enabled: false });
  fixture.drop("az1.sb", "Port_Binding", "lr1-ts1", "cr-lr1-ts1");
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
  const ofPorts = findProblems(fixture).filter(({ group }) => group === "ports");
  expect(ofPorts.map(({ code }) => code)).toEqual(["IC0412"]);
});

test("suggests removing only the zero-length entry from a deny list", () => {
  const fixture = new FleetFixture();
  fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": "0.0.0.0/0, 172.16.0.0/12" } });
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-deny-learn": "::/0" } });
  const problems = findProblems(fixture).filter(({ code }) => code === "IC0507");
  expect(problems.map(({ fix }) => fix.map(formatFix))).toEqual([
    ["az1: ovn-nbctl set NB_Global . options:ic-route-denylist=172.16.0.0/12 ?"],
    ["az2: ovn-nbctl remove Logical_Router_Port lr2-ts1 options ic-route-deny-learn ?"],
  ]);
});

test("recognizes every route option in the manual page", () => {
  const page = readFileSync(join(ROOT, "src/commands/daemon/manual.mdoc"), "utf8");
  const options = [...new Set(page.match(/\bic-route-[a-z0-9-]+/g))];
  expect(options.length).toBeGreaterThan(10);
  const fixture = new FleetFixture();
  fixture.set("az1.nb", "Logical_Router", "lr1", {
    options: Object.fromEntries(options.map((option) => [option, ""])),
  });
  // All options are set in one row, so some of them are reported as belonging in another table.
  const problems = findProblems(fixture).filter(({ code }) => code === "IC0509");
  expect(problems.filter(({ text }) => !text.includes("which applies only to"))).toEqual([]);
});

test("every check has a case, except the server checks in servers.test.ts", () => {
  const codes = DOCTOR_CHECKS.map(({ code }) => code).filter(
    (code) => !code.startsWith("IC09") || code === "IC0912",
  );
  expect([...new Set(CASES.map(([code]) => code))].sort()).toEqual(codes);
});
