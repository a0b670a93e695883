/**
 * Registers local chassis as IC-SB gateways if they have `is-interconn` set. Also creates an SB chassis with
 * `is-remote` set for each gateway in another zone. Work keys are chassis or gateway names.
 */

import { isRemoteChassis } from "#core/model/gateways/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { chassisRef, icGatewayRef, isOptionChanged, oldAndNewRows } from "#core/model/index";
import type { Gateway, Encap as IcEncap } from "#core/schema/ic-sb";
import { ENCAP_FILTER_OPTION, IS_INTERCONN_KEY, IS_REMOTE_KEY, STRICT_OPTION } from "#core/schema/keys/index";
import type { Chassis, Encap } from "#core/schema/sb";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Plan, Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, reconcileRows, updateRow } from "#core/sync/plan/index";
import { copyValue } from "#core/util/enumeration";
import { reportReclaimedRow } from "../shared/diagnostics.ts";
import { createKeyListMapper } from "../shared/quota.ts";
import type { Rejection } from "../shared/rejection.ts";
import { describeRejection } from "../shared/rejection.ts";
import {
  describeReservation,
  isChassisNameReserved,
  listChangedReservations,
} from "./chassis-reservations.ts";
import {
  checkTunnelAddress,
  findChassisAffectedByGateway,
  findChassisByTunnelAddress,
  findExactEncaps,
  findGatewaysAffectedByChassis,
  findGatewaysByTunnelAddress,
  findSurvivingEncap,
  GATEWAY_QUOTA,
  isTunnelEndpointFree,
} from "./gateway-guards.ts";
import { findLocalChassisByAddress, getGatewayIndexes } from "./tables.ts";

type AnyEncap = Pick<IcEncap | Encap, "type" | "ip" | "options">;

export const gatewayReconciler: Reconciler = {
  name: "gateways",
  writes: ["icSb", "sb"],
  dependsOnLeader: false,
  watches: {
    nb: {
      NB_Global: (change, view) =>
        [STRICT_OPTION, ENCAP_FILTER_OPTION, GATEWAY_QUOTA.option].some((key) => isOptionChanged(change, key))
          ? ALL_KEYS
          : listChangedReservations(change).flatMap(({ name, addresses }) => [
              name,
              ...findGatewaysByTunnelAddress(
                view,
                addresses.map((ip) => ({ ip })),
              ),
            ]),
    },
    sb: {
      Chassis: (change, view) => [
        ...listNames(oldAndNewRows(change)),
        ...findGatewaysAffectedByChassis(view, change),
        ...keysForGateways(
          view,
          ...oldAndNewRows(change).map((chassis) => listQuotaCompetitors(view, chassis)),
        ),
      ],
      Encap: (change, view) => [
        ...listNames(
          oldAndNewRows(change).flatMap((encap) => [
            ...getGatewayIndexes(view).sbChassisByEncap.find(encap._uuid),
          ]),
        ),
        ...findGatewaysByTunnelAddress(view, oldAndNewRows(change)),
      ],
    },
    icSb: {
      Gateway: (change, view, batch) => [
        ...listNames(oldAndNewRows(change)),
        ...keysForGateways(view, ...GATEWAY_QUOTA.findRowsAffectedByChange(view, change, batch)),
        ...findChassisAffectedByGateway(view, change),
      ],
      Encap: (change, view) => [
        ...listNames(
          oldAndNewRows(change).flatMap((encap) => [...view.icSbIndexes.gatewayByEncap.find(encap._uuid)]),
        ),
        ...findChassisByTunnelAddress(view, oldAndNewRows(change)),
        ...findGatewaysByTunnelAddress(view, oldAndNewRows(change)),
      ],
    },
  },
  *keys(view) {
    yield* listNames(view.sb.Chassis);
    for (const gateway of view.icSb.Gateway)
      if (!view.sbIndexes.chassisByName.has(gateway.name)) yield gateway.name;
  },
  plan(name, view, plan) {
    if (view.zone === null) return;
    const chassis = view.sbIndexes.chassisByName.get(name);
    const gateway = view.icSbIndexes.gatewayByName.get(name);
    if (
      gateway !== undefined &&
      gateway.availability_zone !== view.zone &&
      !shouldReclaim(view, plan, gateway)
    ) {
      planRemoteChassis(view, plan, gateway, chassis);
      return;
    }
    if (chassis !== undefined && isRemoteChassis(chassis)) {
      const why = `gateways: no other zone has a gateway ${name}`;
      const mayBeHeld = () => gateway === undefined && mayGatewayReturn(view, plan, chassis);
      plan.delete("sb", "Chassis", chassis, { why, mayBeHeld });
    }
    planLocalGateway(view, plan, chassis, gateway);
  },
};

