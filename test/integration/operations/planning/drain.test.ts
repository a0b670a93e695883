// Drains gateways on servers to which no controller is connected. The probes are scripted.
import { expect, onTestFinished, test, vi } from "vitest";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import { drainGateway, undrainGateway } from "#operations/gateway/drain";
import type { ChangeOptions, ChangeResult } from "#operations/pipeline/index";
import { ChangeSession } from "#operations/pipeline/index";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { MISSING_SERVER, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addBfdPeer,
  addChassis,
  assign,
  bind,
  drain,
  publish,
} from "#test/unit/deployment/gateway-mutations";
import type { LivenessScript } from "#test/unit/operations/liveness-results";
import { buildLiveness, withGateway } from "#test/unit/operations/liveness-results";
import { formatProblems } from "#test/unit/operations/pipeline/fixture-states";

const createDeployment = usePlannedDeployments();

const PAIR = [addChassis("gw3", "registered"), assign("gw1", "gw3"), addBfdPeer];
const lowerGw1: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Gateway_Chassis", "gw1", {
    priority: 0,
    external_ids: { "ovn-ic-saved-priority": "9", "ovn-ic-drain-priority": "0" },
  });

const DRAINED = [...PAIR, drain("gw1"), lowerGw1, bind("gw3"), publish];
const DRY_RUN = { dryRun: true, force: true };

type Outage = (endpoints: DeploymentEndpoints) => Partial<DeploymentEndpoints>;
const loseIcNb: Outage = () => ({ icNb: MISSING_SERVER });
const loseIcSb: Outage = () => ({ icSb: MISSING_SERVER });
const loseSb =
  (name: string): Outage =>
  ({ zones }) => ({
    zones: zones.map((zone) => (zone.name === name ? { ...zone, sb: MISSING_SERVER } : zone)),
  });
const makePeer: Outage = ({ zones }) => ({ zones: zones.slice(0, 1) });

async function open(mutations: FixtureMutation[], outages: Outage[] = [], liveness: LivenessScript = {}) {
  let session = await (await createDeployment(...mutations)).openSession();
  if (outages.length > 0) {
    let { endpoints } = session;
    for (const lose of outages) endpoints = { ...endpoints, ...lose(endpoints) };
    session = await ChangeSession.open(endpoints, { timeout: WAIT_TIMEOUT_MS, isIcOptional: true });
    onTestFinished(() => session.close());
  }
  const configured = session.endpoints.zones.map(({ name }) => name);
  vi.spyOn(session, "probe").mockImplementation(async (options) =>
    buildLiveness(liveness, configured, options),
  );
  return session;
}

/** Returns the options of a change whose verification does not wait. */
function skipWaits(): ChangeOptions {
  const controller = new AbortController();
  return { signal: controller.signal, reporter: { onVerifying: () => controller.abort() } };
}

const summarize = ({ status, verification }: ChangeResult) => [status, verification?.result];

test("a name that selects no single gateway of a readable zone is rejected", async () => {
  const shareHost: FixtureMutation = (fixture) =>
    fixture.set("az1.sb", "Chassis", "gw3", { hostname: "host1" });
  const session = await open([...PAIR, shareHost], [makePeer]);
  const hints = (pattern: string) => [expect.stringContaining(pattern)];
  const errors = {
    host1: {
      message: 'gateway "host1" is ambiguous: it matches gw1 in az1, gw3 in az1',
      hints: ["use the chassis name"],
    },
    gw2: { message: "zone az2 is a peer: its NB and SB are not configured" },
    "az2/gw1": { code: "unknown-gateway" },
    unrelated: { code: "unknown-gateway", hints: [{ argv: expect.arrayContaining(["gateway", "list"]) }] },
    az1: { code: "invalid-argument", hints: hints("az undrain az1") },
  };
  for (const [name, error] of Object.entries(errors))
    await expect(undrainGateway(session, name, DRY_RUN), name).rejects.toMatchObject(error);
});

test("a chassis name precedes a hostname and a zone's name, and a removed chassis can be undrained", async () => {
  const rename: FixtureMutation = (fixture) => fixture.set("az1.sb", "Chassis", "gw3", { hostname: "az2" });
  const session = await open([...PAIR, rename, drain("az2")]);
  const { plan } = await undrainGateway(session, "az2", DRY_RUN);
  expect(plan.steps).toMatchObject([{ zone: "az1", rows: [{ table: "NB_Global" }] }]);
});

test("a drain warns about a port of a router that is not interconnected", async () => {
  const addBindings: FixtureMutation = (fixture) =>
    fixture.add("az1.sb", "Datapath_Binding", { _uuid: "other", tunnel_key: 9 }).add(
      "az1.sb",
      "Port_Binding",
      ...[
        ["cr-uplink", "chassisredirect", "gw1"],
        ["cr-elsewhere", "chassisredirect", "gw3"],
        ["cr-ts1-az1", "chassisredirect", "gw1"],
        ["cr-vm", "", "gw1"],
      ].map(([logical_port, type, chassis], i) => ({
        logical_port,
        type,
        chassis,
        datapath: "other",
        tunnel_key: i + 1,
      })),
    );
  const result = await drainGateway(await open([...PAIR, addBindings]), "gw1", DRY_RUN);
  expect(summarize(result)).toEqual(["planned", undefined]);
  expect(formatProblems(result.plan.warnings)).toContain(
    "az1: port uplink will stay active on gw1, because a drain moves only transit ports",
  );
});

