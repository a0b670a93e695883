// `ovn-ic completion-names`: prints names from the databases, one per line, for the completion scripts.

import { Command } from "commander";
import type { EndpointOptions } from "#commands/shared/databases/endpoints";
import { addEndpointOptions, resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { print, runSubcommand } from "#commands/shared/output";
import type { DeploymentEndpoints } from "#core/connection/endpoints";
import { toPrintable } from "#core/util/printable";
import type { NameKind } from "#deployment/reader/index";
import { readNames } from "#deployment/reader/index";

/**
 * Prints names as soon as they are read, so that a slow server does not delay the output for the other
 * servers.
 */
type EmitNames = (names: Iterable<string>) => void;

const NAME_SOURCES: Readonly<
  Record<string, (endpoints: DeploymentEndpoints, emit: EmitNames) => Promise<unknown>>
> = {
  zones: emitZoneNames,
  "zones-and-routers": (endpoints, emit) =>
    Promise.all([emitZoneNames(endpoints, emit), emitZoneResourceNames(endpoints, emit, ["router"])]),
  "trace-endpoints": (endpoints, emit) => emitZoneResourceNames(endpoints, emit, ["router", "switchPort"]),
  switches: async ({ icNb }, emit) => emit(await readNames("transitSwitch", icNb)),
  gateways: async ({ icSb }, emit) => emit(await readNames("gateway", icSb)),
  prefixes: async ({ icSb }, emit) => emit(await readNames("prefix", icSb)),
  ports: async ({ icSb }, emit) => emit(await readNames("transitPort", icSb)),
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
      const endpoints = resolveDeploymentEndpoints(options, process.env);
      await Promise.all(kinds.split(",").map((kind) => NAME_SOURCES[kind]?.(endpoints, emit)));
      return 0;
    }),
  );
}

/** Emits the names of rows in each zone's NB as ZONE/NAME. */
async function emitZoneResourceNames(
  { zones }: DeploymentEndpoints,
  emit: EmitNames,
  kinds: readonly NameKind[],
): Promise<void> {
  await Promise.all(
    zones.map(async ({ name, nb }) => {
      if (nb === null) return;
      const names = (await Promise.all(kinds.map((kind) => readNames(kind, nb)))).flat();
      const zone = name ?? (await readNames("localZone", nb))[0] ?? "";
      emit(names.map((resource) => `${zone}/${resource}`));
    }),
  );
}

async function emitZoneNames({ icSb, zones }: DeploymentEndpoints, emit: EmitNames): Promise<void> {
  emit(zones.flatMap(({ name }) => name ?? []));
  emit(await readNames("registeredZone", icSb));
}
