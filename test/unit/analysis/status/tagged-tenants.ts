/** The tenants red and blue, which share ts1 and are separated by route tags. */
import { selectDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { noChange } from "../doctor/cases/mutations.ts";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";

/** Red has the routers r1-1 and r2-1, and blue has r1-2 and r2-2. The controllers converge after `mutate`. */
export async function buildTaggedTenants(mutate: FixtureMutation = noChange): Promise<DeploymentState> {
  const buildRouters = (n: number) =>
    ["red", "blue"].map((tag, i) => ({
      networks: [`10.${i + 1}.${n}.1/24`],
      transitOptions: { "ic-route-tag": tag, "ic-route-learn-tag-rules": `allow:${tag}` },
    }));
  const fixture = buildHubFixture({ 1: buildRouters(1), 2: buildRouters(2) });
  mutate(fixture);
  return (await convergeFixture(fixture)).getState();
}

export const selectRed = (deployment: DeploymentState) =>
  selectDomains(deployment, { routers: ["az1/r1-1"] });
