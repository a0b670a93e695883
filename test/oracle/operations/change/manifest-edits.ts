/** Random edits of an exported manifest, both valid and invalid. */
import type { Choices } from "./choices.ts";
import type { Deployment } from "./deployment.ts";
import { SPARE_SWITCH } from "./deployment.ts";

/** A manifest, or a mapping within one. */
export type ManifestNode = { [key: string]: unknown };

/** Sets the value at a path, or deletes the key if the value is undefined. */
type ManifestEdit = readonly [path: readonly string[], value: unknown];

/** Changes a manifest in place, and returns a description of the change. */
export function editManifest(manifest: ManifestNode, deployment: Deployment, choices: Choices): string {
  const [path, value] = choices.pick(listEdits(deployment, choices));
  let parent = manifest;
  for (const key of path.slice(0, -1)) {
    const child = parent[key] ?? {};
    // A router with several ports on one switch has a list of ports.
    const [node] = [child].flat();
    if (!isMapping(node)) throw new Error(`${key} in ${path.join(".")} is not a mapping`);
    if (value !== undefined) parent[key] = child;
    parent = node;
  }
  parent[path.at(-1) ?? ""] = value;
  return `${path.join(".")} = ${JSON.stringify(value)}`;
}

function isMapping(value: unknown): value is ManifestNode {
  return typeof value === "object" && value !== null;
}

function listEdits({ zones, layout }: Deployment, choices: Choices): ManifestEdit[] {
  const zone = choices.pick(zones);
  const other = choices.pick(zones.filter((candidate) => candidate !== zone));
  const options = ["zones", zone.name, "options"];
  const router = ["zones", zone.name, "routers", zone.router];
  const port = [...router, "transit_switches", layout.transitSwitch];
  const [subnet, otherSubnet] = [zone.subnets[0], other.subnets[0]];
  const gateways = { [choices.pick(zone.gateways)]: 10 };
  const [network = ""] = zone.attachment.networks;
  const spareNetwork = `169.254.200.${zones.indexOf(zone) + 1}/24`;
  const newPort = { networks: zone.attachment.networks, gateway_chassis: gateways };
  return [
    [
      [...options, choices.pick(["ic-route-adv", "ic-route-learn"])],
      choices.pick(["false", "true", undefined]),
    ],
    [[...options, choices.pick(["ic-route-adv-default", "ic-route-learn-default"])], "true"],
    [
      [...options, choices.pick(["ic-route-denylist", "ic-route-blacklist"])],
      choices.pick([subnet, otherSubnet, "10.0.0.0/33"]),
    ],
    [[...options, "ic-route-lern"], "true"],
    [
      [...choices.pick([router, port]), "options", "ic-route-filter-adv"],
      choices.pick([subnet, "172.16.0.0/12"]),
    ],
    [
      [...choices.pick([router, port]), "options", "ic-route-filter-learn"],
      choices.pick([otherSubnet, "172.16.0.0/12"]),
    ],
    [[...port, "options", "route_table"], "blue"],
    [[...port, "networks"], [network]],
    [[...port, "networks"], [network.replace(/\d+\//, "29/")]],
    [
      [...port, "networks"],
      choices.pick([other.attachment.networks, ["169.254.99.1/24"], [network.replace(/\d+$/, "32")]]),
    ],
    [[...port, "mac"], choices.pick(["02:00:00:aa:00:01", other.vm.routerMac])],
    [
      [...port, "gateway_chassis"],
      choices.pick([gateways, { missing: 10 }, { [choices.pick(other.gateways)]: 10 }, {}]),
    ],
    [[...port, choices.pick(["router_port", "switch_port"])], `renamed-${zone.id}`],
    [port, newPort],
    [[...router, "transit_switches", SPARE_SWITCH], { networks: [spareNetwork], gateway_chassis: gateways }],
    [[...router, "transit_switches", SPARE_SWITCH], {}],
    [choices.pick([port, router, ["zones", zone.name]]), undefined],
    [["transit_switches", choices.pick([layout.transitSwitch, SPARE_SWITCH])], undefined],
    [["transit_switches", "ts-new"], { other_config: { subnet: "169.254.201.0/24" } }],
  ];
}
