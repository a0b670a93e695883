/** The changes that a platform makes every day. Each one starts from the result of the previous one. */
import { networkCommands, transitCommands, twoZoneDeployment } from "#test/harness/packets/topology";

interface RoutineChange {
  readonly title: string;
  /** Commands for `Lab.run`. The controllers become idle after each step. */
  readonly steps: readonly (readonly string[])[];
  /** The grade of the paths that deliver less afterwards, if any do. */
  readonly grade?: "retired" | "narrowed";
}

const ZONE_NUMBERS = [1, 2];

/** The deployment before the first change. Its VM in az2 is in a security group. */
export const ROUTINE_DEPLOYMENT = twoZoneDeployment([
  "az2 pg-add web vm2-1",
  "az2 acl-add web to-lport 100 'outport == @web && ip' drop",
  "az2 acl-add web to-lport 200 'outport == @web && tcp.dst == 80' allow-related",
]);

function addVm(n: number, host: number): string[] {
  return [
    `az${n} lsp-add ls${n}-1 new${host}`,
    `az${n} lsp-set-addresses new${host} '02:00:00:0${n}:01:${host} 10.${n}.1.${host}'`,
  ];
}

/** Adds the router `tenantN` with network 3, and attaches it to ts2. */
function addTenantRouter(n: number): string[] {
  return [
    `az${n} lr-add lr${n}`,
    ...networkCommands(n, 3),
    ...transitCommands(n, 2),
    `az${n} lrp-set-gateway-chassis lr${n}-ts2 az${n}-gw1`,
  ].map((command) => command.replaceAll(`lr${n}`, `tenant${n}`));
}

function deleteTenantRouter(n: number): string[] {
  return [`az${n} lsp-del ts2-tenant${n}`, `az${n} lr-del tenant${n}`, `az${n} ls-del ls${n}-3`];
}

export const ROUTINE_CHANGES: readonly RoutineChange[] = [
  { title: "new VMs", steps: [[...addVm(1, 21), ...addVm(2, 22)]] },
  { title: "a new member of a security group", steps: [["az2 pg-set-ports web vm2-1 new22"]] },
  {
    title: "a security group that allows another port",
    steps: [["az2 acl-add web to-lport 200 'outport == @web && tcp.dst == 443' allow-related"]],
  },
  { title: "a new network", steps: [networkCommands(1, 2)] },
  { title: "a new tenant", steps: [["ic ts-add ts2"], ZONE_NUMBERS.flatMap(addTenantRouter)] },
  {
    title: "a new load balancer",
    steps: [
      [
        "az1 set NB_Global . options:ic-route-adv-lb=true",
        "az1 lb-add web 10.1.8.5:80 10.1.1.10:80,10.1.1.21:80 tcp",
        "az1 lr-lb-add lr1 web",
        "az2 set NB_Global . options:ic-route-learn-lb=true",
      ],
    ],
  },
  {
    title: "deleted VMs, one of which was a backend",
    steps: [
      ["az1 --may-exist lb-add web 10.1.8.5:80 10.1.1.10:80 tcp", "az1 lsp-del new21", "az2 lsp-del new22"],
    ],
  },
  { title: "a renamed router", steps: [["az1 set Logical_Router lr1 name=edge"]] },
  { title: "a renamed switch", steps: [["az2 set Logical_Switch ls2-1 name=frontend"]] },
  {
    title: "an ACL that blocks Telnet",
    grade: "narrowed",
    steps: [["az1 acl-add ls1-1 to-lport 300 'tcp.dst == 23' drop"]],
  },
  {
    title: "a transit port that moves to another gateway",
    steps: [["az2 lrp-del-gateway-chassis lr2-ts1 az2-gw1", "az2 lrp-set-gateway-chassis lr2-ts1 az2-gw2"]],
  },
  {
    title: "a transit port with new addresses",
    steps: [[`az2 set Logical_Router_Port lr2-ts1 networks='"169.254.1.20/24","fd99:1::20/64"'`]],
  },
  {
    title: "a service that is scaled to zero",
    grade: "retired",
    steps: [[`az1 set Load_Balancer web 'vips:"10.1.8.5:80"=""'`]],
  },
  {
    title: "a service that is scaled up from zero",
    steps: [["az1 --may-exist lb-add web 10.1.8.5:80 10.1.1.10:80 tcp"]],
  },
  { title: "a deleted load balancer", grade: "retired", steps: [["az1 lb-del web"]] },
  {
    title: "a network that is deleted with its VM",
    grade: "retired",
    steps: [["az1 lrp-del lr1-ls1-2", "az1 ls-del ls1-2"]],
  },
  {
    title: "a tenant that is deleted completely",
    grade: "retired",
    steps: [ZONE_NUMBERS.flatMap(deleteTenantRouter), ["ic ts-del ts2"]],
  },
];
