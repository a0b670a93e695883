// Tests the details of a zone that has no finding.
import { expect, test } from "vitest";
import type { StatusStage } from "#analysis/doctor/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { describeStage, getZoneMode } from "#analysis/status/stages";
import { detectVersions } from "#analysis/status/versions";
import { SCHEMAS } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addOwnRoute,
  buildFixture,
  forgetRoutes,
  runOvn,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { noChange } from "../doctor/cases/mutations.ts";
import { loadAz1, requireValue } from "../fixes/fix-fixtures.ts";

const UNTESTED = { state: "unknown", text: "was not tested", hint: "" } as const;
const setLiveness =
  (components: Parameters<DeploymentFixture["setLiveness"]>[1]): FixtureMutation =>
  (fixture) =>
    fixture.setLiveness("az1", components);

test.each<[StatusStage, string, FixtureMutation]>([
  ["databases", "NB and SB reachable", noChange],
  ["databases", "NB and SB read from files", setLiveness({ controller: { ...UNTESTED, isOffline: true } })],
  ["controller", "running", noChange],
  ["controller", "running", setLiveness({ controller: UNTESTED, activeController: "ovn" })],
  [
    "controller",
    "no fault in the databases; the process was not tested",
    setLiveness({ controller: UNTESTED }),
  ],
  ["controller", "not working (muted)", setLiveness({ controller: UNRESPONSIVE })],
  [
    "controller",
    expect.stringMatching(/^runs from cron every 60 s/),
    (fixture) => fixture.runFromCron("az1", "on-time"),
  ],
  [
    "gateways",
    "1 gateway with IPsec",
    (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { ipsec: true }),
  ],
  ["routes", "1 route advertised, 1 learned, 1 static", addOwnRoute("10.9.0.0/16", "169.254.100.2")],
  ["routes", "1 route advertised, 1 learned", addOwnRoute("10.9.0.0/16", "169.254.100.1")],
  [
    "routes",
    "0 routes advertised, 0 learned",
    (fixture) => forgetRoutes(fixture).drop("ic.sb", "Route", "az1"),
  ],
  [
    "routes",
    "1 route advertised (1 aggregate), 1 learned",
    (fixture) => fixture.set("ic.sb", "Route", "az1", { external_ids: { "ic-aggregate": "true" } }),
  ],
])("the stage %s is described as %s (case %$)", (stage, text, mutate) => {
  const { deployment, zone } = loadAz1(mutate);
  expect(describeStage(deployment, zone, stage)).toEqual(text);
});

test.each<[string, FixtureMutation]>([
  ["active", noChange],
  ["drained", setZoneOptions(1, { "ic-route-adv": "false", "ovn-ic-drained": "true" })],
  ["unattached", (fixture) => fixture.drop("ic.sb", "Port_Binding", "ts1-az1")],
])("a zone has the mode %s", (mode, mutate) => {
  const { deployment, zone } = loadAz1(mutate);
  expect(getZoneMode(deployment, zone)).toBe(mode);
});

test("a peer has neither learned routes nor versions", () => {
  const { dumps } = new DeploymentFixture();
  const deployment = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  const peer = requireValue(deployment.zones.get("az2"));
  expect(describeStage(deployment, peer, "databases")).toBe("NB and SB not configured");
  expect(describeStage(deployment, peer, "routes")).toBe("1 route advertised");
  expect(detectVersions(peer)).toEqual({ controller: null, northd: null, nbSchema: null, sbSchema: null });
});

test("a zone has the versions of the databases that were read", () => {
  const { dumps } = buildFixture(runOvn("25.03.0"));
  const { zone } = loadAz1(runOvn("25.03.0"));
  const nbSchema = SCHEMAS.nb.version;
  expect(detectVersions(zone)).toEqual({
    controller: "OVN's ovn-ic 25.03.0",
    northd: "25.03.0",
    nbSchema,
    sbSchema: SCHEMAS.sb.version,
  });
  const zones = dumps.zones.map((own) => ({ ...own, sb: buildUnreachable("sb") }));
  const unread = requireValue(new DeploymentState({ ...dumps, zones }).zones.get("az1"));
  expect(detectVersions(unread)).toEqual({ controller: null, northd: null, nbSchema, sbSchema: null });
});

const removeAddresses: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "Logical_Switch_Port", "ts1-az2", { addresses: [] });

test.each<[string | null, string, FixtureMutation[]]>([
  [null, "healthy", []],
  ["warning", "healthy", [removeAddresses]],
  ["error", "failed", [removeAddresses, setRouterPort(1, "lr1-ts1", { enabled: false })]],
])("a diagnosis has the highest severity, %s, and the state %s", (severity, state, mutations) => {
  expect(diagnoseDeployment(loadAz1(...mutations).deployment)).toMatchObject({ severity, state });
});