/**
 * Checks whether the gateway of a remote chassis can be registered again and would be accepted. It cannot if
 * another gateway has its tunnel address, for example after the host was reinstalled under a new name.
 */
function mayGatewayReturn(view: ZoneView, plan: Plan, chassis: Chassis): boolean {
  const encaps = view.sb.Encap.follow(chassis.encaps);
  return (
    !isChassisNameReserved(view, chassis.name) &&
    encaps.every((encap) => findExactEncaps(view, encap).length === 0) &&
    encaps.some((encap) => checkTunnelAddress(view, plan, encap, chassisRef(chassis)) === null)
  );
}

/**
 * Checks whether an IC-SB gateway was reassigned to another zone although its chassis is still in this zone.
 * If so, reports the reassignment.
 */
function shouldReclaim(view: ControllerView, plan: Plan, gateway: Gateway): boolean {
  const chassis = view.sbIndexes.chassisByName.get(gateway.name);
  if (!view.isReassigned(gateway) || chassis === undefined || isRemoteChassis(chassis)) return false;
  if (!IS_INTERCONN_KEY.get(chassis)) return false;
  reportReclaimedRow(view, plan, icGatewayRef(gateway), gateway, `Chassis ${chassis.name} is local`);
  return true;
}

/**
 * Takes the chassis of a remote gateway, and returns all gateways that count toward the same zone's quota.
 * When the quota is applied, gateways that already have an SB chassis have priority.
 */
function listQuotaCompetitors(view: ZoneView, { name }: Chassis): readonly Gateway[] {
  const gateway = view.icSbIndexes.gatewayByName.get(name);
  return gateway === undefined ? [] : GATEWAY_QUOTA.listCompetingRows(view, gateway.availability_zone);
}

const keysForGateways = createKeyListMapper((_, gateway: Gateway) => [gateway.name]);

function listNames(rows: Iterable<{ readonly name: string }>): string[] {
  return Array.from(rows, ({ name }) => name);
}

function planLocalGateway(
  view: ControllerView,
  plan: Plan,
  chassis: Chassis | undefined,
  gateway: Gateway | undefined,
): void {
  const wanted = chassis !== undefined && IS_INTERCONN_KEY.get(chassis) ? chassis : undefined;
  const encaps = view.sb.Encap.follow(wanted?.encaps ?? []);
  if (wanted !== undefined && encaps.length === 0) {
    warnNoEncap(plan, chassisRef(wanted));
    return;
  }
  if (wanted === undefined || view.zone === null) {
    if (gateway === undefined) return;
    if (chassis === undefined && keepsStoppedGateway(view, gateway)) return;
    plan.delete("icSb", "Gateway", gateway, {
      why: `gateways: no local chassis ${gateway.name} with is-interconn`,
    });
    return;
  }
  const why = `gateways: Chassis ${wanted.name} has is-interconn`;
  const current = view.icSb.Encap.follow(gateway?.encaps ?? []);
  const possible = filterSupportedEncaps(view, plan, "icSb", encaps, chassisRef(wanted));
  if (possible.length === 0) return;
  const free = possible.filter(
    (encap) =>
      current.some((existing) => isSameEncap(existing, encap)) ||
      isTunnelEndpointFree(view, plan, encap, wanted),
  );
  // If all tunnel endpoints of the chassis are already in use, write them anyway, so that the server rejects
  // the transaction and the error is reported.
  const usable = free.length > 0 ? free : possible;
  const uuids = usable.map((encap) => {
    const same =
      current.find((candidate) => isSameEncap(candidate, encap)) ?? findSurvivingEncap(view, encap);
    const columns = {
      type: copyValue(encap.type),
      ip: encap.ip,
      options: encap.options,
      gateway_name: wanted.name,
    };
    if (same === undefined) return plan.insert("icSb", "Encap", columns, { why });
    updateRow(view, plan, "icSb", "Encap", same, { columns, why });
    return same._uuid;
  });
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Gateway",
    existing: gateway === undefined ? [] : [gateway],
    matchKeys: () => [""],
    deletionReason: () => why,
    desired: [
      {
        keys: [""],
        columns: {
          name: wanted.name,
          hostname: wanted.hostname,
          availability_zone: view.zone,
          encaps: uuids,
        },
        why,
      },
    ],
  });
}

/**
 * Checks whether a gateway stays registered without its chassis. Under RBAC, the row is what prevents other zones
 * from registering the reserved name and addresses. The row is not kept if a local chassis has taken over one of
 * the addresses, because that chassis could then not be registered either.
 */
