// `ovn-ic completion-names`: prints names from the databases, one per line, for the completion scripts.

import { Command } from "commander";
import { dumpDatabase, isDatabaseDump } from "#core/deployment/state/database-dump";
import type { DatabaseSelection } from "#core/deployment/state/table-selection";
import type { DatabaseName } from "#core/model/index";
import { toPrintable } from "#core/util/printable";
import type { DatabaseEndpoint } from "../shared/databases/config-file.ts";
import type { EndpointOptions, FleetEndpoints } from "../shared/databases/endpoints.ts";
import { addEndpointOptions, resolveFleetEndpoints } from "../shared/databases/endpoints.ts";
import { print, runSubcommand } from "../shared/output.ts";

/**
 * Prints names as soon as they are read, so that a slow server does not delay the output for the other
 * servers.
 */
type EmitNames = (names: Iterable<string>) => void;

const NAME_SOURCES: Readonly<
  Record<string, (endpoints: FleetEndpoints, emit: EmitNames) => Promise<unknown>>
> = {
  zones: emitZoneNames,
  "zones-and-routers": (endpoints, emit) =>
    Promise.all([emitZoneNames(endpoints, emit), emitZoneResourceNames(endpoints, emit, ["Logical_Router"])]),
  "trace-endpoints": (endpoints, emit) =>
    emitZoneResourceNames(endpoints, emit, ["Logical_Router", "Logical_Switch_Port"]),
  switches: async ({ icNb }, emit) => emit(await readColumnValues("icNb", icNb, "Transit_Switch", "name")),
  gateways: async ({ icSb }, emit) => emit(await readColumnValues("icSb", icSb, "Gateway", "name")),
  prefixes: async ({ icSb }, emit) => emit(await readColumnValues("icSb", icSb, "Route", "ip_prefix")),
  ports: async ({ icSb }, emit) => emit(await readColumnValues("icSb", icSb, "Port_Binding", "logical_port")),
};

export function completionNamesCommand(): Command {
  const command = new Command("completion-names")
    .argument("<KINDS>")
    // The arguments come from a partially typed command line. Ignore all arguments except the connection
    // options.
    .allowUnknownOption()
    .allowExcessArguments()
    .helpOption(false);
  return addEndpointOptions(command).action((kinds: string, options: EndpointOptions) =>
    runSubcommand("completion-names", async () => {
      const emitted = new Set<string>();
      const emit = (names: Iterable<string>) => {
        const newNames = [...new Set(names)].filter((name) => !emitted.has(name));
        for (const name of newNames) emitted.add(name);
        print(newNames.map((name) => `${toPrintable(name)}\n`).join(""));
      };
      const endpoints = resolveFleetEndpoints(options, process.env);
      await Promise.all(kinds.split(",").map((kind) => NAME_SOURCES[kind]?.(endpoints, emit)));
      return 0;
    }),
  );
}

/** Emits the names of rows in each zone's NB as ZONE/NAME. */
async function emitZoneResourceNames(
  { zones }: FleetEndpoints,
  emit: EmitNames,
  tables: readonly string[],
): Promise<void> {
  await Promise.all(
    zones.map(async ({ name, nb }) => {
      if (nb === null) return;
      const names = (
        await Promise.all(tables.map((table) => readColumnValues("nb", nb, table, "name")))
      ).flat();
      const zone = name ?? (await readColumnValues("nb", nb, "NB_Global", "name"))[0] ?? "";
      emit(names.map((resource) => `${zone}/${resource}`));
    }),
  );
}

async function emitZoneNames({ icSb, zones }: FleetEndpoints, emit: EmitNames): Promise<void> {
  emit(zones.flatMap(({ name }) => name ?? []));
  emit(await readColumnValues("icSb", icSb, "Availability_Zone", "name"));
}

/** Returns the values of one column, or an empty list if the database is unreadable. */
async function readColumnValues(
  database: DatabaseName,
  { remotes, tls }: DatabaseEndpoint,
  table: string,
  name: string,
) {
  const tables: DatabaseSelection = { [table]: [name] };
  const dump = await dumpDatabase(database, remotes, { tls, selection: tables });
  const rows = isDatabaseDump(dump) ? (dump.tables[table] ?? []) : [];
  return rows.flatMap((row) => {
    const value = typeof row === "object" && row !== null && name in row ? Object(row)[name] : undefined;
    return typeof value === "string" ? [value] : [];
  });
}
