import type { LinkStatus } from "../model/reachability.ts";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getPortLocation, getTransitLocation } from "../model/topology-index.ts";
import type { ViewLocation } from "../model/view-location.ts";
import { CHANGE_LABELS } from "../util/format.ts";

/**
 * The kinds of boxes in a diagram. The `zone`, `router`, `port` and `key` boxes are text labels. A `card` is
 * a frame around such labels. A `badge` shows the number of findings.
 */
export const BOX_KINDS = ["card", "zone", "router", "port", "key", "badge", "transit"] as const;
export type BoxKind = (typeof BOX_KINDS)[number];

export interface SceneBox {
  readonly id: string;
  readonly kind: BoxKind;
  readonly label: string;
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
  /** The number of ports that are not drawn because of `MAX_PORTS_PER_SIDE`. */
  readonly omitted: number;
}

/** Sizes in pixels. */
export interface SceneDimensions {
  readonly card: number;
  readonly transit: number;
  /**
   * The horizontal space between the router boxes and the transit switch nodes. The edges are drawn in this
   * space.
   */
  readonly gap: number;
  /** Whether a router's box is wide enough to show two labels side by side. */
  readonly wide: boolean;
}

export const WIDE_DIMENSIONS: SceneDimensions = { card: 232, transit: 168, gap: 170, wide: true };
export const NARROW_DIMENSIONS: SceneDimensions = { card: 108, transit: 80, gap: 28, wide: false };

const [CARD_HEADER_PX, PORT_ROW_PX, CARD_FOOTER_PX, CARD_GAP_PX] = [28, 21, 7, 14];
const TRANSIT_HEIGHT_PX = 38;
const MAX_TRANSIT_OFFSET_PX = 220;
const BADGE_SIZE_PX = 17;
/**
 * The maximum number of ports drawn on each side of the diagram. Any further ports appear only in the port
 * table.
 */
const MAX_PORTS_PER_SIDE = 40;

export interface GraphSides {
  readonly left: readonly AttachedPort[];
  readonly right: readonly AttachedPort[];
  /**
   * Returns the status of the link between a port's router and its transit switch. If this function is
   * omitted, the status is derived from the port alone, and routes are not considered.
   */
  readonly getLinkStatus?: (attached: AttachedPort) => LinkStatus;
}

function getDefaultLinkStatus({ port: { gateway, change } }: AttachedPort): LinkStatus {
  const state =
    change === "added" || change === "removed" ? change : gateway === null ? "unbound" : "default";
  return { state, toRouter: false, toTransit: false };
}

export function layoutScene(
  index: TopologyIndex,
  { left, right, getLinkStatus = getDefaultLinkStatus }: GraphSides,
  dimensions: SceneDimensions,
): Scene {
  const { card, transit, gap } = dimensions;
  const [first, second] = [left.slice(0, MAX_PORTS_PER_SIDE), right.slice(0, MAX_PORTS_PER_SIDE)];
  const columns = [
    new RouterColumn(index, first, dimensions),
    new RouterColumn(index, second, dimensions),
  ] as const;
  const transits = [...new Set([...first, ...second].map((attached) => attached.transit))];
  const pitch = TRANSIT_HEIGHT_PX + CARD_GAP_PX * 2;
  const middle = transits.length * pitch - CARD_GAP_PX * 2;
  const height = Math.max(middle, ...columns.map((column) => column.height));
  // Limit the vertical offset of the transit switch nodes, so that they are visible without scrolling even if
  // there are many routers.
  const top = Math.min((height - middle) / 2, MAX_TRANSIT_OFFSET_PX) + TRANSIT_HEIGHT_PX / 2;
  const nodes = transits.map(
    (one, i): SceneBox => ({
      id: `t${i}`,
      kind: "transit",
      label: one.name,
      x: card + gap + transit / 2,
      y: top + i * pitch,
      width: transit,
      height: TRANSIT_HEIGHT_PX,
      target: getTransitLocation(one),
    }),
  );
  const far = card + 2 * gap + transit;
  const attached = [columns[0].layout("l", 0, height), columns[1].layout("r", far, height)];
  const lines = attached.flatMap(({ ports }) =>
    [...ports].flatMap(([one, port]): SceneEdge[] => {
      const transit = nodes[transits.indexOf(one.transit)];
      return transit === undefined ? [] : [{ port, transit, ...getLinkStatus(one) }];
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

interface ColumnLayout {
  readonly boxes: readonly SceneBox[];
  readonly ports: ReadonlyMap<AttachedPort, SceneBox>;
}

/** A column in the diagram. Each router in the column is drawn as a card (a framed group of labels). */
class RouterColumn {
  readonly height: number;
  readonly #topologyIndex: TopologyIndex;
  readonly #dimensions: SceneDimensions;
  readonly #routers = new Map<string, AttachedPort[]>();

  constructor(index: TopologyIndex, ports: readonly AttachedPort[], dimensions: SceneDimensions) {
    this.#topologyIndex = index;
    this.#dimensions = dimensions;
    for (const attached of ports) {
      const { zone, router, name } = attached.port;
      const key = JSON.stringify([zone, router ?? name]);
      this.#routers.set(key, [...(this.#routers.get(key) ?? []), attached]);
    }
    const heights = [...this.#routers.values()].map(computeCardHeight);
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
      top += computeCardHeight(own) + CARD_GAP_PX;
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
    const { card, wide } = this.#dimensions;
    const { zone } = first.port;
    const target = getPortLocation(first);
    const centre = left + card / 2;
    const height = computeCardHeight(own);
    add({ kind: "card", label: "", x: centre, y: top + height / 2, width: card, height, target });
    const head = { y: top + CARD_HEADER_PX / 2 + 2, height: CARD_HEADER_PX - 4 };
    const half = wide ? card / 2 : card;
    const toZone: ViewLocation = { view: "zone", zone };
    add({ kind: "zone", label: zone, x: left + half / 2, width: half, target: toZone, ...head });
    if (wide)
      add({
        kind: "router",
        label: formatRouterName(first),
        x: centre + card / 4,
        width: half,
        target,
        ...head,
      });
    for (const [i, attached] of own.entries()) {
      const row = { y: top + CARD_HEADER_PX + (i + 0.5) * PORT_ROW_PX, height: PORT_ROW_PX, target };
      const label = getPortLabel(attached);
      ports.set(attached, add({ kind: "port", label, x: centre, width: card, ...row }));
      const about = getPortAnnotation(attached);
      if (wide || attached.port.change !== undefined)
        add({ kind: "key", label: about, x: centre + card / 4, width: card / 2, ...row });
    }
    const found = this.#topologyIndex.getErrorsAndWarnings(...own.map(({ port }) => port));
    if (found[0] === undefined) return;
    const badge = { x: left + card, y: top, width: BADGE_SIZE_PX, height: BADGE_SIZE_PX };
    const findings: ViewLocation = { view: "findings", code: found[0].code };
    add({ kind: "badge", label: String(found.length), target: findings, ...badge });
  }
}

function computeCardHeight(ports: readonly AttachedPort[]): number {
  return CARD_HEADER_PX + ports.length * PORT_ROW_PX + CARD_FOOTER_PX;
}

/** Returns the port's first address, or the port's name if it has no address. */
function getPortLabel({ port: { addresses, name } }: AttachedPort): string {
  return addresses[0]?.split("/")[0] ?? name;
}

function getPortAnnotation({ port: { key, change } }: AttachedPort): string {
  return change === undefined ? `key ${key}` : CHANGE_LABELS[change];
}