test("only the second of two drains that do not move the port reports an earlier drain", async () => {
  const session = await open(PAIR);
  for (const status of ["applied", "unchanged"]) {
    const result = await drainGateway(session, "gw1", skipWaits());
    const findings = formatProblems(result.verification?.findings ?? []);
    expect(summarize(result)).toEqual([status, "pending"]);
    expect(findings.some((text) => text.startsWith("an earlier drain of gw1"))).toBe(status === "unchanged");
  }
});

test("a stopped component refuses a drain unless it is waived, and an unused waiver is reported", async () => {
  const session = await open(PAIR, [], { az2: { northd: STOPPED } });
  const plan = async (allow: string[]) => (await drainGateway(session, "gw1", { ...DRY_RUN, allow })).plan;
  const refused = await plan(["IC0627:az1/lr1/a"]);
  const fault = "az2: ovn-northd is stopped or paused; the change would not take effect in this zone";
  expect([refused.errors, refused.warnings].map(formatProblems)).toEqual([
    [fault],
    [expect.stringContaining("is unused")],
  ]);
  const waived = await plan(refused.errors.flatMap(({ waiver }) => waiver ?? []));
  expect([waived.errors, waived.warnings].map(formatProblems)).toEqual([[], [fault]]);
  expect(waived.digest).toBe(refused.digest);
  const empty = await undrainGateway(session, "gw1", { ...DRY_RUN, allow: ["IC0627:az1/lr1/a"] });
  expect([empty.status, empty.plan.warnings.length]).toEqual(["unchanged", 1]);
  await expect(plan(["unreachable-zone=az9"])).rejects.toThrow("unknown reason");
});

test("an undrain needs the controller of a zone that has followed the drain, but no sending gateway", async () => {
  const session = await open(DRAINED, [], { az2: { controller: STOPPED, ...withGateway("gw2", STOPPED) } });
  const { plan } = await undrainGateway(session, "gw1", DRY_RUN);
  expect([plan.errors, plan.warnings].map(formatProblems)).toEqual([
    [expect.stringMatching(/^az2: the controller is stopped/)],
    [expect.stringMatching(/^az2: ovn-controller on gateway gw2 .* cannot be fully verified$/)],
  ]);
});

test("an unreadable zone refuses a drain, but not an undrain", async () => {
  const session = await open(DRAINED, [loseSb("az2")], { az2: { controller: STOPPED } });
  expect((await undrainGateway(session, "gw1", DRY_RUN)).plan).toMatchObject({
    errors: [],
    unknownZones: ["az2"],
  });
  await expect(drainGateway(session, "gw2", DRY_RUN)).rejects.toThrow(
    "cannot read OVN_Southbound of zone az2",
  );
});

test.each<[string, string, string, Outage[], string[]?]>([
  ["IC-SB", "host1", "pending", [loseIcSb]],
  ["IC-NB", "az1/gw1", "unverified", [loseIcNb]],
  ["its SB", "gw1", "unverified", [loseSb("az1")]],
  ["IC-NB and with a peer", "gw1", "pending", [loseIcNb, makePeer]],
  ["IC-NB and with a waived peer", "gw1", "unverified", [loseIcNb, makePeer], ["unreachable-zone=az2"]],
])("without %s, the undrain of %s is written and %s", async (_, name, verdict, outages, allow = []) => {
  const shareHost: FixtureMutation = (fixture) =>
    fixture.set("az1.sb", "Chassis", "gw3", { hostname: "host1" });
  const session = await open([...DRAINED, shareHost], outages);
  const result = await undrainGateway(session, name, { allow });
  expect(summarize(result)).toEqual(["applied", verdict]);
  expect(result.plan.unknownZones).toEqual(["az1", "az2"]);
  const rows = [...session.openZone("nb", "az1").table("Gateway_Chassis")];
  expect(rows.map(({ priority }) => priority).sort()).toEqual([8, 9]);
});

test("an undrain that the pipeline refuses or fails is not retried without validation", async () => {
  const session = await open(DRAINED, [], { az2: { controller: STOPPED } });
  const catchUp = vi.spyOn(session, "catchUp");
  await expect(undrainGateway(session, "gw1")).rejects.toMatchObject({ result: { status: "refused" } });
  const reporter = { onPlan: () => Promise.reject(new TypeError("bug")) };
  await expect(undrainGateway(session, "gw1", { reporter })).rejects.toThrow(TypeError);
  expect(catchUp).toHaveBeenCalledTimes(2);
});
