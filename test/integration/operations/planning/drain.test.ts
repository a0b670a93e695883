// Drains gateways on servers to which no controller is connected. The probes are scripted.
import { expect, onTestFinished, test, vi } from "vitest";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import { drainGateway, undrainGateway } from "#operations/gateway/drain";
import type { ChangeOptions } from "#operations/pipeline/index";
import { ChangeSession } from "#operations/pipeline/index";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { MISSING_SERVER, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { LivenessScript } from "#test/unit/operations/liveness-results";
import { formatProblems } from "#test/unit/operations/pipeline/fixture-states";
import {
  DRAINED,
  PAIR,
  scriptProbes,
  shareHost,
  summarize,
} from "#test/unit/operations/planning/drain-fixtures";

const createDeployment = usePlannedDeployments();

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
  return scriptProbes(
    session,
    session.endpoints.zones.map(({ name }) => name),
    liveness,
  );
}

/** Returns the options of a change whose verification does not wait. */
function skipWaits(): ChangeOptions {
  const controller = new AbortController();
  return { signal: controller.signal, reporter: { onVerifying: () => controller.abort() } };
}

test("only the second of two drains that do not move the port reports an earlier drain", async () => {
  const session = await open(PAIR);
  for (const status of ["applied", "unchanged"]) {
    const result = await drainGateway(session, "gw1", skipWaits());
    const findings = formatProblems(result.verification?.findings ?? []);
    expect(summarize(result)).toEqual([status, "pending"]);
    expect(findings.some((text) => text.startsWith("an earlier drain of gw1"))).toBe(status === "unchanged");
  }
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
