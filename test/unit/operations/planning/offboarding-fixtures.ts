import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { DeploymentFactory, PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter } from "#test/harness/deployment/planned-deployment";

export const attach = (router: string, transit: string) => ({
  routers: { [router]: { transit_switches: { [transit]: null } } },
});
export const RED: Manifest = {
  version: 1,
  name: "red",
  transit_switches: { ts2: null },
  zones: { az1: attach("red", "ts2"), az2: attach("red", "ts2") },
};
export const DELETE = { delete: true };

export const apply = (deployment: PlannedDeployment, manifest: Manifest, more: ApplyManifestOptions = {}) =>
  deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...more }));

/** Creates a deployment, and applies `RED`. */
export async function onboard(createDeployment: DeploymentFactory): Promise<PlannedDeployment> {
  const deployment = await createDeployment(addRouter("az1", "red"), addRouter("az2", "red"));
  await apply(deployment, RED);
  return deployment;
}
