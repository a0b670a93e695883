/**
 * Runs Open vSwitch's `ovsdb-server` for tests: standalone, clustered or as a relay. Each server gets a new
 * database in a temporary directory and is stopped when the process exits.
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
