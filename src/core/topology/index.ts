/**
 * What zones have built between them, as one model from which all pictures are made. What others may use of
 * it.
 */
export { buildTopology } from "./build-topology.ts";
export { filterTopology } from "./filter.ts";
export type {
  Topology,
  TopologyPort,
  TransitDatapath,
} from "./model.ts";
export { overlayTopologies } from "./overlay.ts";
