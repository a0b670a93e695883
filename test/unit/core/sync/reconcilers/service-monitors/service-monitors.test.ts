import { describe, expect, it } from "vitest";
import { checkMonitorGuards } from "#core/sync/reconcilers/service-monitors/monitor-guards";
import { serviceMonitorReconciler } from "#core/sync/reconcilers/service-monitors/service-monitors";
import { isBackendStopped } from "#core/sync/reconcilers/service-monitors/stopped-backends";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, MemoryZone } from "#test/harness/memory/memory-zone";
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

/** The service monitor that the local northd creates for a backend in zone az2. */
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

/** The local backend. */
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
      name: "is published in IC-SB",
      given: mergeRows(twoZones(), mac, sbMonitor()),
      operations: [
        "icSb + Service_Monitor type=load-balancer, ip=10.1.0.5, port=80, protocol=tcp, src_ip=10.9.0.1, logical_port=vm1, options={az-name=az2}, src_mac=02:00:00:00:00:99, source_availability_zone=az1, target_availability_zone=az2",
      ],
    },
    {
      name: "is not published before northd sets svc_monitor_mac",
      given: mergeRows(twoZones(), sbMonitor()),
    },
    {
      name: "is not published if it targets the local zone",
      given: mergeRows(twoZones(), mac, sbMonitor({ options: { "az-name": "az1" } })),
    },
    {
      name: "is not published if its type is unsupported",
      given: mergeRows(twoZones(), mac, sbMonitor({ protocol: "icmp" })),
      messages: ["explain: monitor-not-supported of Service_Monitor m1"],
    },
    {
      name: "gets its status from IC-SB",
      given: mergeRows(
        twoZones(),
        mac,
        sbMonitor(),
        icMonitor("az1", "az2", { status: "online", options: { "az-name": "az2" } }),
      ),
      operations: ["sb ~ Service_Monitor m1: status=online"],
    },
    {
      name: "is deleted from IC-SB when northd deletes it",
      given: mergeRows(twoZones(), mac, icMonitor("az1", "az2")),
      operations: ["icSb - Service_Monitor g1"],
    },
    {
      name: "is ignored with an older schema",
      given: mergeRows(twoZones(), mac, sbMonitor()),
      without: ["icSb.Service_Monitor"],
    },
  ]);
});

describe("a monitor that another zone requests", () => {
  itPlans(serviceMonitorReconciler, [
    {
      name: "runs if the backend is up",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend()),
      operations: [expectedSbInsert],
    },
    {
      name: "does not run if the backend is not up",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend({ up: null })),
    },
    {
      name: "reports its status in IC-SB",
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
      name: "reuses a monitor that northd created",
      given: mergeRows(twoZones(), mac, icMonitor("az2", "az1"), backend(), {
        sb: { Service_Monitor: [{ _uuid: "own", ...key, src_ip: "10.9.0.1", status: "online" }] },
      }),
      operations: ["icSb ~ Service_Monitor g1: status=online"],
    },
    {
      name: "is deleted when the request is deleted",
      given: mergeRows(twoZones(), mac, backend(), {
        sb: { Service_Monitor: [{ _uuid: "l1", ...key, src_ip: "10.9.0.1", ic_learned: true }] },
      }),
      operations: ["sb - Service_Monitor l1"],
    },
    {
      name: "does not run if monitor learning is disabled",
      given: mergeRows(
        twoZones({ "ic-svc-monitor-learn": "false" }),
        mac,
        icMonitor("az2", "az1"),
        backend(),
      ),
      messages: ["explain: monitor-learning-off of Service_Monitor g1"],
    },
    {
      name: "does not run for a denied zone",
      given: mergeRows(
        twoZones({ "ic-svc-monitor-deny": "az3, az2" }),
        mac,
        icMonitor("az2", "az1"),
        backend(),
      ),
      messages: ["explain: monitor-zone-denied of Service_Monitor g1"],
    },
    {
      name: "does not run in strict mode if the port lacks the address",
      given: mergeRows(
        twoZones(STRICT),
        mac,
        icMonitor("az2", "az1"),
        backend({ mac: ["02:00:00:00:00:05 10.1.0.6"] }),
      ),
      messages: rejectionLines("monitor-ip-port-mismatch"),
    },
    {
      name: "runs in strict mode at any address of a port with unknown addresses",
      given: mergeRows(twoZones(STRICT), mac, icMonitor("az2", "az1"), backend({ mac: ["unknown"] })),
      operations: [expectedSbInsert],
    },
    {
      name: "does not run in strict mode if its source address is local",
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
      name: "is rejected if its zone exceeds the limit",
      given: mergeRows(twoZones({ "ic-max-svc-monitors": "0" }), mac, icMonitor("az2", "az1"), backend()),
      messages: [
        "explain: too-many-monitors of Service_Monitor g1",
        "warn: too-many-monitors of Service_Monitor g1",
      ],
    },
  ]);
});

