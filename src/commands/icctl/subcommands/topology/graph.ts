// The graph from which the DOT and Mermaid output is rendered. Nodes are identified by generated IDs instead
// of by name, because the names are untrusted.

import type { Topology, TopologyPort, TransitDatapath } from "#analysis/topology/index";
import { isPortBound } from "#analysis/topology/index";
import type { DrawingLabel } from "#analysis/topology/labels";
import { labelGateways, labelName, labelWithState } from "#analysis/topology/labels";
import type { HealthState } from "#analysis/topology/model";
import { describePortRouter, getPortRouterKey, indexTransitStates } from "#analysis/topology/model";
import { escapeControlChars } from "#core/util/printable";

/** A router, or a port whose router is unknown. */
export interface GraphRouterNode {
  readonly id: string;
  readonly label: string;
}

export interface GraphZoneNode {
  readonly id: string;
  readonly label: string;
  readonly routers: readonly GraphRouterNode[];
}

export interface GraphTransitNode {
  readonly id: string;
  /** The name, followed by the state unless it is healthy. */
  readonly label: string;
  readonly kind: TransitDatapath["kind"];
  /** The fill color for the state, which is dark enough for white text. */
  readonly color: string;
}

export interface GraphEdge {
  readonly from: string;
  readonly to: string;
  /** The lines of the label: the port's addresses and gateways. */
  readonly lines: readonly string[];
  /** Whether the port is bound to a gateway and can forward traffic. */
  readonly bound: boolean;
}

export interface RenderGraph {
  readonly zones: readonly GraphZoneNode[];
  readonly transits: readonly GraphTransitNode[];
  readonly edges: readonly GraphEdge[];
}

/** Longer names would distort the graph layout. */
const MAX_NAME_LENGTH = 60;

const STATE_COLORS: Readonly<Record<HealthState, string>> = {
  healthy: "#1f5fa8",
  peer: "#5a6472",
  unknown: "#5a6472",
  degraded: "#80590b",
  failed: "#b3321f",
};

export function buildRenderGraph({ zones, transits, tenants }: Topology): RenderGraph {
  const getState = indexTransitStates(tenants);
  const routers = new Map<string, GraphRouterNode & { readonly zone: string }>();
  const edges: GraphEdge[] = [];
  const nodes = transits.map(({ kind, name, ports }, i): GraphTransitNode => {
    const to = `t${i}`;
    for (const port of ports) {
      const key = getPortRouterKey(port);
      const label = formatLabel(labelName(describePortRouter(port)));
      const node = routers.get(key) ?? { id: `r${routers.size}`, label, zone: port.zone };
      routers.set(key, node);
      edges.push({ from: node.id, to, lines: formatPortLabel(port), bound: isPortBound(port) });
    }
    const state = getState({ kind, name });
    return { id: to, label: formatLabel(labelWithState(name, state)), kind, color: STATE_COLORS[state] };
  });
  const all = [...routers.values()];
  return {
    zones: zones.map(({ name }, i) => ({
      id: `z${i}`,
      label: formatLabel(labelName(name)),
      routers: all.filter(({ zone }) => zone === name),
    })),
    transits: nodes,
    edges,
  };
}

function formatPortLabel(port: TopologyPort): string[] {
  const { active, standby } = labelGateways(port);
  return [...port.addresses.map(labelName), active, standby].map(formatLabel);
}

function formatLabel(label: DrawingLabel): string {
  return escapeControlChars(label(MAX_NAME_LENGTH));
}
