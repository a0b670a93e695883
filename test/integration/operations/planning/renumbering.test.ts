// These scenarios take several plans. The other cases are in test/unit/operations/planning.
import { expect, test } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import {
  AZ2_PORT,
  apply,
  describeSwitch,
  listNetworks,
  NEW,
  OLD,
  selectStranded,
  setNetworks,
  setSwitch,
} from "#test/unit/operations/planning/renumbering-fixtures";

const createBareDeployment = usePlannedDeployments();

const createDeployment = (...mutations: FixtureMutation[]) =>
  createBareDeployment(setSwitch({ other_config: { subnet: OLD } }), ...mutations);

test.each([1, 2])(
  "a run that was interrupted after %i steps is completed with the same addresses",
  async (count) => {
    const deployment = await createDeployment(setNetworks(1, "169.254.100.200/24"));
    const manifest = describeSwitch("100.64.0.0/25");
    const session = await deployment.openSession();
    const { plan } = await applyManifest(session, manifest, { dryRun: true, force: true });
    await session.close();
    await deployment.edit(...plan.steps.slice(0, count).map(({ edit }): DatabaseEdit => edit));
    expect(await apply(deployment, manifest)).toMatchObject({
      targets: ["az1.nb", "az2.nb"].slice(count - 1),
      errors: [],
    });
    expect(listNetworks(deployment)).toEqual(["100.64.0.1/25", "100.64.0.2/25"]);
    expect(Object.keys(deployment.getReservations("ts1"))).toEqual(["100.64.0.1/25", "100.64.0.2/25"]);
  },
);

test("the port of another manifest moves only if both manifests are applied together", async () => {
  const deployment = await createDeployment();
  const blue = describeSwitch(null, [null, {}], "blue");
  await apply(deployment, [describeSwitch(OLD, [{}]), blue], { adopt: true });
  const { state } = deployment;
  expect(selectStranded((await apply(deployment, describeSwitch(NEW, [{}]))).errors)).toEqual([
    expect.stringMatching(AZ2_PORT),
  ]);
  expect((await apply(deployment, blue)).targets).toEqual([]);
  deployment.state = state;
  expect((await apply(deployment, [describeSwitch(NEW, [{}]), blue])).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", "100.64.0.2/24"]);
});

test("a port that IC-NB declares is refused, unless the same change moves or prunes it", async () => {
  const deployment = await createDeployment();
  const declare = (subnet: string, address: string): Manifest => {
    const ports = { vm: { chassis: "gw2", addresses: [`0a:00:00:00:00:09 ${address}`] } };
    return { ...describeSwitch(subnet), transit_switches: { ts1: { other_config: { subnet }, ports } } };
  };
  await apply(deployment, declare(OLD, "169.254.100.9"), { adopt: true });
  const { state } = deployment;
  const listStranded = async (manifest: Manifest, options?: ApplyManifestOptions) => {
    deployment.state = state;
    return selectStranded((await apply(deployment, manifest, options)).errors);
  };
  expect(await listStranded(declare(NEW, "169.254.100.9"))).toEqual([
    expect.stringMatching(/port vm .* 169\.254\.100\.9,/),
  ]);
  expect(await listStranded(declare(NEW, "100.64.0.9"))).toEqual([]);
  expect(await listStranded(describeSwitch(NEW), { prune: true })).toEqual([]);
});

test("a peer's port is refused, and the last zone to follow a forced change is accepted", async () => {
  const deployment = await createDeployment();
  deployment.configuredZones = ["az1"];
  const { errors } = await apply(deployment, describeSwitch(NEW), { zones: ["az1"] });
  expect(selectStranded(errors)).toEqual([expect.stringMatching(/^az2: port ts1-az2 /)]);
  deployment.configuredZones = ["az2"];
  expect((await apply(deployment, describeSwitch(NEW), { zones: ["az2"] })).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", "100.64.0.2/24"]);
});
