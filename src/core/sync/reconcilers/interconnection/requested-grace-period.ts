/**
 * Publishes on the zone's IC-SB gateways how long its cron job needs to register in a recreated IC-SB. Gateways
 * carry the value because RBAC lets a zone write them, and because every zone that forwards traffic has one.
 * Work keys are gateway names.
 */
import type { ZoneView } from "#core/model/index";
import { getRequestedGraceSeconds, isOptionChanged, oldAndNewRows } from "#core/model/index";
import { CONTROLLER_MODE_KEY, CRON_INTERVAL_KEY, REQUESTED_GRACE_KEY } from "#core/schema/keys/index";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";

export const requestedGracePeriodReconciler: Reconciler = {
  name: "requested-grace-period",
  writes: ["icSb"],
  dependsOnLeader: false,
  // An update must not share a transaction with the deletion of the gateway.
  runsLast: true,
  watches: {
    nb: {
      NB_Global: (change) =>
        [CONTROLLER_MODE_KEY, CRON_INTERVAL_KEY].some((key) => isOptionChanged(change, key)) ? ALL_KEYS : [],
    },
    icSb: { Gateway: (change) => oldAndNewRows(change).map(({ name }) => name) },
  },
  keys: listOwnGatewayNames,
  plan(name, view, plan) {
    const gateway = view.icSbIndexes.gatewayByName.get(name);
    if (gateway === undefined || gateway.availability_zone !== view.zone) return;
    const seconds = getRequestedGraceSeconds(view);
    updateRow(view, plan, "icSb", "Gateway", gateway, {
      columns: {},
      mapKeys: { external_ids: { [REQUESTED_GRACE_KEY.name]: seconds?.toString() ?? null } },
      why: "interconnection: request a grace period for the zone's cron job",
    });
  },
};

function listOwnGatewayNames({ icSbIndexes, zone }: ZoneView): string[] {
  return icSbIndexes.gatewayByZone.find(zone).map(({ name }) => name);
}
