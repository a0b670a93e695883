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
import type { EditStep } from "../shared/admin/confirm-and-apply.ts";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import { addWriteOptions } from "../shared/admin/options.ts";
import {
  choosePeerPortName,
  choosePortForSwitch,
  isLogicalRouter,
  isTransitRouter,
} from "../shared/admin/transit-router-ports.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { runSubcommand } from "../shared/output.ts";

export function detachCommand(): Command {
  const command = new Command("detach")
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch or transit router")
    .option("--router-port <NAME>", "Transit router port name, if attach was run with --router-port");
  return addEndpointOptions(addWriteOptions(command)).action(
    (router: string, ts: string, options: AttachmentOptions) =>
      runSubcommand("detach", () => detachRouter(router, ts, options)),
  );
}

function detachRouter(target: string, ts: string, options: AttachmentOptions): Promise<number> {
  return withRouter(target, options, async (context) => {
    const { zone, router, nb, icNb } = context;
    if (isTransitRouter(context, ts))
      return confirmAndApply("detach", () => planTransitRouterDetach(context, ts, options), options);
    const removal: DatabaseEdit<"nb"> = {
      database: "nb",
      zone,
      fill: (txn) => removeAttachment(txn, router, ts),
    };
    const steps = () => [
      createEditStep(removal, nb),
      createEditStep(buildReservationEdit(context, ts, []), icNb),
    ];
    return confirmAndApply("detach", steps, options);
  });
}

function planTransitRouterDetach(
  context: AttachmentContext,
  tr: string,
  options: AttachmentOptions,
): EditStep[] {
  const { zone, router: name, nb, icNb } = context;
  const isRouter = isLogicalRouter(context);
  const port = isRouter ? choosePeerPortName(context, tr) : choosePortForSwitch(context, tr, options);
  const disconnect = isRouter ? disconnectRouter : disconnectSwitch;
  const own: DatabaseEdit<"nb"> = { database: "nb", zone, fill: (txn) => disconnect(txn, name, port) };
  const icEdit: DatabaseEdit<"icNb"> = {
    database: "icNb",
    zone: null,
    fill: (txn) => removeTransitRouterPort(txn, tr, port),
  };
  return [createEditStep(own, nb), createEditStep(icEdit, icNb)];
}
