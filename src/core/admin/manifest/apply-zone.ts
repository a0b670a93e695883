/**
 * Plans the NB edits for a zone of a manifest: options, HA chassis groups and router attachments. Rows
 * created from a manifest carry `MANAGED_MARKER`, and only those are pruned.
 */
import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import { ensureAttachment, ensureLocalSwitch, findAttachment, removeAttachment } from "../attach.ts";
import type { DatabaseEdit } from "../edit.ts";
import { PreconditionError } from "../edit.ts";
import { diffGateways } from "../gateways.ts";
import type { AttachmentManifest, ZoneManifest } from "./manifest.ts";
import { isManaged, MANAGED_MARKER } from "./manifest.ts";

type NbTransaction = Transaction<Schemas["nb"]>;

/** A router's attachment to a transit switch, as declared in the manifest. */
export interface DesiredAttachment {
  readonly router: string;
  readonly transitSwitch: string;
  readonly spec: AttachmentManifest;
}

export function listDesiredAttachments(manifest: ZoneManifest | null): DesiredAttachment[] {
  return Object.entries(manifest?.routers ?? {}).flatMap(([router, declared]) =>
    Object.entries(declared?.transit_switches ?? {}).flatMap(([transitSwitch, specs]) =>
      [specs].flat().map((spec) => ({ router, transitSwitch, spec: spec ?? {} })),
    ),
  );
}

/** @param transitSwitches the transit switches that exist or are about to be created */
export function planZoneApply(
  zone: string,
  manifest: ZoneManifest | null,
  transitSwitches: ReadonlySet<string>,
  prune: boolean,
): DatabaseEdit<"nb"> {
  const { options = {}, routers = {}, ha_chassis_groups: groups = {} } = manifest ?? {};
  const attachments = listDesiredAttachments(manifest);
  return {
    database: "nb",
    zone,
    prerequisite: (txn) => {
      for (const { transitSwitch } of attachments)
        if (transitSwitches.has(transitSwitch)) ensureLocalSwitch(txn, transitSwitch);
    },
    fill: (txn) => {
      for (const { _uuid } of txn.rows("NB_Global"))
        for (const [key, value] of Object.entries(options))
          txn.setKey("NB_Global", _uuid, "options", key, value);
      for (const [name, declared] of Object.entries(routers)) {
        const [router] = txn.find("Logical_Router", "name", name);
        if (router === undefined)
          throw new PreconditionError(
            `router ${name} not found in zone ${zone}; create it with: ovn-nbctl lr-add ${name}`,
          );
        for (const [key, value] of Object.entries(declared?.options ?? {}))
          txn.setKey("Logical_Router", router._uuid, "options", key, value);
      }
      for (const [name, chassis] of Object.entries(groups)) applyChassisGroup(txn, name, chassis ?? {});
      if (prune) pruneAttachments(txn, attachments);
      for (const desired of attachments) applyAttachment(txn, desired, attachments);
    },
  };
}

/**
 * Deletes unused managed HA chassis groups. This needs a separate transaction, because the server refuses to
 * delete a group in the transaction that removes the last port that refers to it.
 *
 * @param before the result of `planZoneApply`
 */
export function planChassisGroupPrune(
  before: DatabaseEdit<"nb">,
  manifest: ZoneManifest | null,
): DatabaseEdit<"nb"> {
  return {
    database: "nb",
    zone: before.zone,
    prerequisite: (txn) => {
      before.prerequisite?.(txn);
      before.fill(txn);
    },
    fill: (txn) => pruneChassisGroups(txn, manifest?.ha_chassis_groups ?? {}),
  };
}

function applyAttachment(
  txn: NbTransaction,
  desired: DesiredAttachment,
  all: readonly DesiredAttachment[],
): void {
  const { router, transitSwitch, spec } = desired;
  const { router_port: name, gateway_chassis: chassis, ha_chassis_group: group } = spec;
  const { ports } = findAttachment(txn, router, transitSwitch);
  const other = ports.find(
    (port) => !all.some((one) => matchesAttachment(one, router, transitSwitch, port.router.name)),
  );
  if (other !== undefined && !ports.some((port) => port.router.name === name))
    throw new PreconditionError(
      `router ${router} is already attached to ${transitSwitch} through port ${other.router.name}, but the manifest expects port ${name}; run ovn-icctl detach first`,
    );
  const port = ensureAttachment(txn, {
    router,
    transitSwitch,
    routerPort: name ?? `lrp-${router}-${transitSwitch}`,
    isNamed: name !== undefined,
    switchPort: spec.switch_port ?? `lsp-${transitSwitch}-${router}`,
    networks: spec.networks ?? null,
    mac: spec.mac ?? null,
    gateways:
      chassis === undefined
        ? null
        : Object.entries(chassis).map(([one, priority]) => ({ chassis: one, priority })),
    suggested: [],
    options: new Map(Object.entries(spec.options ?? {})),
    routes: false,
  });
  if (port.isNew) txn.setKey("Logical_Switch_Port", port.switchPort, "external_ids", ...MANAGED_MARKER);
  if (group === undefined) return;
  const [known] = txn.find("HA_Chassis_Group", "name", group);
  if (known === undefined)
    throw new PreconditionError(`ha_chassis_group ${group} not found in the manifest or in the zone`);
  txn.update("Logical_Router_Port", port.routerPort, { ha_chassis_group: known._uuid });
}

