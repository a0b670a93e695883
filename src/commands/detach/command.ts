import { Command } from "commander";
import type { DatabaseEdit } from "#core/admin/index";
import {
  disconnectRouter,
  disconnectSwitch,
  removeAttachment,
  removeTransitRouterPort,
} from "#core/admin/index";
import type { AttachmentContext, AttachmentOptions } from "../shared/admin/attachment.ts";
import { buildReservationEdit, withRouter } from "../shared/admin/attachment.ts";
import {
  choosePeerPortName,
  choosePortForSwitch,
  isLogicalRouter,
  isTransitRouter,
} from "../shared/admin/transit-router-ports.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { runSubcommand } from "../shared/output.ts";

export function detachCommand(): Command {
  const command = new Command("detach")
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch or transit router")
    .option("--router-port <NAME>", "Transit router port name, if attach was run with --router-port");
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

function planSwitchDetach(context: AttachmentContext, ts: string): DatabaseEdit[] {
  const { zone, router } = context;
  const removal: DatabaseEdit<"nb"> = {
    database: "nb",
    zone,
    fill: (txn) => removeAttachment(txn, router, ts),
  };
  return [removal, buildReservationEdit(context, ts, [])];
}

function planTransitRouterDetach(
  context: AttachmentContext,
  tr: string,
  options: AttachmentOptions,
): DatabaseEdit[] {
  const { zone, router: name } = context;
  const isRouter = isLogicalRouter(context);
  const port = isRouter ? choosePeerPortName(context, tr) : choosePortForSwitch(context, tr, options);
  const disconnect = isRouter ? disconnectRouter : disconnectSwitch;
  const own: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => disconnect(txn, name, port) };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => removeTransitRouterPort(txn, tr, port),
  };
  return [own, icEdit];
}
