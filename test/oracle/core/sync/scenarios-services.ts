import type { Scenario } from "./scenario.ts";

const BIND_BACKEND = ["az2.sb lsp-bind vm2 hv2", "az2.sb set Port_Binding vm2 up=true"];
/** `lsp-unbind` would also clear `up`, unlike ovn-controller. OVN's ovn-ic then recreates the monitor. */
const UNBIND_BACKEND = ["az2.sb set Port_Binding vm2 chassis=[] up=false"];

/** A load balancer in az1. Its backend, vm2, is in az2. */
const LOAD_BALANCER_TOPOLOGY: readonly (readonly string[])[] = [
  ["az2 ls-add sw2", "az2 lsp-add sw2 vm2", "az2.sb chassis-add hv2 geneve 10.255.1.2"],
  BIND_BACKEND,
  [
    "az1 ls-add sw1",
    "az1 lb-add lb1 172.30.0.1:80 10.0.2.5:80 tcp",
    "az1 ls-lb-add sw1 lb1",
    "az1 set Load_Balancer lb1 'ip_port_mappings:10.0.2.5=\"vm2:10.0.1.1:az2\"'",
    "az1 --id=@h create Load_Balancer_Health_Check 'vip=\"172.30.0.1:80\"'",
    "az1 add Load_Balancer lb1 health_check @h",
  ],
];

const PROBE_SUCCEEDS = ["az2.sb set Service_Monitor {az2.sb Service_Monitor ic_learned=true} status=online"];

const monitors: readonly Omit<Scenario, "rule">[] = [
  { name: "creates the monitor in the backend's zone", steps: LOAD_BALANCER_TOPOLOGY },
  {
    name: "propagates the status and option changes",
    steps: [
      ...LOAD_BALANCER_TOPOLOGY,
      PROBE_SUCCEEDS,
      ["az1 set Load_Balancer_Health_Check {az1 Load_Balancer_Health_Check vip!=x} options:interval=7"],
    ],
  },
  {
    name: "replaces an offline status with an empty one",
    steps: [
      ...LOAD_BALANCER_TOPOLOGY,
      ["az2.sb set Service_Monitor {az2.sb Service_Monitor ic_learned=true} status=offline"],
      ["az2.sb clear Service_Monitor {az2.sb Service_Monitor ic_learned=true} status"],
    ],
  },
  {
    name: "accepts a source address of the backend's zone and an IP that the port lacks",
    steps: [
      ...LOAD_BALANCER_TOPOLOGY,
      ["az2 lr-add lr2", "az2 lrp-add lr2 lr2-ls aa:aa:aa:aa:02:01 10.0.1.1/24"],
      ["az2 lsp-set-addresses vm2 'aa:aa:aa:aa:02:05 10.0.2.6'"],
    ],
  },
  {
    name: "deletes the monitor with the load balancer",
    steps: [...LOAD_BALANCER_TOPOLOGY, ["az1 lb-del lb1"]],
  },
  {
    name: "deletes the monitor with a backend that was never bound",
    steps: [...LOAD_BALANCER_TOPOLOGY.filter((step) => step !== BIND_BACKEND), ["az2 lsp-del vm2"]],
  },
  {
    name: "keeps the chassis name of an unbound backend",
    steps: [
      ...LOAD_BALANCER_TOPOLOGY,
      ["az2.sb set Service_Monitor {az2.sb Service_Monitor ic_learned=true} status=offline"],
      UNBIND_BACKEND,
    ],
  },
  {
    name: "keeps a backend online during a live migration",
    steps: [
      ...LOAD_BALANCER_TOPOLOGY,
      PROBE_SUCCEEDS,
      ["az2.sb chassis-add hv3 geneve 10.255.1.3"],
      ["az2.sb set Port_Binding vm2 additional_chassis={az2.sb Chassis name=hv3}"],
      UNBIND_BACKEND,
      ["az2.sb set Port_Binding vm2 chassis={az2.sb Chassis name=hv3} additional_chassis=[]"],
      ["az2.sb set Port_Binding vm2 up=true"],
    ],
  },
  {
    name: "reports a backend that is unbound and then deleted",
    steps: [...LOAD_BALANCER_TOPOLOGY, PROBE_SUCCEEDS, UNBIND_BACKEND, ["az2 lsp-del vm2"]],
    differs: ["stopped-backend"],
  },
  {
    name: "recreates deleted IC-SB monitors",
    steps: [...LOAD_BALANCER_TOPOLOGY, ["ic.sb --all destroy Service_Monitor"]],
  },
  {
    name: "follows a rename of the requesting zone",
    steps: [...LOAD_BALANCER_TOPOLOGY, ["az1 set NB_Global . name=az7"]],
    differs: ["stale-monitor-zone-name"],
  },
];

export const SERVICE_MONITOR_SCENARIOS: readonly Scenario[] = monitors.map((scenario) => ({
  rule: "service monitors",
  since: "26.03",
  ...scenario,
}));
