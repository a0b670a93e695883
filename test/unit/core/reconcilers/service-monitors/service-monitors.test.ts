import { describe, expect, it } from "vitest";
import { serviceMonitorReconciler } from "#core/reconcilers/service-monitors/service-monitors";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "../support/plan-summary.ts";
import { itPlans, mergeRows, STRICT, twoZones } from "../support/table-tests.ts";

const mac: FixtureRows = { sb: { SB_Global: [{ options: { svc_monitor_mac: "02:00:00:00:00:99" } }] } };
const key = {
  type: "load-balancer",
  ip: "10.1.0.5",
  port: 80,
  protocol: "tcp",
  logical_port: "vm1",
} as const;

/** What northd here wants to know of a backend in zone az2. */
function sbMonitor(more: FixtureRow<"sb", "Service_Monitor"> = {}): FixtureRows {
  return {
    sb: {
      Service_Monitor: [
        { _uuid: "m1", ...key, src_ip: "10.9.0.1", remote: true, options: { "az-name": "az2" }, ...more },
      ],
    },
  };
}

function icMonitor(
  source: string,
  target: string,
  more: FixtureRow<"icSb", "Service_Monitor"> = {},
): FixtureRows {
  return {
    icSb: {
      Service_Monitor: [
        {
          _uuid: "g1",
          ...key,
          src_ip: "10.9.0.1",
          src_mac: "02:00:00:00:00:99",
          source_availability_zone: source,
          target_availability_zone: target,
          ...more,
        },
      ],
    },
  };
}

/** The backend, in this zone. */
function backend(more: FixtureRow<"sb", "Port_Binding"> = {}): FixtureRows {
  return {
    sb: {
      Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1 }],
      Port_Binding: [
        {
          logical_port: "vm1",
          datapath: "d1",
          tunnel_key: 1,
          up: true,
          mac: ["02:00:00:00:00:05 10.1.0.5"],
          ...more,
        },
      ],
    },
  };
}

const expectedSbInsert =
  'sb + Service_Monitor type=load-balancer, ip=10.1.0.5, port=80, protocol=tcp, src_ip=10.9.0.1, logical_port=vm1, options={}, src_mac=02:00:00:00:00:99, chassis_name="", ic_learned=true, remote=false';
const rejectionLines = (reason: string) => [
  `warn: ${reason} of Service_Monitor g1`,
  `explain: ${reason} of Service_Monitor g1`,
];

describe("a monitor of a backend in another zone", () => {
  itPlans(serviceMonitorReconciler, [
    {
      name: "is made known",
      given: mergeRows(twoZones(), mac, sbMonitor()),
      operations: [
        "icSb + Service_Monitor type=load-balancer, ip=10.1.0.5, port=80, protocol=tcp, src_ip=10.9.0.1, logical_port=vm1, options={az-name=az2}, src_mac=02:00:00:00:00:99, source_availability_zone=az1, target_availability_zone=az2",
      ],
    },
    {
      name: "is not made known before northd has told its address",
      given: mergeRows(twoZones(), sbMonitor()),
    },
    {
      name: "is not made known for this zone itself",
      given: mergeRows(twoZones(), mac, sbMonitor({ options: { "az-name": "az1" } })),
    },
    {
      name: "is not made known of a kind that can't be watched",
      given: mergeRows(twoZones(), mac, sbMonitor({ protocol: "icmp" })),
      messages: ["explain: monitor-not-supported of Service_Monitor m1"],
    },
    {
      name: "is told what the other zone has found",
      given: mergeRows(
        twoZones(),
        mac,
        sbMonitor(),
        icMonitor("az1", "az2", { status: "online", options: { "az-name": "az2" } }),
      ),
      operations: ["sb ~ Service_Monitor m1: status=online"],
    },
    {
      name: "goes when northd wants it no more",
      given: mergeRows(twoZones(), mac, icMonitor("az1", "az2")),
      operations: ["icSb - Service_Monitor g1"],
    },
    {
      name: "is nothing that older servers know",
      given: mergeRows(twoZones(), mac, sbMonitor()),
      without: ["icSb.Service_Monitor"],
    },
  ]);
});

