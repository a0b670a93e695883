/** Shows whether the controller, ovn-northd and the gateways of zones are working. */

import { nameComponentState } from "#analysis/topology/component-state";
import type { TopologyZone } from "#analysis/topology/model";
import { h, icon } from "../util/dom.ts";
import { renderLink } from "./link.ts";
import { renderHtmlTable } from "./table.ts";

type Component = TopologyZone["components"][number];

const STATE_ICONS = {
  working: "ok",
  "not working": "failed",
  "not tested": "unknown",
  unknown: "unknown",
} as const;

function renderState({ liveness }: Component, label = ""): HTMLElement {
  const state = nameComponentState(liveness);
  return h(
    "div",
    { class: `liveness ${state.replace(" ", "-")}` },
    icon(STATE_ICONS[state]),
    ` ${label}${state}`,
  );
}

/** Renders a table with one row for each component of a zone. */
export function renderComponentTable({ components }: TopologyZone): HTMLElement {
  const getName = ({ kind, chassis }: Component) =>
    kind === "controller" ? "Controller" : kind === "northd" ? "ovn-northd" : `ovn-controller on ${chassis}`;
  return renderHtmlTable("Components", components, [
    { title: "Component", cell: getName },
    { title: "State", cell: (component) => renderState(component) },
    {
      title: "Details",
      cell: ({ liveness }) =>
        liveness.state === "unknown" ? `${liveness.text}; ${liveness.hint}` : liveness.text,
    },
  ]);
}

/** Renders a table with one row for each zone. Zones with a failed component come first. */
export function renderComponentOverview(zones: readonly TopologyZone[]): HTMLElement {
  const hasFault = ({ components }: TopologyZone) =>
    components.some((component) => component.liveness.state === "not-working");
  const renderKind = (kind: Component["kind"]) => (zone: TopologyZone) =>
    zone.components
      .filter((component) => component.kind === kind)
      .map((component) => renderState(component, component.chassis === null ? "" : `${component.chassis}: `));
  const sorted = zones.toSorted((a, b) => Number(hasFault(b)) - Number(hasFault(a)));
  return renderHtmlTable("Components", sorted, [
    { title: "Zone", cell: ({ name }) => renderLink({ view: "zone", zone: name }, name) },
    { title: "Controller", cell: renderKind("controller") },
    { title: "ovn-northd", cell: renderKind("northd") },
    { title: "Gateways", cell: renderKind("gateway") },
  ]);
}
