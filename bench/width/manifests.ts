/** The manifests that the `width` benchmark applies. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Manifest } from "#operations/index";
import type { LayoutSize } from "./layout.ts";
import { listHubClients, SERVICE_PREFIX } from "./layout.ts";
import type { Target } from "./target.ts";

/** The switch whose manifest changes in the directories with one change. */
const CHANGED_SWITCH = "ts-t1";

/** Returns the part of an export that concerns one switch. It omits the ports' addresses, to allow renumbering. */
function selectSwitch(all: Manifest, name: string): Manifest {
  const zones = Object.entries(all.zones ?? {}).flatMap(([zone, contents]) => {
    const routers = Object.entries(contents?.routers ?? {}).flatMap(([router, attachments]) => {
      const attachment = attachments?.transit_switches?.[name];
      if (!attachment || !("networks" in attachment)) return [];
      const { networks: _networks, ...rest } = attachment;
      return [[router, { transit_switches: { [name]: rest } }] as const];
    });
    return routers.length === 0 ? [] : [[zone, { routers: Object.fromEntries(routers) }] as const];
  });
  const transit_switches = { [name]: all.transit_switches?.[name] ?? {} };
  return { version: 1, name, transit_switches, zones: Object.fromEntries(zones) };
}

/**
 * Asserts that each tenant on the hub reaches the services, and does not reach the previous tenant. The second assertion
 * is omitted for a tenant with a provider network: its default route leaves OVN, so the assertion cannot be decided.
 */
function addHubAssertions(hub: Manifest, size: LayoutSize): Manifest {
  const clients = listHubClients(size);
  const service = { to: "az2/services", to_prefix: SERVICE_PREFIX, protocol: "tcp", port: 443 } as const;
  const assertions = clients.flatMap(({ router: from, prefix, hasProvider }, i) => [
    { from, from_prefix: prefix, ...service, expect: "reachable" } as const,
    ...(hasProvider ? [] : clients.slice(0, i).slice(-1)).map(
      (other) => ({ from, to: other.router, to_prefix: other.prefix, expect: "unreachable" }) as const,
    ),
  ]);
  return { ...hub, transit_switches: { hub: { ...hub.transit_switches?.hub, shared: true, assertions } } };
}

function renumber(manifest: Manifest, name: string): Manifest {
  const transitSwitch = { ...manifest.transit_switches?.[name], other_config: { subnet: "100.64.0.0/20" } };
  return { ...manifest, transit_switches: { [name]: transitSwitch } };
}

/**
 * Writes the export as all.yaml and all.json, and renumber-ts-t1.json and renumber-hub.json. tenants/ gets one manifest
 * for each switch. renumbered/ and renamed/ are copies of it in which only the manifest of ts-t1 differs.
 */
export async function writeManifests(target: Target, size: LayoutSize): Promise<void> {
  const write = (name: string, text: string) => writeFileSync(join(target.sandbox.dir, name), text);
  write("all.yaml", await target.prepare("export"));
  const text = await target.prepare("export --json");
  write("all.json", text);
  const all: Manifest = JSON.parse(text);
  const directories: Record<string, (manifest: Manifest) => Manifest> = {
    tenants: (manifest) => manifest,
    renumbered: (manifest) => renumber(manifest, CHANGED_SWITCH),
    renamed: (manifest) => ({ ...manifest, name: "first", renamed_from: CHANGED_SWITCH }),
  };
  for (const directory of Object.keys(directories)) mkdirSync(join(target.sandbox.dir, directory));
  for (const name of Object.keys(all.transit_switches ?? {})) {
    const manifest =
      name === "hub" ? addHubAssertions(selectSwitch(all, name), size) : selectSwitch(all, name);
    for (const [directory, change] of Object.entries(directories))
      write(
        `${directory}/${name}.json`,
        JSON.stringify(name === CHANGED_SWITCH ? change(manifest) : manifest),
      );
    if (name === "hub" || name === CHANGED_SWITCH)
      write(`renumber-${name}.json`, JSON.stringify(renumber(manifest, name)));
  }
}