describe("a backend that was online", () => {
  const requested = mergeRows(twoZones(), mac, icMonitor("az2", "az1", { status: "online" }), {
    sb: {
      Encap: [{ _uuid: "e1", type: "geneve", ip: "10.255.0.1" }],
      Chassis: [{ name: "hv1", encaps: ["e1"] }],
    },
  });
  const probed = (more: FixtureRow<"sb", "Service_Monitor">) =>
    sbMonitor({
      remote: false,
      options: {},
      src_mac: "02:00:00:00:00:99",
      chassis_name: "hv1",
      status: "online",
      ...more,
    });
  const reportsOffline = "icSb ~ Service_Monitor g1: status=offline";
  const ports = { unbound: backend(), deleted: {} };
  const boundPorts = {
    "is bound, but down": backend({ chassis: "hv1", up: false }),
    "has only an additional chassis": backend({ additional_chassis: ["hv1"], up: false }),
  };

  itPlans(serviceMonitorReconciler, [
    ...Object.entries(ports).flatMap(([state, port]) => [
      {
        name: `goes offline only in IC-SB if its port is ${state}`,
        given: mergeRows(requested, port, probed({ ic_learned: true })),
        operations: [reportsOffline],
      },
      ...["10.9.0.1", "10.9.0.2"].map((source) => ({
        name: `goes offline only in IC-SB if its port is ${state} and northd probes it from ${source}`,
        given: mergeRows(requested, port, probed({ src_ip: source })),
        operations: [reportsOffline],
      })),
    ]),
    ...Object.entries(boundPorts).map(([state, port]) => ({
      name: `stays online if its port ${state}`,
      given: mergeRows(requested, port, probed({ ic_learned: true })),
    })),
    {
      name: "goes offline if northd has deleted its monitor with its port",
      given: requested,
      operations: [reportsOffline],
    },
    {
      name: "stays online if its port was never bound",
      given: mergeRows(requested, backend({ up: false }), probed({ ic_learned: true, chassis_name: "" })),
    },
  ]);
});

it.each([
  { port: "vm1", most: "1", waits: 1 },
  { port: "another", most: "1", waits: 0 },
  { port: "another", most: "0", waits: 1 },
])("defers $waits with pending port $port and limit $most", ({ port, most, waits }) => {
  const given = mergeRows(twoZones({ "ic-max-svc-monitors": most }), mac, backend(), icMonitor("az2", "az1"));
  const { view } = new MemoryZone(given);
  const outcome = view.withContext({ pendingPorts: new Set([port]) }, () =>
    summarizePlans(serviceMonitorReconciler, view),
  );
  expect(outcome.waits).toHaveLength(waits);
  expect(outcome.operations).toEqual(waits === 0 ? [expectedSbInsert] : []);
});

describe("the guards of a request", () => {
  const listRejections = (...rows: FixtureRows[]) => {
    const view = createZoneView(mergeRows(...rows));
    return [...view.icSb.Service_Monitor].map((monitor) => checkMonitorGuards(view, monitor)?.reason);
  };

  it.each([
    [{ ip: "web" }, "monitor-ip-port-mismatch"],
    [{ ip: "web", logical_port: "unbound" }, "monitor-ip-port-mismatch"],
    [{ ip: "10.7.0.1", logical_port: "unbound" }, undefined],
    [{ src_ip: "web" }, "monitor-source-not-remote"],
    [{ src_ip: "10.1.0.5" }, "monitor-source-not-remote"],
  ])("in strict mode, reject a request with %j as %s", (columns, reason) => {
    expect(listRejections(twoZones(STRICT), backend(), icMonitor("az2", "az1", columns))).toEqual([reason]);
  });

  it.each([
    ["a valid request", {}, "too-many-monitors"],
    ["a request for another zone", { target_availability_zone: "az3" }, undefined],
    ["a request with an invalid source", { src_ip: "0" }, undefined],
  ])("with a limit of one, reject the request after %s as %s", (_name, columns, reason) => {
    const zones = twoZones({ ...STRICT, "ic-max-svc-monitors": "1" });
    const first = icMonitor("az2", "az1", { _uuid: "g0", port: 79, ...columns });
    expect(listRejections(zones, backend(), first, icMonitor("az2", "az1"))[1]).toBe(reason);
  });
});

describe("the SB row of a request", () => {
  const plan = (options: Record<string, string>, ...rows: FixtureRows[]) =>
    summarizePlans(
      serviceMonitorReconciler,
      createZoneView(mergeRows(twoZones(options), mac, backend(), ...rows)),
    ).operations;

  it.each([
    ["az1", "az-name=az1, interval=5"],
    ["az3", "interval=5"],
  ])("in strict mode, with az-name=%s, keeps the options %s", (zone, kept) => {
    const request = icMonitor("az2", "az1", { options: { "az-name": zone, interval: "5", other: "az1" } });
    expect(plan(STRICT, request)).toEqual([expectedSbInsert.replace("options={}", `options={${kept}}`)]);
  });

  it.each([
    [{}, "10.9.0.1"],
    [{ "ic-svc-monitor-deny": "az2" }, "10.9.0.2"],
  ])("with the options %j, is created once for two requests of a backend, from %s", (options, source) => {
    const first = icMonitor("az2", "az1", { _uuid: "00000000-0000-4000-8000-000000000001" });
    const second = icMonitor("az3", "az1", {
      _uuid: "00000000-0000-4000-8000-000000000002",
      src_ip: "10.9.0.2",
    });
    expect(plan(options, second, first)).toEqual([expectedSbInsert.replace("10.9.0.1", source)]);
  });
});

it.each([{ options: {} }, { protocol: "icmp" }, { type: "network-function" }] as const)(
  "an SB monitor with %j is not requested",
  (columns) => {
    const view = createZoneView(mergeRows(twoZones(), mac, sbMonitor(columns)));
    expect(summarizePlans(serviceMonitorReconciler, view).operations).toEqual([]);
  },
);

it.each([
  ["az1", true],
  ["az2", false],
])("an unbound backend with a status in zone %s has stopped here: %s", (target, expected) => {
  const view = createZoneView(
    mergeRows(twoZones(), sbMonitor(), icMonitor("az3", target, { status: "online" })),
  );
  expect([...view.icSb.Service_Monitor].map((request) => isBackendStopped(view, request))).toEqual([
    expected,
  ]);
});
