/** Generates pairs of manifests that differ in random edits of every kind. */
import type { KeyValues, Manifest, ZoneManifest } from "#operations/manifest/index";
import type {
  AttachmentManifest,
  ChassisPriorities,
  TransitSwitchManifest,
} from "#operations/manifest/manifest";
import { pickRandom } from "#test/harness/random";

/** Selects one of the values of a setting. Undefined omits the setting. */
type Choose = <T>(setting: string, ...values: T[]) => T;

const PRIORITIES: ChassisPriorities[] = [
  { gw1: 20, gw3: 10 },
  { gw3: 7, gw1: 7 },
  { gw4: 0, gw3: 1 },
  { gw4: 5 },
];
const ASSERTIONS = [
  { from: "az1/lr1", to: "az2/lr2", expect: "reachable" },
  { from: "az1/lr1", to: "az2/red", expect: "unreachable" },
] as const;

/** Returns a manifest, and a copy in which each setting is chosen again with the probability `editRate`. */
export function generateManifestPair(random: () => number, editRate: number): [Manifest, Manifest] {
  const indexes = new Map<string, number>();
  const generate = (rate: number) =>
    generateManifest((setting, ...values) => {
      const kept = random() < rate ? undefined : indexes.get(setting);
      const index = kept ?? pickRandom(random, [...values.keys()]);
      indexes.set(setting, index);
      return values[index] as (typeof values)[number]; // The cast is safe because the index is in range.
    });
  return [generate(1), generate(editRate)];
}

function generateManifest(choose: Choose): Manifest {
  const keys = (setting: string, key: string, ...values: string[]) =>
    choose<KeyValues | undefined>(
      setting,
      undefined,
      { [key]: null },
      ...values.map((value) => ({ [key]: value })),
    );
  const maps = (name: string) => ({
    other_config: keys(`${name}.other_config`, "note", "old", "new"),
    external_ids: keys(`${name}.external_ids`, "team", "old", "new"),
  });
  const transit = (name: string) => ({
    ...maps(name),
    shared: choose(`${name}.shared`, undefined, true, false),
  });
  const assertions = (name: string): TransitSwitchManifest["assertions"] =>
    choose(`${name}.assertions`, undefined, [...ASSERTIONS], ASSERTIONS.slice(1), ASSERTIONS.slice(0, 1));
  const optional = <T>(setting: string, value: T) => choose(setting, value, value, value, undefined);
  const chassis = (name: string) => choose(`${name}.chassis`, undefined, "gw1", "gw3");
  const switchPort = (name: string) =>
    optional(name, {
      ...maps(name),
      ...choose(`${name}.type`, {}, { type: "" }, { type: "router", peer: `lrp-${name}` }),
      chassis: chassis(name),
      addresses: choose(`${name}.addresses`, undefined, [
        `0a:00:00:00:00:0${name.at(-1)} 10.77.0.${name.at(-1)}`,
      ]),
    });
  const ts2 = optional("ts2", {
    ...transit("ts2"),
    other_config: choose("subnet", undefined, { subnet: "100.64.1.0/24" }, { subnet: "100.64.2.0/24" }),
    assertions: assertions("ts2"),
  });
  const edge = optional("edge", choose("edge.members", ...PRIORITIES));
  const port = (name: string, isInAz1: boolean, address: string) =>
    optional<AttachmentManifest>(name, {
      ...choose<AttachmentManifest>(
        `${name}.gateways`,
        ...(isInAz1
          ? [
              ...[{}, {}, {}, { gateway_chassis: {} }, { ha_chassis_group: "existing" }],
              ...PRIORITIES.map((gateway_chassis) => ({ gateway_chassis })),
              { ha_chassis_group: edge ? "edge" : "existing" },
              { ha_chassis_group: edge ? "edge" : "existing", gateway_chassis: { gw3: 3 } },
            ]
          : [{}, { gateway_chassis: { gw2: 3 } }]),
      ),
      ...choose(
        `${name}.addresses`,
        {},
        {},
        { networks: [address] },
        { mac: `02:00:00:00:00:${address.slice(-5, -3)}` },
      ),
      options: {
        ...keys(`${name}.filter`, "ic-route-filter-learn", "10.8.0.0/16", "10.9.0.0/16"),
        ...choose<KeyValues>(
          `${name}.mtu`,
          {},
          {},
          {},
          { gateway_mtu: 1442 },
          { gateway_mtu: 1400 },
          { gateway_mtu: null },
        ),
      },
    });
  const router = (zone: 1 | 2, name: string, transitSwitch: string, address: string) => {
    const setting = `az${zone}.${name}`;
    const attachment = port(`${setting}.port`, zone === 1, address);
    return optional(setting, {
      options: keys(`${setting}.options`, "ic-route-filter-adv", "10.0.0.0/8", "10.0.0.0/9"),
      transit_switches: { [transitSwitch]: transitSwitch === "ts2" && !ts2 ? undefined : attachment },
    });
  };
  const zone = (n: 1 | 2, more = {}): ZoneManifest => ({
    options: keys(`az${n}.options`, "ic-route-adv", "true", "false"),
    routers: JSON.parse(
      JSON.stringify({
        [`lr${n}`]: router(n, `lr${n}`, "ts1", `169.254.100.1${n}/24`),
        red: router(n, "red", "ts2", `100.64.1.2${n}/24`),
        blue: router(n, "blue", "ts2", `100.64.1.3${n}/24`),
      }),
    ),
    ...more,
  });
  const manifest = {
    version: 1,
    name: "red",
    options: keys("options", "ic_probe_interval", "5000", "9000"),
    transit_switches: {
      ts1: optional("ts1", { ...transit("ts1"), assertions: assertions("ts1") }),
      ts2,
      ts3: optional("ts3", { ...maps("ts3"), ports: { p1: switchPort("p1"), p2: switchPort("p2") } }),
    },
    transit_routers: {
      tr1: optional("tr1", {
        ...transit("tr1"),
        ports: {
          p3: optional("p3", {
            mac: "0a:00:00:00:00:03",
            networks: choose("p3.networks", ["10.78.0.1/24"], ["10.79.0.1/24"]),
            chassis: chassis("p3"),
            other_config: maps("p3").other_config,
          }),
        },
      }),
    },
    zones: {
      az1: zone(1, { ha_chassis_groups: { edge, existing: choose("existing", undefined, ...PRIORITIES) } }),
      az2: optional("az2", zone(2)),
    },
  };
  // Omits the undefined settings.
  return JSON.parse(JSON.stringify(manifest));
}
