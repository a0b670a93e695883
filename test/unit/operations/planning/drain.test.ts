// Plans the drains of gateways. The probes are scripted.
import { expect, test } from "vitest";
import { drainGateway, undrainGateway } from "#operations/gateway/drain";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { drain } from "#test/unit/deployment/gateway-mutations";
import type { LivenessScript } from "#test/unit/operations/liveness-results";
import { withGateway } from "#test/unit/operations/liveness-results";
import { formatProblems } from "#test/unit/operations/pipeline/fixture-states";
import { DRAINED, PAIR, scriptProbes, shareHost, summarize } from "./drain-fixtures.ts";

const createDeployment = useRuleDeployments();

const DRY_RUN = { dryRun: true, force: true };

async function open(mutations: FixtureMutation[], liveness: LivenessScript = {}, zones = ["az1", "az2"]) {
  const deployment = await createDeployment(...mutations);
  deployment.configuredZones = zones;
  return scriptProbes(await deployment.openSession(), zones, liveness);
}

test("a name that selects no single gateway of a readable zone is rejected", async () => {
  const session = await open([...PAIR, shareHost], {}, ["az1"]);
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

test("a stopped component refuses a drain unless it is waived, and an unused waiver is reported", async () => {
  const session = await open(PAIR, { az2: { northd: STOPPED } });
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
  const session = await open(DRAINED, { az2: { controller: STOPPED, ...withGateway("gw2", STOPPED) } });
  const { plan } = await undrainGateway(session, "gw1", DRY_RUN);
  expect([plan.errors, plan.warnings].map(formatProblems)).toEqual([
    [expect.stringMatching(/^az2: the controller is stopped/)],
    [expect.stringMatching(/^az2: ovn-controller on gateway gw2 .* cannot be fully verified$/)],
  ]);
});
