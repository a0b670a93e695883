/** Builds the inputs of the manifest checks for az1 of a `DeploymentFixture`. */
import type { ZoneRequest } from "#operations/manifest/apply-zone";
import type { ZoneManifest } from "#operations/manifest/index";
import { listDesiredAttachments } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";

/** @param sections the section for az1 in each manifest, by manifest name */
export function buildRequest(sections: Record<string, ZoneManifest>): ZoneRequest {
  const specs = new Map(Object.entries(sections));
  return {
    zone: "az1",
    specs,
    attachments: listDesiredAttachments(specs),
    prune: false,
    defaultGateways: [],
  };
}

/** Builds the section of a zone that attaches one router. */
export const attach = (
  router: string,
  transitSwitch: string,
  port: AttachmentManifest = {},
): ZoneManifest => ({
  routers: { [router]: { transit_switches: { [transitSwitch]: port } } },
});

/** Sets keys of `external_ids` on a row. */
export const mark =
  (
    database: "ic.nb" | "az1.nb",
    table: string,
    name: string,
    external_ids: Record<string, string>,
  ): FixtureMutation =>
  (fixture) =>
    fixture.set(database, table, name, { external_ids });

export const ownPort = (owner: string) =>
  mark("az1.nb", "Logical_Switch_Port", "ts1-az1", { "ovn-ic-apply": owner });
export const ownSwitch = (owner: string) => mark("ic.nb", "Transit_Switch", "ts1", { "ovn-ic-apply": owner });
export const ownGroup = (owner: string) =>
  mark("az1.nb", "HA_Chassis_Group", "group1", { "ovn-ic-apply": owner });
export const shareSwitch = mark("ic.nb", "Transit_Switch", "ts1", { "ovn-ic-shared": "true" });

/** Makes a port outside the interconnection use the group of `assignGroup`. */
export const shareGroup: FixtureMutation = (fixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { ha_chassis_group: "group1" });
