// Finds errors in a manifest. This module covers only the errors that `doctor` cannot detect in the simulated
// result.

import type { ZoneView } from "#core/model/index";
import { isDrained } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import {
  ADVERTISE_OPTION,
  GATEWAY_MTU_OPTION,
  PROBE_INTERVAL_OPTION,
  ROUTE_TABLE_OPTION,
  TAG_RULES_OPTION,
  VXLAN_MODE_OPTION,
} from "#core/schema/keys/index";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { findTagRuleErrors } from "../attach/attach-checks.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { locateAttachment } from "./apply-zone.ts";
import { findExistingPort } from "./existing-ports.ts";
import type { LocatedProblem } from "./location.ts";
import type { KeyValues, Manifest } from "./manifest.ts";
import { getManifestName } from "./manifest.ts";

/** The options of IC_NB_Global, from ovn-ic-nb(5). */
const IC_GLOBAL_OPTIONS = [VXLAN_MODE_OPTION.name, PROBE_INTERVAL_OPTION.name];

/** The transit port options that are not route options. `doctor` does not check them. */
const PORT_OPTIONS = [ROUTE_TABLE_OPTION.name, GATEWAY_MTU_OPTION.name];

/** Reports empty names, and new IC-NB keys that look like misspellings or that belong in a zone. */
export function findIcErrors(manifest: Manifest, deployment: DeploymentState): LocatedProblem[] {
  const { ic } = deployment;
  const owner = getManifestName(manifest);
  const options = ic.icNb.IC_NB_Global.first()?.options;
  return [
    ...findUnnamedTransits(manifest, deployment),
    ...findMisspelledKeys(
      { zone: null, location: [owner, "options"] },
      "IC_NB_Global",
      manifest.options,
      options,
      IC_GLOBAL_OPTIONS,
    ),
    ...listNewKeys(manifest.options, options)
      .filter((key) => key.startsWith("ic-route-"))
      .map((key) => ({
        zone: null,
        location: [owner, "options", key] as const,
        errorCode: "invalid-argument" as const,
        text: `option ${key} has no effect on IC_NB_Global`,
        hints: ["move it to zones.ZONE.options"],
      })),
    ...Object.entries(manifest.transit_switches ?? {}).flatMap(([name, spec]) => {
      const current = ic.icNbIndexes.transitSwitchByName.get(name)?.other_config;
      const place = { zone: null, location: [owner, "transit_switches", name, "other_config"] } as const;
      return findMisspelledKeys(place, `Transit_Switch ${name}`, spec?.other_config, current, ["subnet"]);
    }),
  ];
}

/** An existing row is accepted, so that an exported manifest can always be applied. */
function findUnnamedTransits(manifest: Manifest, { ic }: DeploymentState): LocatedProblem[] {
  const sections = [
    ["transit_switches", "transit switch", ic.icNb.Transit_Switch],
    ["transit_routers", "transit router", ic.icNb.Transit_Router],
  ] as const;
  return sections
    .filter(([section]) => Object.hasOwn(manifest[section] ?? {}, ""))
    .filter(([, , rows]) => ![...rows].some(({ name }) => name === ""))
    .map(([section, kind]) => ({
      zone: null,
      location: [getManifestName(manifest), section, ""],
      errorCode: "invalid-argument",
      text: `the name of a ${kind} must not be empty`,
    }));
}

/** Reports misspelled port options, invalid addresses, and tag rules that the zone's controller may ignore. */
export function findAttachmentErrors(
  { zone, attachments }: ZoneRequest,
  state: LoadedZone,
): LocatedProblem[] {
  return attachments.flatMap((attachment) => {
    const { router, transitSwitch, spec: port } = attachment;
    const current = findExistingPort(state.view, attachment)?.routerPort;
    const rules = port.options?.[TAG_RULES_OPTION.name]?.toString();
    const subject = `the port of ${router} on ${transitSwitch}`;
    const location = locateAttachment(zone, attachment);
    const invalid = (port.networks ?? []).filter(
      (network) => parsePrefix(network) === null && !current?.networks.includes(network),
    );
    return [
      ...findMisspelledKeys(
        { zone, location: [...location, "options"] },
        subject,
        port.options,
        current?.options,
        PORT_OPTIONS,
      ),
      ...findTagRuleErrors(state, current, rules).map((problem) => ({
        ...problem,
        location: [...location, "options", TAG_RULES_OPTION.name] as const,
        errorCode: "failed-precondition" as const,
      })),
      ...invalid.map((network) => ({
        zone,
        location,
        errorCode: "invalid-argument" as const,
        text: `${network} on ${subject} is not a valid address`,
      })),
    ];
  });
}

function findMisspelledKeys(
  { zone, location }: Pick<LocatedProblem, "zone" | "location">,
  subject: string,
  declared: KeyValues | undefined,
  current: ReadonlyMap<string, string> | undefined,
  known: readonly string[],
): LocatedProblem[] {
  return listNewKeys(declared, current).flatMap((key) => {
    const closest = findClosestMatch(key, known);
    if (closest === undefined || closest === key) return [];
    const text = `unknown key ${key} on ${subject}`;
    return {
      zone,
      location: [...location, key],
      errorCode: "invalid-argument",
      text,
      hints: [`did you mean "${closest}"?`],
    };
  });
}

function listNewKeys(declared: KeyValues = {}, current?: ReadonlyMap<string, string>): string[] {
  return Object.keys(declared).filter((key) => declared[key] !== null && current?.has(key) !== true);
}

/** Reports that a zone's `ic-route-adv` does not take effect yet. */
export function findDrainWarnings({ zone, specs }: ZoneRequest, view: ZoneView): Problem[] {
  const isListed = [...specs.values()].some(({ options }) => options?.[ADVERTISE_OPTION.name] !== undefined);
  if (!isDrained(view) || !isListed) return [];
  const text = `the zone stays drained; the manifest's ${ADVERTISE_OPTION.name} takes effect after ovn-icctl az undrain`;
  return [{ zone, text }];
}
