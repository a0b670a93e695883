import { Command } from "commander";
import type { DatabaseEdit } from "#core/model/database-edit";
import { PreconditionError } from "#core/model/database-edit";
import { isLocalChassis } from "#core/model/index";
import { removeAttachment } from "#core/operations/attach/attach";
import {
  disconnectRouter,
  disconnectSwitch,
  removeTransitRouterPort,
} from "#core/operations/attach/transit-router";
import type { AttachmentContext, AttachmentOptions } from "../shared/admin/attachment.ts";
import { buildReservationEdit, readAttachment, withRouter } from "../shared/admin/attachment.ts";
import {
  choosePeerPortName,
  choosePortForSwitch,
  findPeeredRouterPort,
  isLogicalRouter,
  isTransitRouter,
  listTransitRouterPorts,
} from "../shared/admin/transit-router-ports.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { runSubcommand } from "../shared/output.ts";

export function detachCommand(): Command {
  const command = new Command("detach")
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch or transit router")
    .option(
      "--router-port <NAME>",
      "Remove only this router port (default: all of the router's ports on TS)",
    );
  return addWriteOptions(command).action((router: string, ts: string, options: AttachmentOptions) =>
    runSubcommand("detach", () => detachRouter(router, ts, options)),
  );
}

function detachRouter(target: string, ts: string, options: AttachmentOptions): Promise<number> {
  return withRouter(target, options, (context) => {
    const plan = isTransitRouter(context, ts) ? planTransitRouterDetach : planSwitchDetach;
    return runChange("detach", context.session, () => ({ edits: plan(context, ts, options) }), options);
  });
}

function planSwitchDetach(
  context: AttachmentContext,
  ts: string,
  { routerPort }: AttachmentOptions,
): DatabaseEdit[] {
  const { zone, router } = context;
  const ports = readAttachment(context, ts).ports.map((pair) => pair.router);
  requirePort(
    context,
    ts,
    routerPort,
    ports.map(({ name }) => name),
  );
  const kept = ports.flatMap(({ name, networks }) => (name === (routerPort ?? name) ? [] : networks));
  const removal: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => removeAttachment(txn, router, ts, routerPort),
  };
  return [removal, buildReservationEdit(context, ts, { wanted: [], kept })];
}

function planTransitRouterDetach(
  context: AttachmentContext,
  tr: string,
  options: AttachmentOptions,
): DatabaseEdit[] {
  const { zone, router: name } = context;
  const isRouter = isLogicalRouter(context);
  const port = isRouter ? choosePeerPortName(context, tr) : choosePortForSwitch(context, tr, options);
  requirePort(context, tr, options.routerPort, listRemovablePorts(context, tr, isRouter));
  const disconnect = isRouter ? disconnectRouter : disconnectSwitch;
  const own: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => disconnect(txn, name, port) };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => removeTransitRouterPort(txn, tr, port),
  };
  return [own, icEdit];
}

/** Returns the names that --router-port accepts for a transit router. */
function listRemovablePorts(context: AttachmentContext, tr: string, isRouter: boolean): string[] {
  if (isRouter) return [findPeeredRouterPort(context, tr)?.name ?? []].flat();
  const { zone, router: name, nb, session } = context;
  const view = session.fleet().zones.get(zone)?.view ?? null;
  const ownPorts = nb.table("Logical_Switch").index(["name"]).get(name)?.ports ?? [];
  return listTransitRouterPorts(context, tr)
    .filter((port) => {
      const peers = [...nb.table("Logical_Switch_Port")].filter(
        ({ options }) => options.get("router-port") === port.name,
      );
      if (peers.length > 0) return peers.some(({ _uuid }) => ownPorts.includes(_uuid));
      // An interrupted command can leave an unconnected port in this zone.
      const peer = view?.nbIndexes.routerPortByName.get(port.name)?.peer ?? null;
      return view !== null && isLocalChassis(view, port.chassis) && peer === null;
    })
    .map((port) => port.name);
}

/** @throws PreconditionError if `port` is given and is not one of `names` */
function requirePort(
  { router }: AttachmentContext,
  transit: string,
  port: string | undefined,
  names: readonly string[],
): void {
  if (port === undefined || names.includes(port)) return;
  const hint =
    names.length > 0
      ? `its ports on ${transit} are ${[...new Set(names)].sort().join(", ")}`
      : "omit --router-port to clean up after an interrupted command";
  throw new PreconditionError(`${router} has no port ${port} on ${transit}`, { hints: [hint] });
}
