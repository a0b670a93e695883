import type { DrawingLabel } from "#analysis/topology/labels";
import { labelGateways, labelName, labelWithState } from "#analysis/topology/labels";
import type { TransitDatapath } from "#analysis/topology/model";
import { getPortRouterKey } from "#analysis/topology/model";
import { isPortBound } from "#analysis/topology/port-gateways";
import { groupByKeys } from "#core/util/group-by";
import type { LinkStatus } from "../model/link-status.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getPortLocation, getTransitLocation } from "../model/topology-index.ts";
import type { ViewLocation } from "../model/view-location.ts";
import { CRAMPED_NAME_LENGTH } from "./palette.ts";

/**
 * The kinds of boxes in a diagram. A `card` is a frame around the labels of a router. A `port` is an invisible
 * box around the labels of a port, to which the port's edge connects. A badge shows the number of findings.
 */
export const BOX_KINDS = [
  "card",
  "zone",
  "router",
  "port",
  "address",
  "active",
  "no-gateway",
  "standby",
  "error-badge",
  "warning-badge",
  "transit",
  "failed-transit",
] as const;
export type BoxKind = (typeof BOX_KINDS)[number];

export interface SceneBox {
  readonly id: string;
  readonly kind: BoxKind;
  readonly label: DrawingLabel;
  /** The center of the box. */
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly target: ViewLocation;
}

export interface SceneEdge extends LinkStatus {
  readonly port: SceneBox;
  readonly transit: SceneBox;
}

export interface Scene {
  /** The boxes, in the order in which they are painted. */
  readonly boxes: readonly SceneBox[];
  readonly lines: readonly SceneEdge[];
  readonly width: number;
  readonly height: number;
  /** The number of ports that are not drawn because the diagram would be too large. */
  readonly omitted: number;
}

/** The space that is available for a diagram. */
export interface SceneOptions {
  /** Whether to stack all routers in one column, with one label per line, to fit a phone. */
  readonly isNarrow: boolean;
  /** The width in pixels that the diagram is stretched to fill. The diagram may be wider. */
  readonly width: number;
  /** Returns the width in pixels that a box needs for a label. */
  readonly measure: (kind: BoxKind, label: DrawingLabel) => number;
}

/** The size limits in pixels, and the number of ports per side. Further ports appear only in the tables. */
const WIDE_LIMITS = { minCard: 232, maxCard: 480, minTransit: 168, maxTransit: 260, minGap: 110, ports: 40 };
const NARROW_LIMITS = { minCard: 170, maxCard: 240, minTransit: 70, maxTransit: 160, minGap: 36, ports: 12 };

const [CARD_HEADER_PX, LINE_PX, PORT_PADDING_PX, CARD_FOOTER_PX, CARD_GAP_PX] = [28, 16, 8, 3, 14];
const TRANSIT_HEIGHT_PX = 38;
const MAX_TRANSIT_OFFSET_PX = 220;
const [BADGE_SIZE_PX, BADGE_DIGIT_PX] = [17, 6];

export interface GraphSides {
  readonly left: readonly AttachedPort[];
  readonly right: readonly AttachedPort[];
  /**
   * Returns the status of the link between a port's router and its transit switch. If this function is
   * omitted, the status is derived from the port alone, and routes are not considered.
   */
  readonly getLinkStatus?: (attached: AttachedPort) => LinkStatus;
}

function getDefaultLinkStatus({ port }: AttachedPort): LinkStatus {
  return { state: isPortBound(port) ? "default" : "unbound", toRouter: false, toTransit: false };
}

