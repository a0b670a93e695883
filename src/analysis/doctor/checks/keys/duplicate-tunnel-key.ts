import { getOwnerName, getSbDatapathKeys } from "#analysis/doctor/facts/keys/tunnel-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import { icSbctlFix } from "#analysis/fixes/fixes";
import type { RowRef } from "#core/model/index";
import { findSwitchForTransitSwitch } from "#core/model/index";
import { isRouterDatapathType } from "#core/model/tables/southbound-enumerations";
import type { DatapathBinding } from "#core/schema/ic-sb";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { listKeyOwners } from "#core/sync/plan/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** Newer IC-SB schemas do not require unique tunnel keys, and OVN's controller does not repair a duplicate. */
export const duplicateTunnelKey = defineCheck({
  code: "IC0809",
  name: "duplicate-tunnel-key",
  subject: "interconnection",
  severity: "error",
  title: "two transit switches or routers have the same tunnel key in IC-SB",
  *find(deployment) {
    const { ic } = deployment;
    for (const key of ic.icSbIndexes.datapathByKey.keys()) {
      const owners = listKeyOwners(ic, Number(key));
      if (owners.length < 2) continue;
      const toRef = (row: DatapathBinding): RowRef => ({
        database: "icSb",
        table: "Datapath_Binding",
        uuid: row._uuid,
        name: getOwnerName(ic, row),
      });
      const holder = owners.find((row) => hasKeyInAllZones(deployment, row));
      const duplicates = owners
        .filter((row) => row !== holder)
        .map(toRef)
        .sort((left, right) => (left.name < right.name ? -1 : 1));
      if (holder === undefined) {
        yield {
          zone: null,
          text: `${duplicates.map(({ name }) => name).join(" and ")} have the same tunnel key ${key} in IC-SB: traffic can be lost or reach the wrong network`,
          rows: duplicates,
          key: [String(key)],
          fix: [
            {
              ...releaseKeyFix("DATAPATH"),
              placeholders: ["DATAPATH"],
              condition: `DATAPATH is the row that should get a new key: ${duplicates.map(({ name, uuid }) => `${uuid} (${name})`).join(" or ")}`,
            },
          ],
        };
        continue;
      }
      for (const duplicate of duplicates)
        yield {
          zone: null,
          text: `${duplicate.name} has tunnel key ${key} in IC-SB, which ${getOwnerName(ic, holder)} already uses: the traffic of ${duplicate.name} between zones is lost`,
          rows: [duplicate],
          fix: [releaseKeyFix(duplicate.uuid)],
        };
    }
  },
});

/** Deletes a datapath. The controller that holds the IC-SB lock recreates it with a free key. */
function releaseKeyFix(datapath: string): Fix {
  return icSbctlFix("--if-exists", "destroy", "Datapath_Binding", datapath);
}

/** Checks whether ovn-northd has assigned a datapath its key in every zone. Returns false if a zone was not read. */
function hasKeyInAllZones({ zones }: DeploymentState, datapath: DatapathBinding): boolean {
  return (
    zones.size > 0 &&
    [...zones.values()].every((zone) => {
      if (!isLoaded(zone)) return false;
      const { view } = zone;
      const row = isRouterDatapathType(datapath.type)
        ? [...view.nb.Logical_Router].find(
            (router) => TRANSIT_ROUTER_OPTION.get(router) === getOwnerName(view, datapath),
          )
        : findSwitchForTransitSwitch(view, datapath.transit_switch);
      return getSbDatapathKeys(view).get(row?._uuid ?? "") === Number(datapath.tunnel_key);
    })
  );
}
