/** Labels of drawings. Only the names in a label are shortened, so that a state such as "(failed)" stays visible. */
import type { HealthState, PortGateway, TopologyPort } from "./model.ts";
import { describeActiveGateway, describeStandbyGateways } from "./port-gateways.ts";

/** Returns the text of a label, in which each name has at most `maxNameLength` characters. */
export type DrawingLabel = (maxNameLength: number) => string;

/**
 * Replaces the middle of a long name with an ellipsis. Related names tend to differ at either end.
 * @example shortenName("customer-production-7", 11); // "custo…ion-7"
 */
export function shortenName(name: string, maxLength: number): string {
  if (name.length <= maxLength) return name;
  const characters = [...name];
  if (characters.length <= maxLength) return name;
  const tail = Math.floor(maxLength / 2);
  return [...characters.slice(0, maxLength - tail - 1), "…", ...characters.slice(-tail)].join("");
}

/** Returns a label that consists of a name. */
export function labelName(name: string): DrawingLabel {
  return (maxLength) => shortenName(name, maxLength);
}

/** Returns a label such as "ts1 (failed)". A healthy object has only its name. */
export function labelWithState(name: string, state: HealthState): DrawingLabel {
  return (maxLength) => shortenName(name, maxLength) + (state === "healthy" ? "" : ` (${state})`);
}

/** Returns the labels for the active gateway and the standby gateways of a port. */
export function labelGateways(port: TopologyPort): Record<"active" | "standby", DrawingLabel> {
  const shorten = (gateway: PortGateway, maxLength: number) => ({
    ...gateway,
    name: shortenName(gateway.name, maxLength),
  });
  return {
    active: (maxLength) =>
      describeActiveGateway({ ...port, active: port.active && shorten(port.active, maxLength) }),
    standby: (maxLength) =>
      describeStandbyGateways({
        ...port,
        standby: port.standby?.map((gateway) => shorten(gateway, maxLength)) ?? null,
      }),
  };
}
