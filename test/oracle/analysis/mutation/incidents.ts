/** Mutations that follow incidents in operation. Unlike the others, most of them change several rows. */
import { hostAddress, transitCommands } from "#test/harness/packets/topology";
import type { Mutation, MutationContext, MutationInstance, MutationKind } from "./mutation.ts";
import type { SavedRow } from "./saved-rows.ts";

/** The zone in which an incident occurs. */
interface IncidentZone {
  readonly n: number;
  /** The number of another zone. */
  readonly other: number;
  /** The ID of the zone's NB. */
  readonly nb: string;
  /** Lists the rows of a table in the zone's NB. */
  readonly list: (table: string) => SavedRow[];
}

type Change = Pick<MutationInstance, "commands" | "preparation"> & { readonly summary: string };

/** The number of the hub among the transit switches. */
const HUB = 3;

const isIpv4 = (address: string) => !address.includes(":");
const isTransitPort = (row: SavedRow) => /^lr\d-ts\d$/.test(row.get("name"));
const quoteAll = (values: readonly string[]) => values.map((value) => `"${value}"`).join();

function defineIncident(
  name: string,
  kind: MutationKind,
  createChange: (zone: IncidentZone, context: MutationContext) => Change,
): Mutation {
  const instantiate = (context: MutationContext) => {
    const numbers = context.deployment.zones.map((_, i) => i + 1);
    const n = context.pick(numbers);
    const other = context.pick(numbers.filter((candidate) => candidate !== n));
    const nb = `az${n}.nb`;
    const list = (table: string) => context.rows.filter((row) => row.database === nb && row.table === table);
    const { summary, ...change } = createChange({ n, other, nb, list }, context);
    return { kind, description: `${nb}: ${summary}`, ...change };
  };
  return { setting: `incident.${name}`, instantiate };
}

/** Adds a switch without VMs to a router. */
function addEmptyNetwork(nb: string, router: string, name: string, network: string): string[] {
  return [
    `ls-add ${name}`,
    `lrp-add ${router} ${router}-${name} 02:00:09:09:09:01 ${network}`,
    `lsp-add ${name} ${name}-${router}`,
    `lsp-set-type ${name}-${router} router`,
    `lsp-set-addresses ${name}-${router} router`,
    `lsp-set-options ${name}-${router} router-port=${router}-${name}`,
  ].map((command) => `${nb} ${command}`);
}

/** Connects the zone's router to a service router in another zone, through a new transit switch with only IPv4. */
function attachToHub({ n, other, nb, list }: IncidentZone): Omit<Change, "summary"> {
  const attach = (zone: number) =>
    transitCommands(zone, HUB).map((command) => command.replace(/^az\d/, "$&.nb").replace(/ fd99\S+/, ""));
  const isGatewayRouter = list("Logical_Router").some((row) => row.map("options").has("chassis"));
  const commands = [
    `az${other}.nb lr-add service`,
    ...addEmptyNetwork(`az${other}.nb`, "service", "services", `${hostAddress(4, other, HUB, 1)}/24`),
    ...attach(other).map((command) => command.replaceAll(`lr${other}`, "service")),
    `az${other}.nb lrp-set-gateway-chassis service-ts${HUB} az${other}-gw1`,
    ...attach(n),
    ...(isGatewayRouter ? [] : [`${nb} lrp-set-gateway-chassis lr${n}-ts${HUB} az${n}-gw1`]),
  ];
  return { preparation: [`ic.nb ts-add ts${HUB}`], commands };
}

/** Changes the name of the chassis in each row of the zone that selects a gateway. */
function renameGateways({ nb, list }: IncidentZone, rename: (chassis: string) => string): string[] {
  const members = [...list("Gateway_Chassis"), ...list("HA_Chassis")].map(
    (row) => `${nb} set ${row.table} ${row.uuid} chassis_name=${rename(row.get("chassis_name"))}`,
  );
  const routers = list("Logical_Router").flatMap((row) => {
    const chassis = row.map("options").get("chassis");
    return chassis === undefined
      ? []
      : `${nb} set ${row.table} ${row.uuid} options:chassis=${rename(chassis)}`;
  });
  return [...members, ...routers];
}

function removeIpv6Networks(ports: readonly SavedRow[]): string[] {
  return ports.map(
    (row) =>
      `${row.database} set ${row.table} ${row.uuid} networks=${quoteAll(row.list("networks").filter(isIpv4))}`,
  );
}

