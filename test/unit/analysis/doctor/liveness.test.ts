// Tests how the results of the liveness analysis appear in `doctor` and `status`.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { describeUntested } from "#commands/icctl/format/coverage";
import { formatComponentTable } from "#commands/icctl/subcommands/status/components";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";

const UNKNOWN = { state: "unknown", text: "was not tested", hint: "retry" } as const;
const PASSIVE = { ...WORKING, state: "not-tested" } as const;

const diagnose = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings;
const getStatus = ({ dumps }: DeploymentFixture) => computeStatus(new DeploymentState(dumps));

const withPendingRoute = () =>
  new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ls1", {
    networks: ["10.0.1.1/24", "10.0.7.1/24"],
  });

test("an impaired controller is reported once, with its reason", () => {
  const controller = { state: "not-working", cause: "impaired", text: "is not working: no route" } as const;
  expect(
    diagnose(withPendingRoute().setLiveness("az1", { activeController: "ovn-ic-tools", controller })),
  ).toMatchObject([{ code: "IC0205", text: "the controller of zone az1 is not working: no route" }]);
});

test.each([
  ["ovn", ["ovn-appctl --timeout=5 -t ovn-ic status", "/usr/share/ovn/scripts/ovn-ctl restart_ic"]],
  ["ovn-ic-tools", ["ovn-appctl --timeout=5 -t ovn-ic status"]],
  ["cron", ["ovn-icctl sync --once --zone az1"]],
] as const)("the fix for a pending change with the controller %s is %j", (activeController, commands) => {
  const [finding] = diagnose(withPendingRoute().setLiveness("az1", { activeController }));
  expect(finding?.fix.map(({ argv }) => argv.join(" "))).toEqual(commands);
});

test("a configuration error that suspends the controller is listed before the controller", () => {
  const fixture = new DeploymentFixture()
    .set("az1.nb", "NB_Global", "az1", { name: "" })
    .setLiveness("az1", { controller: { ...UNRESPONSIVE, cause: "impaired" } });
  expect(diagnose(fixture).slice(0, 2)).toMatchObject([{ code: "IC0201" }, { code: "IC0205" }]);
});

test("a sequence number that a cron zone has not acknowledged is not a pending change", () => {
  const fixture = new DeploymentFixture()
    .set("ic.nb", "IC_NB_Global", "", { nb_ic_cfg: 2 })
    .set("ic.sb", "Availability_Zone", "az2", { nb_ic_cfg: 2 })
    .setLiveness("az1", { activeController: "cron", controller: UNKNOWN });
  expect(diagnose(fixture)).toEqual([]);
});

test("an unresponsive gateway is an error if it is active, and otherwise a warning", () => {
  const gateways = ["gw1", "gw1b"].map((name) => ({ name, liveness: UNRESPONSIVE }));
  const fixture = new DeploymentFixture()
    .add("az1.sb", "Encap", { _uuid: "gw1b", type: "geneve", ip: "10.255.0.9", chassis_name: "gw1b" })
    .add("az1.sb", "Chassis", { name: "gw1b", encaps: ["gw1b"] })
    .setLiveness("az1", { gateways });
  expect(diagnose(fixture)).toMatchObject([
    { code: "IC0108", severity: "error", text: expect.stringMatching(/gw1 .* port lr1-ts1$/) },
    { code: "IC0108", severity: "warning", text: expect.stringContaining("gw1b") },
  ]);
});

test.each([
  ["2026-12-17", "ovn-ic-tools", ["IC0904 error"]],
  ["2027-01-10", "ovn-ic-tools", ["IC0904 warning"]],
  ["2027-06-01", "ovn-ic-tools", []],
  ["2026-12-17", "ovn", []],
] as const)(
  "a published expiry date of %s with the controller %s gives %j",
  (date, activeController, codes) => {
    const external_ids = { "interconn-cert-expiry": `${date}T00:00:00Z` };
    const fixture = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { external_ids });
    expect(
      diagnose(fixture.setLiveness("az1", { activeController })).map(
        ({ code, severity }) => `${code} ${severity}`,
      ),
    ).toEqual(codes);
  },
);

test.each([
  ["controller", { controller: UNKNOWN }, "unknown"],
  ["ovn-northd", { northd: UNKNOWN }, "unknown"],
  ["gateway", { gateways: [{ name: "gw1", liveness: UNKNOWN }] }, "healthy"],
  ["cron job", { activeController: "cron", controller: UNKNOWN }, "healthy"],
] as const)("the state of a zone with an unknown %s", (_, components, state) => {
  expect(getStatus(new DeploymentFixture().setLiveness("az1", components)).zones[0]?.state).toBe(state);
});

test.each([
  [{}, null],
  [
    { controller: PASSIVE, northd: PASSIVE },
    "Not tested: OVN's ovn-ic, ovn-northd; run ovn-icctl status --probe.",
  ],
  [{ gateways: [{ name: "gw1", liveness: UNKNOWN }] }, "Not tested: gateways; see ovn-icctl status -v."],
] as const)("status lists the components without a response in %j", (components, line) => {
  expect(describeUntested(getStatus(new DeploymentFixture().setLiveness("az1", components)).zones)).toBe(
    line,
  );
});

test("the component table does not show a component as working if it did not have to respond", () => {
  const { zones } = getStatus(new DeploymentFixture().setLiveness("az1", { northd: PASSIVE }));
  const table = formatComponentTable(zones, PLAIN_PALETTE);
  expect(table.match(/(?<=ovn-northd +)(working|not tested)/g)).toEqual(["not tested", "working"]);
});

test("the stage of an untested controller states that only the databases were checked", () => {
  const controller = { ...UNKNOWN, isOffline: true } as const;
  const [az1] = getStatus(
    new DeploymentFixture().setLiveness("az1", { activeController: null, controller }),
  ).zones;
  expect(az1?.steps.find(({ stage }) => stage === "controller")).toMatchObject({
    state: "healthy",
    text: "no fault in the databases; the process was not tested",
  });
});

test("the controller of a silent peer is listed as not tested", () => {
  const northd = { state: "unknown", text: "was not tested", hint: "" } as const;
  const liveness = {
    activeController: null,
    controller: { ...northd, isUntestable: true },
    northd,
    gateways: [],
  } as const;
  expect(describeUntested([{ liveness }])).toContain("the controllers of peers that did not respond");
});
