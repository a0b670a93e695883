/** The rows of a zone with any number of tenants. */
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";

export const OPTIONS = { "ic-route-learn": "true", "ic-route-adv": "true", "ic-route-adv-lb": "true" };

/** Router lrN on its own transit switch tsN. All routers use the same address. */
export function tenant(
  n: number,
  { ports = [], ...more }: FixtureRow<"nb", "Logical_Router"> & { ports?: string[] } = {},
): FixtureRows {
  return {
    icNb: { Transit_Switch: [{ name: `ts${n}` }] },
    nb: {
      Logical_Router: [{ name: `lr${n}`, ports: [`lrp${n}`, ...ports], ...more }],
      Logical_Router_Port: [{ name: `lrp${n}`, networks: ["169.254.1.1/24"] }],
      Logical_Switch: [{ name: `ts${n}`, other_config: { "interconn-ts": `ts${n}` }, ports: [`lsp${n}`] }],
      Logical_Switch_Port: [{ name: `lsp${n}`, type: "router", options: { "router-port": `lrp${n}` } }],
    },
    icSb: {
      Port_Binding: [
        {
          logical_port: `lsp${n}`,
          transit_switch: `ts${n}`,
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24",
          external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", `lr${n}`) },
        },
      ],
    },
  };
}

export const ROUTE = { ip_prefix: "10.2.0.0/24", nexthop: "169.254.1.2" };