function keepsStoppedGateway(view: ZoneView, gateway: Gateway): boolean {
  if (!view.hasRbac || !isChassisNameReserved(view, gateway.name)) return false;
  const encaps = view.icSb.Encap.follow(gateway.encaps);
  return encaps.every(({ ip }) => findLocalChassisByAddress(view, ip) === undefined);
}

function planRemoteChassis(view: ZoneView, plan: Plan, gateway: Gateway, chassis: Chassis | undefined): void {
  const why = `gateways: IC-SB Gateway ${gateway.name} of another zone`;
  if (chassis !== undefined && !isRemoteChassis(chassis)) {
    // The gateway is registered under this zone's former name. The availability zone reconciler reports that
    // problem.
    if (view.isOwnGateway(gateway)) return;
    plan.warn({
      reason: "gateway-name-taken",
      text: `local chassis ${chassis.name} has the same name as a remote gateway: rename one of them`,
      subject: chassisRef(chassis),
      decidedBy: icGatewayRef(gateway),
    });
    return;
  }
  const encaps = view.icSb.Encap.follow(gateway.encaps);
  if (encaps.length === 0) {
    warnNoEncap(plan, icGatewayRef(gateway));
    return;
  }
  const subject = icGatewayRef(gateway);
  const rejection = checkRemoteGateway(view, plan, gateway);
  const rejections = encaps.map((encap) => rejection ?? checkTunnelAddress(view, plan, encap, subject));
  const allowed = encaps.filter((_, i) => rejections[i] === null);
  if (allowed.length === 0) {
    const reasons = [...new Set(rejections.flatMap((reason) => reason ?? []).map(describeRejection))].join(
      " and ",
    );
    if (chassis !== undefined) plan.delete("sb", "Chassis", chassis, { why: `${why} is ${reasons}` });
    return;
  }
  const usable = filterSupportedEncaps(view, plan, "sb", allowed, subject);
  if (usable.length === 0) return;
  const current = view.sb.Encap.follow(chassis?.encaps ?? []);
  const uuids = usable.map((encap) => {
    const same = current.find((candidate) => isSameEncap(candidate, encap));
    const columns = {
      type: copyValue(encap.type),
      ip: encap.ip,
      options: encap.options,
      chassis_name: gateway.name,
    };
    if (same === undefined) return plan.insert("sb", "Encap", columns, { why });
    updateRow(view, plan, "sb", "Encap", same, { columns, why });
    return same._uuid;
  });
  reconcileRows(view, plan, {
    database: "sb",
    table: "Chassis",
    existing: chassis === undefined ? [] : [chassis],
    matchKeys: () => [""],
    deletionReason: () => why,
    desired: [
      {
        keys: [""],
        columns: { name: gateway.name, hostname: gateway.hostname, encaps: uuids },
        mapKeys: { other_config: { [IS_REMOTE_KEY.name]: "true" } },
        why,
      },
    ],
  });
}

/** Checks that a remote gateway's name is not reserved, and applies the quota. Returns null if it is allowed. */
function checkRemoteGateway(view: ZoneView, plan: Plan, gateway: Gateway): Rejection | null {
  const subject = icGatewayRef(gateway);
  if (isChassisNameReserved(view, gateway.name)) {
    const reserved = describeReservation(view, gateway.name);
    const text = `Gateway ${gateway.name} of another zone: the name ${reserved.text}; ignoring it`;
    plan.reject({ ...reserved, text, subject });
    return reserved;
  }
  const rejection = GATEWAY_QUOTA.check(view, plan, gateway);
  if (rejection !== null)
    plan.explain?.({ ...rejection, text: `remote gateway ${gateway.name} is ignored`, subject });
  return rejection;
}

function isSameEncap(a: AnyEncap, b: AnyEncap): boolean {
  return a.type === b.type && a.ip === b.ip;
}

function filterSupportedEncaps<E extends AnyEncap>(
  view: ZoneView,
  plan: Plan,
  database: "icSb" | "sb",
  encaps: E[],
  subject: RowRef,
): E[] {
  return encaps.filter((encap) => {
    if (view.allowsEnumValue(database, "Encap", "type", encap.type)) return true;
    const text = `${subject.table} ${subject.name}: ignoring encapsulation type ${encap.type}: not supported by the server's schema`;
    plan.warn({ reason: "encap-type-unknown", text, subject });
    return false;
  });
}

function warnNoEncap(plan: Plan, subject: RowRef): void {
  plan.warn({
    reason: "no-encap",
    text: `${subject.table} ${subject.name} has no encapsulation and is ignored`,
    subject,
  });
}
