// OVN's controller overwrites a requested tunnel key, so a new port requests one only from this project's controller.
import { describe, expect, test } from "vitest";
import { getInitialPortKey } from "#core/sync/plan/index";
import { attachRouter } from "#operations/attach/attach-router";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { ChangeResult, ChangeSession } from "#operations/pipeline/index";
import { SimulatedDeployment } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { runOvn } from "#test/harness/analysis/fixture-mutations";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = cacheDeployments(useRuleDeployments());

const PORT = "lsp-ts1-az1-red";
const OPTIONS = { dryRun: true, force: true };
const MANIFEST: Manifest = {
  version: 1,
  name: "red",
  zones: { az1: { routers: { red: { transit_switches: { ts1: null } } } } },
};

describe.each<[string, (session: ChangeSession) => Promise<ChangeResult>]>([
  ["attach", (session) => attachRouter(session, { zone: "az1", router: "red", transit: "ts1" }, OPTIONS)],
  ["apply", (session) => applyManifest(session, [MANIFEST], OPTIONS)],
])("%s", (_, join) => {
  /** Returns the options of the new switch port before a controller has changed them. */
  async function planPortOptions(...mutations: FixtureMutation[]) {
    const deployment = (await createDeployment()).reset(addRouter("az1", "red"), ...mutations);
    const { plan } = await join(await deployment.openSession());
    const simulation = new SimulatedDeployment(deployment.state);
    for (const { edit } of plan.steps) await simulation.apply(edit);
    const view = simulation.getState().loadedZones.get("az1")?.view;
    return Object.fromEntries(view?.nbIndexes.switchPortByName.get(PORT)?.options ?? []);
  }

  test("requests the hashed key in a zone with this project's controller", async () => {
    expect(await planPortOptions()).toHaveProperty(
      "requested-tnl-key",
      String(getInitialPortKey("ts1", PORT)),
    );
  });

  test("requests no key in a zone with OVN's controller", async () => {
    expect(await planPortOptions(runOvn("26.03.0"))).toEqual({ "router-port": "lrp-red-ts1" });
  });
});