/**
 * Whether a declared attachment refers to a router port. An attachment without `router_port` matches any
 * port.
 */
function matchesAttachment(
  one: DesiredAttachment,
  router: string,
  transitSwitch: string,
  port: string,
): boolean {
  const name = one.spec.router_port ?? port;
  return one.router === router && one.transitSwitch === transitSwitch && name === port;
}

function pruneAttachments(txn: NbTransaction, kept: readonly DesiredAttachment[]): void {
  for (const { router, transitSwitch, port, isKept } of [...listExistingAttachments(txn, kept)])
    if (!isKept) removeAttachment(txn, router, transitSwitch, port);
}

interface ExistingAttachment {
  readonly router: string;
  readonly transitSwitch: string;
  /** The name of the router port. */
  readonly port: string;
  /**
   * Whether the attachment survives pruning, because it is in the manifest or was not created from a
   * manifest.
   */
  readonly isKept: boolean;
}

function* listExistingAttachments(
  txn: NbTransaction,
  desired: readonly DesiredAttachment[],
): Generator<ExistingAttachment> {
  const routers = new Map(
    [...txn.rows("Logical_Router")].flatMap(({ name, ports }) => ports.map((uuid) => [uuid, name])),
  );
  for (const { other_config, ports } of txn.rows("Logical_Switch")) {
    const transitSwitch = other_config.get("interconn-ts");
    if (transitSwitch === undefined) continue;
    for (const uuid of ports) {
      const { options, external_ids } = txn.get("Logical_Switch_Port", uuid) ?? {};
      const [behind] = txn.find("Logical_Router_Port", "name", options?.get("router-port") ?? "");
      const router = behind && routers.get(behind._uuid);
      if (behind === undefined || router === undefined) continue;
      const { name: port } = behind;
      const isKept =
        !isManaged(external_ids) ||
        desired.some((one) => matchesAttachment(one, router, transitSwitch, port));
      yield { router, transitSwitch, port, isKept };
    }
  }
}

function applyChassisGroup(
  txn: NbTransaction,
  name: string,
  desired: Readonly<Record<string, number>>,
): void {
  const [known] = txn.find("HA_Chassis_Group", "name", name);
  const uuid =
    known?._uuid ??
    txn.insert("HA_Chassis_Group", { name, external_ids: Object.fromEntries([MANAGED_MARKER]) });
  const now = (known?.ha_chassis ?? []).flatMap((one) => txn.get("HA_Chassis", one) ?? []);
  const gateways = Object.entries(desired).map(([chassis, priority]) => ({ chassis, priority }));
  const { left, kept, missing } = diffGateways(now, gateways);
  if (left.length > 0) txn.mutate("HA_Chassis_Group", uuid, "ha_chassis", "delete", left);
  for (const [one, priority] of kept) txn.update("HA_Chassis", one, { priority });
  for (const { chassis: chassis_name, priority } of missing) {
    const made = txn.insert("HA_Chassis", { chassis_name, priority });
    txn.mutate("HA_Chassis_Group", uuid, "ha_chassis", "insert", [made]);
  }
}

function pruneChassisGroups(txn: NbTransaction, kept: NonNullable<ZoneManifest["ha_chassis_groups"]>): void {
  // Collect the ports from the routers instead of from the port table, because a removed port stays in that
  // table until the server garbage-collects it.
  const ports = [...txn.rows("Logical_Router")].flatMap((router) => router.ports);
  const used = new Set(ports.map((uuid) => txn.get("Logical_Router_Port", uuid)?.ha_chassis_group));
  for (const { _uuid, name, external_ids } of [...txn.rows("HA_Chassis_Group")]) {
    if (isManaged(external_ids) && !used.has(_uuid) && !Object.hasOwn(kept, name))
      txn.delete("HA_Chassis_Group", _uuid);
  }
}