export const INCIDENTS: readonly Mutation[] = [
  // The other options remain, because the oracle's BFD sessions need theirs.
  defineIncident("overwritten-route-options", "deliberate", ({ nb }) => ({
    summary: "ic-route-adv and ic-route-learn are removed",
    commands: [`${nb} remove NB_Global . options ic-route-adv ic-route-learn`],
  })),
  defineIncident("mistyped-tag", "deliberate", ({ n }, { rows, pick }) => {
    const [tag, allowed] = pick([
      ["rde", "red"],
      ["red", "rde"],
    ]);
    const commands = rows
      .filter((row) => row.table === "Logical_Router_Port" && isTransitPort(row))
      .map((row) => {
        const [own, learned] = row.n === n ? [tag, allowed] : ["red", "red"];
        return `${row.database} set ${row.table} ${row.uuid} options:ic-route-tag=${own} options:ic-route-learn-tag-rules="allow:${learned}"`;
      });
    return { summary: `all zones get the tag red, but this zone has ${tag} and allows ${allowed}`, commands };
  }),
  defineIncident("deleted-port-beside-hub", "fault", (zone, { pick }) => {
    const port = pick(
      zone
        .list("Logical_Switch_Port")
        .filter((row) => /^ts\d-lr\d$/.test(row.get("name")) && row.get("type") === "router"),
    );
    const hub = attachToHub(zone);
    return {
      ...hub,
      summary: `the router joins a hub, and ${port.get("name")} is deleted`,
      commands: [...hub.commands, `${zone.nb} lsp-del ${port.get("name")}`],
    };
  }),
  defineIncident("leftover-subnet", "fault", ({ n, other, nb }, { pick }) => {
    // Only the lower half of the network has a host.
    const network = `${hostAddress(4, other, pick([1, 2]), pick([2, 2, 130]))}/25`;
    return {
      summary: `the router gets an empty network ${network}`,
      commands: addEmptyNetwork(nb, `lr${n}`, "leftover", network),
    };
  }),
  // The oracle cannot rename a chassis, so the rows get the name that the chassis would have had before.
  defineIncident("replaced-gateway", "fault", (zone, { pick }) => {
    const replaced = `az${zone.n}-gw${pick([1, 2])}`;
    return {
      summary: `${replaced} replaces a gateway, whose name remains in NB`,
      commands: renameGateways(zone, (chassis) => (chassis === replaced ? "retired" : chassis)),
    };
  }),
  defineIncident("swapped-gateways", "fault", (zone) => ({
    summary: "each gateway replaces the other one",
    commands: renameGateways(zone, (chassis) => `az${zone.n}-gw${chassis.endsWith("1") ? 2 : 1}`),
  })),
  defineIncident("ipv4-only-zone", "deliberate", ({ n, nb, list }, { rows }) => {
    // The controller restores the ports of a transit router, and withdraws the learned routes.
    const ports = list("Logical_Router_Port").filter((row) => !row.get("name").endsWith("-7"));
    const routes = list("Logical_Router_Static_Route")
      .filter((row) => !isIpv4(row.get("ip_prefix")) && !row.map("external_ids").has("ic-learned-route"))
      .map(({ uuid }) => uuid);
    const removals = list("Logical_Router").flatMap((router) =>
      routes
        .filter((uuid) => router.list("static_routes").includes(uuid))
        .map((uuid) => `${nb} remove Logical_Router ${router.uuid} static_routes ${uuid}`),
    );
    // A BGP session ends with its address. The testbed has no routing daemon that would withdraw these routes.
    const withdrawals = rows
      .filter((row) => row.table === "Learned_Route" && row.n === n && !isIpv4(row.get("ip_prefix")))
      .map((row) => `${row.database} --if-exists destroy ${row.table} ${row.uuid}`);
    return {
      summary: "the routers lose their IPv6 addresses and routes",
      commands: [...removeIpv6Networks(ports), ...removals, ...withdrawals],
    };
  }),
  defineIncident("ipv4-only-transit-ports", "deliberate", ({ list }) => ({
    summary: "the transit ports lose their IPv6 addresses",
    commands: removeIpv6Networks(list("Logical_Router_Port").filter(isTransitPort)),
  })),
  defineIncident("ipv4-only-hub", "fault", (zone) => ({
    ...attachToHub(zone),
    summary: "the router joins a hub without IPv6",
  })),
];
