/** The expected contents of the dashboard. */
import { expect } from "vitest";
import { POSITIVE } from "./table.ts";

const ZONES = ["az1", "az2"];
const CONTROLLERS = ["az1-a", "az1-b", "az2-a", "az2-b"];
const FRACTION: unknown = expect.toSatisfy((value: number) => value >= 0 && value < 1);

/** Gives the same value to each legend that consists of a word from each list. */
function fillLegends(
  first: readonly string[],
  second: readonly string[],
  value: unknown,
): Record<string, unknown> {
  return Object.fromEntries(
    first.flatMap((firstLabel) => second.map((secondLabel) => [`${firstLabel} ${secondLabel}`, value])),
  );
}

/** The values of every panel for a healthy `MonitoredDeployment`. Rows of the alert table fill the empty panels. */
export const HEALTHY_PANELS = {
  "Broken paths": { broken: 0, unknown: 0 },
  Tunnels: { down: 0, unknown: 0 },
  Zones: { az1: 0, az2: 0 },
  Monitors: { current: 2 },
  "Age of results": { age: expect.toSatisfy((value: number) => value >= 0) },
  Paths: {
    reachable: 12,
    peer: 0,
    broken: 0,
    "partly-broken": 0,
    unknown: 0,
    blocked: 0,
    "not-connected": 0,
  },
  // The last minute can include a fault, or a moment in which a standby has claimed a new port.
  "Probe loss": expect.objectContaining({ "az1-gw1 to az2-gw1": FRACTION, "az2-gw1 to az1-gw1": FRACTION }),
  Faults: {},
  Errors: {},
  Components: fillLegends(ZONES, ["controller", "northd", "gateway"], 0),
  Databases: {
    OVN_IC_Northbound: 0,
    OVN_IC_Southbound: 0,
    ...fillLegends(ZONES, ["OVN_Northbound", "OVN_Southbound"], 0),
  },
  "Ports without failover": { az1: 0, az2: 0 },
  "Server failures tolerated": {},
  "Next certificate expiry": {},
  State: { "az1 az1-a": 1, "az1 az1-b": 0, "az2 az2-a": 1, "az2 az2-b": 0 },
  Connections: fillLegends(["NB", "SB", "IC-NB", "IC-SB"], CONTROLLERS, 1),
  Routes: fillLegends(ZONES, ["advertised", "learned"], 6),
  "Filtered objects, by reason": { "default-route-not-allowed": 2 },
  Transactions: {
    ...fillLegends(ZONES, ["committed"], POSITIVE),
    ...fillLegends(ZONES, ["rejected", "retried"], FRACTION),
  },
  "Pass duration (p99), by stage": expect.objectContaining({ "transit-switches": POSITIVE }),
  "Work items planned": expect.objectContaining({ "transit-switches": POSITIVE }),
  "Zones behind nb_ic_cfg": { az1: 0, az2: 0 },
  "Objects failing to reconcile": { az1: 0, az2: 0 },
  "CPU and memory": fillLegends(CONTROLLERS, ["cores", "GiB"], FRACTION),
};
