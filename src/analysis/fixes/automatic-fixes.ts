/**
 * Builders for the fixes that `doctor --fix` applies. Each builder returns a command together with the
 * equivalent edit.
 * An automatic fix must never cause a loss of traffic or configuration. It must not rename a row, delete a
 * row that other rows depend on, replace a set, choose between two zones, change a filter or a policy, or
 * change where NAT applies. If a check cannot rule out these effects, the check must return a command without
 * an edit.
 */

import type { Transaction } from "ovsdb-client-ts";
import { FIRST_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import type { Schemas } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { ConflictError } from "#core/model/tables/database-edit";
import type { DatapathBinding } from "#core/schema/ic-sb";
import type {
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
} from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import type { Fix } from "#core/util/problem";
import { icSbctlFix, nbctlFix, sbctlFix } from "./fixes.ts";
import type { NbWrite } from "./nb-writes.ts";
import { changeElement, nbCommand } from "./nb-writes.ts";

/**
 * The property key under which a fix stores its edit. The key is a symbol, so that the edit is omitted from
 * JSON output.
 */
const EDIT = Symbol("edit");

interface AutomaticFix extends Fix {
  /** `condition` is the one with which the command was built. The validation of the change checks it. */
  readonly [EDIT]?: { readonly edit: DatabaseEdit; readonly condition: string | undefined };
}

/**
 * Returns the edits that fix a finding. Returns an empty list if any command in the fix must be run manually.
 */
export function listFixEdits(fix: readonly AutomaticFix[]): DatabaseEdit[] {
  // Only the operator can confirm a condition that a check has added.
  const edits = fix.flatMap(({ condition, [EDIT]: built }) =>
    built !== undefined && condition === built.condition ? built.edit : [],
  );
  return edits.length === fix.length ? edits : [];
}

/**
 * Removes the edit and the option `--yes` from a command that has a placeholder. The operator must choose the
 * object, and must see the plan for that choice before anything is written. Other commands are returned unchanged.
 */
export function requireReviewOfPlaceholders(fix: AutomaticFix): Fix {
  if (fix.placeholders === undefined) return fix;
  const { [EDIT]: _edit, ...command } = fix;
  return fix.argv.includes("--yes")
    ? { ...command, argv: fix.argv.filter((word) => word !== "--yes") }
    : command;
}

function withEdit(command: Fix, edit: DatabaseEdit): AutomaticFix {
  return { ...command, [EDIT]: { edit, condition: command.condition } };
}

function buildNbFix(zone: string, write: NbWrite, fill: (txn: Transaction<Schemas["nb"]>) => void): Fix {
  const edit: DatabaseEdit<"nb"> = { database: "nb", zone, fill };
  return withEdit(nbctlFix(zone, [write]), edit);
}

/** Stops an edit whose precondition no longer holds, so that the checks run again. */
function requireUnchanged(isUnchanged: boolean): void {
  if (!isUnchanged) throw new ConflictError("the database changed after the checks ran");
}

/** Returns whether the given columns have the same values in two versions of a row. */
function hasSameColumns<R>(before: R, now: R, columns: readonly (keyof R)[]): boolean {
  return columns.every((column) => String(before[column]) === String(now[column]));
}

/**
 * Removes a key from the `other_config` of a switch.
 *
 * @param record how the command refers to the row
 */
export function removeSwitchKeyFix(zone: string, uuid: string, key: string, record: string): Fix {
  return buildNbFix(zone, changeElement("remove", "Logical_Switch", record, "other_config", key), (txn) => {
    for (const row of txn.rows("Logical_Switch"))
      if (row._uuid === uuid) txn.removeKey("Logical_Switch", row._uuid, "other_config", key);
  });
}

/**
 * Configures a switch port to use its router port's addresses. The switch port must not have any addresses
 * yet.
 */
export function useRouterAddressesFix(zone: string, { _uuid, name }: LogicalSwitchPort): Fix {
  return buildNbFix(zone, nbCommand("lsp-set-addresses", [name, "router"]), (txn) => {
    requireUnchanged(txn.get("Logical_Switch_Port", _uuid)?.addresses.length === 0);
    txn.verify("Logical_Switch_Port", _uuid, ["addresses"]);
    txn.update("Logical_Switch_Port", _uuid, { addresses: ["router"] });
  });
}

export function assignFirstGatewayFix(
  zone: string,
  router: LogicalRouter,
  port: LogicalRouterPort,
  chassis: string,
): Fix {
  const routerColumns = ["nat", "load_balancer", "load_balancer_group"] as const;
  const portColumns = ["gateway_chassis", "ha_chassis_group"] as const;
  const priority = FIRST_GATEWAY_PRIORITY;
  return buildNbFix(
    zone,
    nbCommand("lrp-set-gateway-chassis", [port.name, chassis, String(priority)]),
    (txn) => {
      const routerNow = txn.get("Logical_Router", router._uuid);
      const portNow = txn.get("Logical_Router_Port", port._uuid);
      requireUnchanged(routerNow !== undefined && hasSameColumns(router, routerNow, routerColumns));
      requireUnchanged(portNow !== undefined && hasSameColumns(port, portNow, portColumns));
      txn.verify("Logical_Router", router._uuid, routerColumns);
      txn.verify("Logical_Router_Port", port._uuid, portColumns);
      const row = txn.insert("Gateway_Chassis", {
        name: `${port.name}-${chassis}`,
        chassis_name: chassis,
        priority,
      });
      txn.mutate("Logical_Router_Port", port._uuid, "gateway_chassis", "insert", [row]);
    },
  );
}

/**
 * Deletes a learned route from its router.
 *
 * @param record how the command refers to the router
 */
export function deleteRouteFix(
  zone: string,
  router: LogicalRouter,
  record: string,
  route: LogicalRouterStaticRoute,
): Fix {
  const write = changeElement("remove", "Logical_Router", record, "static_routes", route._uuid);
  return buildNbFix(zone, write, (txn) => {
    const now = txn.get("Logical_Router_Static_Route", route._uuid);
    if (now === undefined || txn.get("Logical_Router", router._uuid) === undefined) return;
    requireUnchanged(now.nexthop === route.nexthop);
    txn.verify("Logical_Router_Static_Route", route._uuid, ["nexthop"]);
    txn.mutate("Logical_Router", router._uuid, "static_routes", "delete", [route._uuid]);
  });
}

/** Deletes a switch or a router, unless its ports have changed. */
export function deleteSwitchOrRouterFix(
  zone: string,
  table: "Logical_Switch" | "Logical_Router",
  row: LogicalSwitch | LogicalRouter,
): Fix {
  const command = table === "Logical_Switch" ? "ls-del" : "lr-del";
  return buildNbFix(zone, nbCommand(command, [row._uuid], ["--if-exists"]), (txn) => {
    const now = txn.get(table, row._uuid);
    if (now === undefined) return;
    requireUnchanged(hasSameColumns(row, now, ["ports"]));
    txn.verify(table, row._uuid, ["ports"]);
    txn.delete(table, row._uuid);
  });
}

/** Deletes a chassis, unless a port has been bound to it. */
export function deleteChassisFix(zone: string, { _uuid, name }: Chassis): Fix {
  const edit: DatabaseEdit<"sb"> = {
    database: "sb",
    zone,
    fill(txn) {
      if (txn.get("Chassis", _uuid) === undefined) return;
      requireUnchanged(![...txn.rows("Port_Binding")].some(({ chassis }) => chassis === _uuid));
      txn.waitFor("Port_Binding", [["chassis", "==", _uuid]], ["logical_port"], "==", []);
      txn.delete("Chassis", _uuid);
    },
  };
  return withEdit(sbctlFix(zone, "--if-exists", "chassis-del", name), edit);
}

/** Deletes an IC-SB datapath, unless a port has been added to it. */
export function deleteDatapathFix({ _uuid, transit_switch: name }: DatapathBinding): Fix {
  const edit: DatabaseEdit<"icSb"> = {
    database: "icSb",
    zone: null,
    fill(txn) {
      if (txn.get("Datapath_Binding", _uuid) === undefined) return;
      requireUnchanged([...txn.find("Port_Binding", "transit_switch", name)].length === 0);
      txn.waitFor("Port_Binding", [["transit_switch", "==", name]], ["logical_port"], "==", []);
      txn.delete("Datapath_Binding", _uuid);
    },
  };
  return withEdit(icSbctlFix("--if-exists", "destroy", "Datapath_Binding", _uuid), edit);
}
