/** The topology model that is used by `ovn-icctl topology` and the web UI. */
export { assembleTopology, buildTopology } from "./build-topology.ts";
export { describeCauseOnset } from "./causes.ts";
export type {
  ObjectOwner,
  Topology,
  TopologyPort,
  TransitDatapath,
} from "./model.ts";
export {
  describeActiveGateway,
  describeStandbyGateways,
  isPortBound,
  NO_ACTIVE_GATEWAY,
} from "./port-gateways.ts";
export { findVmPorts } from "./vm-ports.ts";
