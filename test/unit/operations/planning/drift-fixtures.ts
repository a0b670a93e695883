/** The manifests and the helpers of the tests of drift. */

import { expect } from "vitest";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Assertion } from "#core/model/transit/assertions";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { combine, setSwitchPort } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";

export const ownedBy = (name: string) => ({ external_ids: { "ovn-ic-apply": name } });
export const ownSwitch =
  (columns = {}): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { ...ownedBy("red"), ...columns });
/** The manifest owns ts1 and the port of az1. The port of az2 has no owner. */
export const OWNED = combine(ownSwitch(), setSwitchPort(1, "ts1-az1", ownedBy("red")));

export const attach = (router: string, port: AttachmentManifest | null = null) => ({
  routers: { [router]: { transit_switches: { ts1: port } } },
});
export const ONLY_AZ1: Manifest = {
  version: 1,
  name: "red",
  transit_switches: { ts1: null },
  zones: { az1: attach("lr1") },
};
export const withPort = (port: AttachmentManifest | null): Manifest => ({
  ...ONLY_AZ1,
  zones: { az1: attach("lr1", port), az2: attach("lr2") },
});

export async function listDrift(
  deployment: PlannedDeployment,
  manifest: Manifest | Manifest[],
  more: ApplyManifestOptions = {},
) {
  const { result, plan } = await deployment.run((session, options) =>
    applyManifest(session, manifest, { ...options, ...more }),
  );
  expect(plan.warnings.map(({ text }) => text)).toEqual(
    expect.arrayContaining(result.drift.map(({ text }) => text)),
  );
  return result.drift.map(
    ({ kind, zone, port, router, manifest: name }) => `${kind} ${zone} ${port || router || name}`,
  );
}

export const UNLISTED = ["unlisted-port az2 ts1-az2"];
export const BLUE = setSwitchPort(2, "ts1-az2", ownedBy("blue"));
export const DIRECTORY = { reportOtherOwners: true };
export const BLUE_MANIFEST: Manifest = { version: 1, name: "blue", zones: { az2: attach("lr2") } };

export const FILTER = { "ic-route-filter-learn": "10.0.2.0/24" };

export const NEW_TENANT = (port: AttachmentManifest | null = null): Manifest => ({
  version: 1,
  name: "new",
  transit_switches: { ts2: null },
  zones: { az1: { routers: { red: { transit_switches: { ts2: port } } } } },
});
export const AWKWARD_NAME = "gw,1:7";

export function removeGateways(...names: string[]): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone: "az1",
    fill: (txn) => {
      const removed = [...txn.rows("Gateway_Chassis")].filter((row) => names.includes(row.chassis_name));
      for (const { _uuid } of txn.find("Logical_Router_Port", "name", "lrp-red-ts2"))
        txn.mutate(
          "Logical_Router_Port",
          _uuid,
          "gateway_chassis",
          "delete",
          removed.map((row) => row._uuid),
        );
    },
  };
}

export const SHARED = { transit_switches: { ts1: { shared: true } } };

/** Gives each router a switch, so that its network can be reached. */
export const addNetworks: FixtureMutation = (fixture) => {
  for (const n of [1, 2] as const) {
    const port = { name: `ls${n}-lr${n}`, type: "router", addresses: ["router"] };
    fixture
      .add(`az${n}.nb`, "Logical_Switch_Port", { ...port, options: { "router-port": `lr${n}-ls1` } })
      .add(`az${n}.nb`, "Logical_Switch", { name: `ls${n}`, ports: [port.name] });
  }
};
export const REACH: Assertion = { from: "az1/lr1", to: "az2/lr2", expect: "reachable" };
export const asserting = (assertions: Assertion[], port: AttachmentManifest | null = null): Manifest => ({
  ...withPort(port),
  transit_switches: { ts1: { assertions } },
});
export const store = (assertion: Assertion) =>
  ownSwitch({
    external_ids: { "ovn-ic-apply": "red", "ovn-ic-assertions-red": JSON.stringify([assertion]) },
  });
export const VIOLATED = ["violated-assertion az1 red"];

export const PRUNE = { ...DIRECTORY, prune: true };
export const editAz1 = (fill: DatabaseEdit<"nb">["fill"]): DatabaseEdit<"nb"> => ({
  database: "nb",
  zone: "az1",
  fill,
});
export const prune = (deployment: PlannedDeployment, manifest: Manifest | Manifest[]) =>
  deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...PRUNE }));
export const MISSING = [{ kind: "missing-router", manifest: "new", zone: "az1", router: "red" }];
