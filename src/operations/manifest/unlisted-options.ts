/** Finds the `ic-*` options that no manifest lists or owns. */

import type { ZoneView } from "#core/model/index";
import { groupByKeys, isDrained } from "#core/model/index";
import { holdsSecret } from "#core/model/secrets/map-values";
import { ADVERTISE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { Problem } from "#core/util/problem";
import type { ZoneRequest } from "./apply-zone.ts";
import type { Drift, DriftContext } from "./drift.ts";
import { describeEntry } from "./drift.ts";
import { findExistingPort, findRouter, listAttachedPorts } from "./existing-ports.ts";
import type { KeyValues, ZoneManifest } from "./manifest.ts";
import { findPlatform, isOwnedOption } from "./ownership.ts";

/**
 * Lists the `ic-*` options of a row that are neither in `listed` nor owned by a manifest. Omits the options that an
 * export omits: secrets, and values without any entry, which have no effect.
 */
export function listUnlistedOptions(
  { options, external_ids }: Pick<LogicalRouter, "options" | "external_ids">,
  listed: readonly string[],
): [key: string, value: string][] {
  return [...options]
    .filter(([key]) => key.startsWith("ic-") && !listed.includes(key) && !isOwnedOption(external_ids, key))
    .filter(([key, value]) => /[^,]/.test(value) && !holdsSecret(key, value));
}

/** Lists the unlisted options of the routers for which the manifests are responsible. */
export function findRouterOptions(context: DriftContext): Drift[] {
  return listRequestViews(context).flatMap(({ request: { zone, specs }, view }) =>
    listListedRouters(specs, view)
      .filter(({ row }) => isResponsible(context, row))
      .flatMap(({ manifest, row, listed }) =>
        listUnlistedOptions(row, listed).map(
          ([key, value]): Drift => ({
            kind: "unlisted-router-option",
            manifest,
            port: "",
            router: row.name,
            zone,
            text: `${key}=${value} on router ${row.name} is not in manifest "${manifest}"`,
            // Listing comes first, because the removal of a filter can join tenants.
            hints: [
              `to keep it, list it under the router's "options" in ${describeEntry(context, [manifest, "zones", zone, "routers", row.name])}`,
              "to remove it, list it there with the value null; it returns if you delete that line",
            ],
          }),
        ),
      ),
  );
}

/**
 * Warns about the unlisted route options that are not drift: those of the other listed routers, and of the listed ports
 * that the manifests do not own.
 *
 * It checks NB_Global only if a manifest describes the whole zone. Such a manifest has `options` for the
 * zone, and either omits `routers` or lists every attached router. For example, a manifest that lists the
 * routers of only one of several tenants does not count.
 */
export function findUnmanagedOptions(
  context: Pick<DriftContext, "deployment" | "requests" | "owned" | "isComplete">,
): Problem[] {
  const owned = new Set(context.owned.map(({ row }) => row.uuid));
  return listRequestViews(context).flatMap(({ request: { zone, specs, attachments }, view }) => {
    const sections = [...specs.values()];
    const rows = [
      ...(sections.some((section) => coversZone(section, view)) ? [...view.nb.NB_Global] : []).map((row) => ({
        subject: "NB_Global",
        row,
        listed: listKeys(sections.map(({ options }) => options)),
      })),
      ...listListedRouters(specs, view).flatMap(({ row, listed }) =>
        isResponsible(context, row) ? [] : { subject: `router ${row.name}`, row, listed },
      ),
      ...attachments.flatMap((attachment) => {
        const port = findExistingPort(view, attachment);
        if (port === undefined || owned.has(port.switchPort._uuid)) return [];
        const { routerPort: row } = port;
        return { subject: `port ${row.name}`, row, listed: listKeys([attachment.spec.options]) };
      }),
    ];
    const isSetByDrain = (key: string) => key === ADVERTISE_OPTION.name && isDrained(view);
    return rows.flatMap(({ subject, row, listed }) =>
      listUnlistedOptions(row, listed)
        .filter(([key]) => key.startsWith("ic-route-") && !isSetByDrain(key))
        .map(([key, value]) => ({ zone, text: `${key}=${value} on ${subject} is not in the manifest` })),
    );
  });
}

/** Checks whether only the manifests of the change can have a reason to set the options of a listed router. */
function isResponsible({ isComplete }: Pick<DriftContext, "isComplete">, router: LogicalRouter): boolean {
  return isComplete && findPlatform(router) === undefined;
}

function listRequestViews({ deployment, requests }: Pick<DriftContext, "deployment" | "requests">) {
  return requests.flatMap((request) => {
    const view = deployment.loadedZones.get(request.zone)?.view;
    return view === undefined ? [] : { request, view };
  });
}

/** Lists each listed router with the first manifest that lists it, and the options that any manifest lists for it. */
function listListedRouters(specs: ZoneRequest["specs"], view: ZoneView) {
  const entries = [...specs].flatMap(([manifest, { routers = {} }]) =>
    Object.entries(routers).map(([name, spec]) => ({ manifest, name, options: spec?.options })),
  );
  return [...groupByKeys(entries, ({ name }) => [name])].flatMap(([name, own]) => {
    const [row, manifest] = [findRouter(view, name), own[0]?.manifest];
    const listed = listKeys(own.map(({ options }) => options));
    return row === undefined || manifest === undefined ? [] : { manifest, row, listed };
  });
}

function coversZone({ options, routers }: ZoneManifest, view: ZoneView): boolean {
  return (
    options !== undefined &&
    (routers === undefined ||
      [...view.nb.Logical_Router].every(
        (router) => Object.hasOwn(routers, router.name) || listAttachedPorts(view, router).length === 0,
      ))
  );
}

function listKeys(maps: readonly (KeyValues | undefined)[]): string[] {
  return maps.flatMap((map) => Object.keys(map ?? {}));
}