describe("a monitor that another zone asks for", () => {
  itPlans(serviceMonitorReconciler, [
    {
      name: "is run where the backend is up",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend()),
      operations: [expectedSbInsert],
    },
    {
      name: "is not run where it is not",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend({ up: null })),
    },
    {
      name: "tells the other zone what was found",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend(), {
        sb: {
          Service_Monitor: [
            {
              _uuid: "l1",
              ...key,
              src_ip: "10.9.0.1",
              src_mac: "02:00:00:00:00:99",
              ic_learned: true,
              status: "offline",
            },
          ],
        },
      }),
      operations: ["icSb ~ Service_Monitor g1: status=offline"],
    },
    {
      name: "is answered by one that northd runs itself",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend(), {
        sb: { Service_Monitor: [{ _uuid: "own", ...key, src_ip: "10.9.0.1", status: "online" }] },
      }),
      operations: ["icSb ~ Service_Monitor g1: status=online"],
    },
    {
      name: "goes when it is not asked for any more",
      given: mergeRows(twoZones(), mac, backend(), {
        sb: { Service_Monitor: [{ _uuid: "l1", ...key, src_ip: "10.9.0.1", ic_learned: true }] },
      }),
      operations: ["sb - Service_Monitor l1"],
    },
    {
      name: "is not run where none is to be",
      given: mergeRows(
        twoZones({ "ic-svc-monitor-learn": "false" }),
        mac,
        icMonitor("az2", "az1"),
        backend(),
      ),
      messages: ["explain: monitor-learning-off of Service_Monitor g1"],
    },
    {
      name: "is not run for a zone that is denied",
      given: mergeRows(
        twoZones({ "ic-svc-monitor-deny": "az3, az2" }),
        mac,
        icMonitor("az2", "az1"),
        backend(),
      ),
      messages: ["explain: monitor-zone-denied of Service_Monitor g1"],
    },
    {
      name: "is not run at an address that the port doesn't have, in strict mode",
      given: mergeRows(
        twoZones(STRICT),
        mac,
        icMonitor("az2", "az1"),
        backend({ mac: ["02:00:00:00:00:05 10.1.0.6"] }),
      ),
      messages: rejectionLines("monitor-ip-port-mismatch"),
    },
    {
      name: "is run at any address of a port that may have others, in strict mode",
      given: mergeRows(twoZones(STRICT), mac, icMonitor("az2", "az1"), backend({ mac: ["unknown"] })),
      operations: [expectedSbInsert],
    },
    {
      name: "is not run from an address of this zone, in strict mode",
      given: mergeRows(twoZones(STRICT), mac, icMonitor("az2", "az1"), backend(), {
        nb: {
          Logical_Router: [{ name: "lr1", ports: ["lrp1"] }],
          Logical_Router_Port: [{ name: "lrp1", networks: ["10.9.0.1/24"] }],
        },
      }),
      messages: rejectionLines("monitor-source-not-remote"),
    },
    {
      name: "keeps unknown options",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1", { options: { odd: "1" } }), backend()),
      operations: [expectedSbInsert.replace("options={}", "options={odd=1}")],
    },
    {
      name: "loses unknown options in strict mode",
      given: mergeRows(twoZones(STRICT), mac, icMonitor("az2", "az1", { options: { odd: "1" } }), backend()),
      operations: [expectedSbInsert],
      messages: rejectionLines("monitor-option-unknown"),
    },
    {
      name: "is left out of more than a zone may have",
      given: mergeRows(twoZones({ "ic-max-svc-monitors": "0" }), mac, icMonitor("az2", "az1"), backend()),
      messages: [
        "explain: too-many-monitors of Service_Monitor g1",
        "warn: too-many-monitors of Service_Monitor g1",
      ],
    },
  ]);
});

it.each([
  { port: "vm1", most: "1", waits: 1 },
  { port: "another", most: "1", waits: 0 },
  { port: "another", most: "0", waits: 1 },
])("while $port is asked for, and $most may be run, $waits wait", ({ port, most, waits }) => {
  const given = mergeRows(twoZones({ "ic-max-svc-monitors": most }), mac, backend(), icMonitor("az2", "az1"));
  const { view } = new MemoryZone(given);
  const outcome = view.withContext({ pendingPorts: new Set([port]) }, () =>
    summarizePlans(serviceMonitorReconciler, view),
  );
  expect(outcome.waits).toHaveLength(waits);
  expect(outcome.operations).toEqual(waits === 0 ? [expectedSbInsert] : []);
});
