// Finds the settings of an attachment that would not have the intended effect.

import { suggestStandby } from "#analysis/fixes/gateway-fixes";
import { ADVERTISE_OPTION, AGGREGATE_OPTION, LEARN_OPTION, TAG_RULES_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import {
  describeController,
  detectController,
  getOptionRelease,
  supportsOption,
} from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { AttachmentContext } from "./attachment-context.ts";
import type { AttachRouterSpec } from "./router-spec.ts";

/** Warns that `--aggregate none` changes only the port, so the aggregates on the router remain in effect. */
export function findRouterAggregateWarnings(
  zone: string,
  router: Pick<LogicalRouter, "name" | "options">,
  { aggregate }: Pick<AttachRouterSpec, "aggregate">,
): Problem[] {
  const value = AGGREGATE_OPTION.get(router) ?? "";
  if (aggregate !== null || value === "") return [];
  const command = ["ovn-nbctl", "remove", "Logical_Router", router.name, "options", AGGREGATE_OPTION.name];
  const text = `removing the aggregates changes only the port, and router ${router.name} still has ${AGGREGATE_OPTION.name}=${value}`;
  return [
    { zone, text, hints: [{ text: `to remove the router's aggregates, run in ${zone}`, argv: command }] },
  ];
}

/**
 * Reports the unset route options that a new attachment must not enable. They apply to the whole zone, and would
 * change the routes of the existing attachments, including those of the same router.
 */
export async function findRouteOptionWarnings({ session, zone, nb }: AttachmentContext): Promise<Problem[]> {
  const [global] = nb.table("NB_Global");
  const unset = [ADVERTISE_OPTION.name, LEARN_OPTION.name].filter((option) => !global?.options.has(option));
  if (unset.length === 0) return [];
  // The attached routers can belong to any routing domain.
  const state = (await session.refresh({ isInterconnection: true })).zones.get(zone);
  const view = state && findView(state);
  const attached =
    view && [...view.nb.Logical_Router].filter((row) => listInterconnectionPorts(view, row).length > 0);
  if (attached?.length === 0) return [];
  const [names = "any attached router"] = summarizeNames(
    "router",
    attached?.map(({ name }) => name).sort() ?? [],
  );
  const text = `routes will not be exchanged, because the zone does not set ${unset.join(" and ")}`;
  const argv = ["ovn-nbctl", "set", "NB_Global", ".", ...unset.map((option) => `options:${option}=true`)];
  return [
    {
      zone,
      text,
      hints: [
        {
          text: `to exchange the routes of this attachment and also of ${names} on every transit switch, run in ${zone}`,
          argv,
        },
      ],
    },
  ];
}

/** Reports that `gateways` would replace the HA chassis group of an existing port. A platform may own the group. */
export function findChassisGroupErrors(
  { session, zone, nb }: AttachmentContext,
  port: LogicalRouterPort | undefined,
  { gateways = [] }: AttachRouterSpec,
): Problem[] {
  const group = nb.table("HA_Chassis_Group").get(port?.ha_chassis_group ?? "");
  if (port === undefined || group === undefined || gateways.length === 0) return [];
  const members = group.ha_chassis.map((uuid) => nb.table("HA_Chassis").get(uuid)?.chassis_name);
  const usable = session.suggestGateways(zone).map(({ chassis }) => chassis);
  const added = gateways.find(
    ({ chassis }) => !members.includes(chassis) && usable.includes(chassis),
  )?.chassis;
  const loaded = session.deployment().loadedZones.get(zone);
  // The requested priorities could move the port, and a ctl command is not simulated.
  const hint =
    loaded === undefined || added === undefined
      ? "change the group instead, or drain the active gateway to move the port"
      : suggestStandby(loaded, port, `add ${added} to the group as a standby instead`, added);
  const text = `setting gateways would remove HA chassis group ${group.name} from port ${port.name}`;
  return [{ zone, text, hints: [hint] }];
}

/**
 * Reports new tag rules unless the zone's controller is known to support them. A controller that ignores the rules
 * gives the port the routes of every tenant.
 *
 * @param rules the value to set; null or undefined if none is set
 */
export function findTagRuleErrors(
  zone: LoadedZone | undefined,
  port: LogicalRouterPort | undefined,
  rules: string | null | undefined,
): Problem[] {
  if (zone === undefined || !rules || rules === TAG_RULES_OPTION.get(port)) return [];
  const [controller, option] = [detectController(zone), TAG_RULES_OPTION.name];
  const isSupported = supportsOption(controller, option, "Logical_Router_Port");
  if (isSupported === true) return [];
  const release = getOptionRelease(option, "Logical_Router_Port");
  return [
    {
      zone: zone.name,
      text: `${option}=${rules} ${isSupported === null ? "may" : "would"} be ignored, and the port would then learn the routes of every tag: the zone runs ${describeController(controller)}`,
      hints: [
        `run ovn-ic-tools or OVN ${release} or later as the zone's controller, or use a separate transit switch`,
      ],
    },
  ];
}