export function layoutScene(
  index: TopologyIndex,
  { left, right, getLinkStatus = getDefaultLinkStatus }: GraphSides,
  options: SceneOptions,
): Scene {
  const { isNarrow, measure } = options;
  const limits = isNarrow ? NARROW_LIMITS : WIDE_LIMITS;
  const [leftPorts, rightPorts] = [left.slice(0, limits.ports), right.slice(0, limits.ports)];
  const all = [...leftPorts, ...rightPorts];
  const [first, second] = isNarrow ? [all, []] : [leftPorts, rightPorts];
  const transits = [...new Set(all.map((attached) => attached.transit))];
  const getState = (datapath: TransitDatapath) => index.getPortsState(datapath, [...left, ...right]);
  const labelTransit = (datapath: TransitDatapath) => labelWithState(datapath.name, getState(datapath));
  const widths = measureCards(all, options);
  // Only names can be shortened, so a card with many gateways may have to exceed the limit.
  const cramped = measureCards(all, {
    ...options,
    measure: (kind, label) => measure(kind, kind === "address" ? label : () => label(CRAMPED_NAME_LENGTH)),
  });
  const card = Math.max(Math.min(widths.card, limits.maxCard), cramped.card, limits.minCard);
  const transit = Math.min(
    Math.max(limits.minTransit, ...transits.map((datapath) => measure("transit", labelTransit(datapath)))),
    limits.maxTransit,
  );
  const sides = second.length === 0 ? 1 : 2;
  const gap = Math.max((options.width - transit) / sides - card, limits.minGap);
  const dimensions = { card, measure, gatewayOffset: isNarrow ? 0 : Math.min(widths.address, card / 2) };
  const columns = [
    new RouterColumn(index, first, dimensions),
    new RouterColumn(index, second, dimensions),
  ] as const;
  const pitch = TRANSIT_HEIGHT_PX + CARD_GAP_PX * 2;
  const middle = transits.length * pitch - CARD_GAP_PX * 2;
  const height = Math.max(middle, ...columns.map((column) => column.height));
  // Limit the vertical offset of the transit switch nodes, so that they are visible without scrolling even if
  // there are many routers.
  const top = Math.min((height - middle) / 2, MAX_TRANSIT_OFFSET_PX) + TRANSIT_HEIGHT_PX / 2;
  const nodes = transits.map(
    (datapath, i): SceneBox => ({
      id: `t${i}`,
      kind: getState(datapath) === "failed" ? "failed-transit" : "transit",
      label: labelTransit(datapath),
      x: card + gap + transit / 2,
      y: top + i * pitch,
      width: transit,
      height: TRANSIT_HEIGHT_PX,
      target: getTransitLocation(datapath),
    }),
  );
  const far = card + 2 * gap + transit;
  const attached = [columns[0].layout("l", 0, height), columns[1].layout("r", far, height)];
  const lines = attached.flatMap(({ ports }) =>
    [...ports].flatMap(([attachedPort, port]): SceneEdge[] => {
      const transit = nodes[transits.indexOf(attachedPort.transit)];
      return transit === undefined ? [] : [{ port, transit, ...getLinkStatus(attachedPort) }];
    }),
  );
  return {
    boxes: [...attached.flatMap(({ boxes }) => boxes), ...nodes],
    lines,
    width: second.length === 0 ? card + gap + transit : far + card,
    height,
    omitted: left.length + right.length - first.length - second.length,
  };
}

/** Sizes in pixels. */
interface CardDimensions extends Pick<SceneOptions, "measure"> {
  readonly card: number;
  /** The distance of the gateway labels from the card's left edge; 0 puts them below the addresses. */
  readonly gatewayOffset: number;
}

interface ColumnLayout {
  readonly boxes: readonly SceneBox[];
  readonly ports: ReadonlyMap<AttachedPort, SceneBox>;
}

/** A column in the diagram. Each router in the column is drawn as a card (a framed group of labels). */
class RouterColumn {
  readonly height: number;
  readonly #topologyIndex: TopologyIndex;
  readonly #dimensions: CardDimensions;
  readonly #routers: ReadonlyMap<string, AttachedPort[]>;

