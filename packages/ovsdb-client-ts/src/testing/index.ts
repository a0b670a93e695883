/**
 * Real servers for tests: `ovsdb-server` from Open vSwitch, standalone, as a cluster or as a relay, each on a
 * new database in a directory of its own. They end with the program that started them.
 *
 * @packageDocumentation
 */
export { type Certificates, makeCertificates } from "./certificates.ts";
export {
  type Cluster,
  type ClusterOptions,
  type RelayOptions,
  startCluster,
  startRelay,
} from "./cluster.ts";
export { formatDatabaseFile } from "./database-file.ts";
export type { Seed } from "./seed.ts";
export { type Server, type ServerListenOptions, type StandaloneOptions, startStandalone } from "./server.ts";