  constructor(index: TopologyIndex, ports: readonly AttachedPort[], dimensions: CardDimensions) {
    this.#topologyIndex = index;
    this.#dimensions = dimensions;
    this.#routers = groupByKeys(ports, ({ port }) => [getPortRouterKey(port)]);
    const heights = [...this.#routers.values()].map((own) => this.#computeCardHeight(own));
    this.height = heights.reduce((sum, height) => sum + height + CARD_GAP_PX, -CARD_GAP_PX);
  }

  /**
   * Computes the position of each box in the column.
   *
   * @param id the prefix of the box IDs
   * @param x the x coordinate of the column's left edge
   */
  layout(id: string, x: number, height: number): ColumnLayout {
    const boxes: SceneBox[] = [];
    const ports = new Map<AttachedPort, SceneBox>();
    let top = (height - this.height) / 2;
    for (const own of this.#routers.values()) {
      const add = (box: Omit<SceneBox, "id">) => {
        const made = { id: `${id}${boxes.length}`, ...box };
        boxes.push(made);
        return made;
      };
      this.#addCard(own, x, top, add, ports);
      top += this.#computeCardHeight(own) + CARD_GAP_PX;
    }
    return { boxes, ports };
  }

  #addCard(
    own: readonly AttachedPort[],
    left: number,
    top: number,
    add: (box: Omit<SceneBox, "id">) => SceneBox,
    ports: Map<AttachedPort, SceneBox>,
  ): void {
    const [first] = own;
    if (first === undefined) return;
    const { card, gatewayOffset, measure } = this.#dimensions;
    const { zone } = first.port;
    const target = getPortLocation(first);
    const centre = left + card / 2;
    const height = this.#computeCardHeight(own);
    add({ kind: "card", label: () => "", x: centre, y: top + height / 2, width: card, height, target });
    const head = { y: top + CARD_HEADER_PX / 2 + 2, height: CARD_HEADER_PX - 4 };
    const router = labelName(formatRouterName(first));
    const split = Math.min(
      measure("zone", labelName(zone)),
      Math.max(card - measure("router", router), card / 2),
    );
    add({
      kind: "zone",
      label: labelName(zone),
      x: left + split / 2,
      width: split,
      target: { view: "zone", zone },
      ...head,
    });
    add({ kind: "router", label: router, x: centre + split / 2, width: card - split, target, ...head });
    let y = top + CARD_HEADER_PX;
    for (const attached of own) {
      const portHeight = this.#computePortHeight(attached);
      const box = { x: centre, y: y + portHeight / 2, width: card, height: portHeight, target };
      ports.set(attached, add({ kind: "port", label: () => "", ...box }));
      const addLine = ({ kind, label }: PortLabel, line: number, from: number, to: number) => {
        const middle = y + PORT_PADDING_PX / 2 + (line + 0.5) * LINE_PX;
        add({ kind, label, x: left + (from + to) / 2, y: middle, width: to - from, height: LINE_PX, target });
      };
      const { addresses, gateways } = listPortLabels(attached);
      const firstGatewayLine = gatewayOffset === 0 ? addresses.length : 0;
      for (const [i, label] of addresses.entries()) addLine(label, i, 0, gatewayOffset || card);
      for (const [i, label] of gateways.entries()) addLine(label, firstGatewayLine + i, gatewayOffset, card);
      y += portHeight;
    }
    const found = this.#topologyIndex.getErrorsAndWarnings(...own.map(({ port }) => port));
    if (found[0] === undefined) return;
    const label = String(found.length);
    const width = BADGE_SIZE_PX + (label.length - 1) * BADGE_DIGIT_PX;
    const badge = { x: left + card, y: top, width, height: BADGE_SIZE_PX };
    const findings: ViewLocation = { view: "findings", code: found[0].code };
    add({
      kind: found[0].severity === "error" ? "error-badge" : "warning-badge",
      label: () => label,
      target: findings,
      ...badge,
    });
  }

  #computeCardHeight(ports: readonly AttachedPort[]): number {
    return ports.reduce((sum, port) => sum + this.#computePortHeight(port), CARD_HEADER_PX + CARD_FOOTER_PX);
  }

  #computePortHeight(attached: AttachedPort): number {
    const { addresses, gateways } = listPortLabels(attached);
    const isStacked = this.#dimensions.gatewayOffset === 0;
    const lines = isStacked
      ? addresses.length + gateways.length
      : Math.max(addresses.length, gateways.length);
    return lines * LINE_PX + PORT_PADDING_PX;
  }
}

type PortLabel = Pick<SceneBox, "kind" | "label">;

/** Returns a port's labels. The port's name is used if the port has no address. */
function listPortLabels({ port }: AttachedPort): Record<"addresses" | "gateways", PortLabel[]> {
  const { addresses, name } = port;
  const { active, standby } = labelGateways(port);
  const lines = addresses.length === 0 ? [name] : addresses;
  return {
    addresses: lines.map((line) => ({ kind: "address", label: labelName(line) })),
    gateways: [
      { kind: port.active === null && !port.inEveryZone ? "no-gateway" : "active", label: active },
      { kind: "standby", label: standby },
    ],
  };
}

/** Returns the widths in pixels that the widest card and the widest address need. */
function measureCards(
  ports: readonly AttachedPort[],
  { isNarrow, measure }: SceneOptions,
): Record<"card" | "address", number> {
  const labels = ports.map(listPortLabels);
  const findWidest = (all: readonly PortLabel[]) =>
    Math.max(0, ...all.map(({ kind, label }) => measure(kind, label)));
  const address = findWidest(labels.flatMap(({ addresses }) => addresses));
  const gateway = findWidest(labels.flatMap(({ gateways }) => gateways));
  const headers = ports.map(
    (attached) =>
      measure("zone", labelName(attached.port.zone)) +
      measure("router", labelName(formatRouterName(attached))),
  );
  return { address, card: Math.max(isNarrow ? Math.max(address, gateway) : address + gateway, ...headers) };
}
