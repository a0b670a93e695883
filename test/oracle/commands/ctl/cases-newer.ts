// Commands and options added after OVN 23.03.
import type { CtlCase } from "./case.ts";
import { parseCases } from "./case.ts";
import { FIXTURE_UUIDS } from "./fixture.ts";

const mac = "00:00:00:00:00:07";

function parseCasesSince(since: string, program: CtlCase["program"], lines: string): CtlCase[] {
  return parseCases(program, lines).map((testCase) => ({ ...testCase, since }));
}

export const newerCases: readonly CtlCase[] = [
  ...parseCasesSince(
    "25.03",
    "nb",
    `
    sync
    --wait=none sync
    --no-wait sync
    --wait=none ts-add x
    --wait=foo ts-list
    --wait= ts-list
    --wait
    --wait=hv sync
    sync x
    -t 4 --wait=sb sync
    -t 4 --wait=sb ts-add x
    -t 60 --wait=sb get Transit_Switch ts1 name
    -t 60 --wait=sb --may-exist ts-add ts1
    -t 60 --wait=sb ts-add ts1
    -t 60 --wait=sb set IC_NB_Global . sb_ic_cfg=7 -- sync
    -t 60 --wait=sb set IC_NB_Global . sb_ic_cfg=7 -- get IC_NB_Global . nb_ic_cfg
    -t 60 --wait=sb --no-wait sync
    set-ssl a b c TLSv1.2 HIGH TLS_AES_256_GCM_SHA384
    set-ssl a b c TLSv1.2 HIGH X Y
    set IC_NB_Global . options:a=b
    get IC_NB_Global . nb_ic_cfg sb_ic_cfg
    --id=00000099-0000-4000-8000-000000000099 create Transit_Switch name=chosen
    --id=${FIXTURE_UUIDS.ts1} create Transit_Switch name=chosen
    --id=00000099-0000-4000-8000-00000000009A create Transit_Switch name=chosen
    --id=00000099-0000-4000-8000-000000000099 create Connection target=x
    --id=00000099-0000-4000-8000-000000000099 create Connection target=x -- set IC_NB_Global . connections=00000099-0000-4000-8000-000000000099
    --id=00000099 create Transit_Switch name=chosen
    --id=${FIXTURE_UUIDS.ts1} get Transit_Switch ts1
    `,
  ),
  ...parseCasesSince(
    "25.03",
    "sb",
    `
    set Availability_Zone az1 nb_ic_cfg=5
    ~ show
    ~ show az1
    --wait=sb show
    sync
    `,
  ),
  ...parseCasesSince(
    "26.03",
    "nb",
    `
    ~ --filter=ts show
    --filter=ts1 show
    --filter=TS1 show
    ~ --filter= show
    ~ --filter=, show
    --filter=| show
    ~ --filter=ts1|-5 show
    --filter=zz,ts1 show
    --filter=Transit_Switch(ts1) show
    --filter=Transit_Switch(zz) show
    --filter=Transit_Switch() show
    --filter=Transit_Switch(ts1,ts2) show
    --filter=Transit_Switch(ts1)x show
    --filter=Transit_Switch( show
    --filter=transit-switch(ts1) show
    --filter=Transit_S(ts1),Transit_S(ts2) show
    ~ --filter=Connection(x) show
    --filter=Connection(x),ts1 show
    --filter=foo(x) show
    --filter=tr(x) show
    --filter=(x) show
    '--filter="a' show
    --filter=quoted show
    --filter show
    --filter=x ts-list
    ~ show -- --filter=ts1 show
    tr-list
    ~ --oneline tr-list
    tr-add new
    tr-add tr1
    --may-exist tr-add tr1
    --may-exist tr-add new
    tr-add
    tr-add ''
    tr-add a b
    tr-del tr1
    tr-del tr2
    tr-del nope
    --if-exists tr-del nope
    tr-del ${FIXTURE_UUIDS.tr1}
    tr-del ${FIXTURE_UUIDS.missing}
    --if-exists tr-del ${FIXTURE_UUIDS.missing}
    tr-add a -- tr-del a
    trp-add tr1 p9 ${mac} 10.0.0.1/24 chassis=c
    trp-add tr1 p9 ${mac} 10.0.0.1/24 fd00::1/64
    trp-add ${FIXTURE_UUIDS.tr1} p9 ${mac} 10.0.0.1/24 fd00::1/64 chassis=c other_config:a=b
    trp-add nope p9 ${mac} 10.0.0.1/24 chassis=c
    trp-add tr1 p9 xx 10.0.0.1/24 chassis=c
    trp-add tr1 p9 0:0:0:0:0:1 10.0.0.1/24 chassis=c
    trp-add tr1 p9 ${mac} foo chassis=c
    trp-add tr1 p9 ${mac} 10.0.0.1 chassis=c
    trp-add tr1 p9 ${mac} fd00::1 chassis=c
    trp-add tr1 p9 ${mac} 10.0.0.1/33 chassis=c
    trp-add tr1 p9 ${mac} '' chassis=c
    trp-add tr1 p9 ${mac} 10.0.0.1/24 foo=c
    trp-add tr1 p9 ${mac} 10.0.0.1/24 chassis=
    trp-add tr1 p9 ${mac} chassis=c 10.0.0.1/24
    trp-add tr1 p1 ${mac} 10.0.0.1/24 chassis=c
    --may-exist trp-add tr1 p1 ${mac} 10.0.0.1/24 chassis=c
    --may-exist trp-add tr1 p1 00:00:00:00:00:01 10.0.0.1/24 chassis=c
    --may-exist trp-add tr1 p1 00:00:00:00:00:01 10.0.0.1/24 fd00::1/64 chassis=c
    --may-exist trp-add tr1 p1 00:00:00:00:00:01 foo fd00::1/64 chassis=c
    --may-exist trp-add tr1 p2 00:00:00:00:00:01 10.0.0.1/24 fd00::1/64 chassis=c
    --may-exist trp-add tr1 p9 ${mac} 10.0.0.1/24 chassis=c
    trp-del p1
    trp-del p9
    trp-del ${FIXTURE_UUIDS.missing}
    --if-exists trp-del p9
    trp-add tr2 q ${mac} 10.0.0.1/24 chassis=c -- get Transit_Router_Port q mac networks chassis
    trp-del p1 -- trp-add tr1 p1 ${mac} 10.0.0.1/24 chassis=c
    list Transit_Router tr1
    list Transit_Router_Port p1
    list Transit_Router_Port 00:00:00:00:00:01
    list Transit_Router_Port ${FIXTURE_UUIDS.tr1}
    get Transit_Router_Port p1 tr_uuid
    set Transit_Router_Port p1 tr_uuid=${FIXTURE_UUIDS.missing}
    set Transit_Router_Port p1 networks=10.0.0.5/24,10.0.0.6/24
    add Transit_Router_Port p1 networks 10.0.0.5/24
    remove Transit_Router_Port p1 networks 10.0.0.1/24
    clear Transit_Router_Port p1 networks
    find Transit_Router_Port networks=nonsense
    find Transit_Router_Port 'networks{>=}fd00::1/64'
    list transit
    list t
    `,
  ),
  ...parseCasesSince(
    "26.03",
    "sb",
    `
    list Service_Monitor
    find Service_Monitor protocol=tcp
    find Service_Monitor protocol=[]
    find Service_Monitor protocol=foo
    find Service_Monitor 'port>79'
    set Service_Monitor . port=65536
    set Service_Monitor . port=0 protocol=udp status=online
    set Service_Monitor . type=[]
    clear Service_Monitor . protocol
    create Service_Monitor ip=1.1.1.1 port=1
    set Datapath_Binding 00000061-0000-4000-8000-000000000061 type=transit-router nb_ic_uuid=${FIXTURE_UUIDS.ts1}
    find Datapath_Binding type=[]
    find Port_Binding type=transit-switch-port
    --filter=x show
    `,
  ),
  ...parseCasesSince(
    "26.09",
    "nb",
    `
    tsp-add
    tsp-add ts2
    tsp-add ts2 new
    tsp-add ts2 ''
    tsp-add ${FIXTURE_UUIDS.ts2} new type=router peer=p1 chassis=c other_config:a=b
    tsp-add ts2 new foo=bar
    tsp-add ts2 new type=foo
    tsp-add nope new
    tsp-add ts2 sp1
    tsp-add ts1 sp1
    --may-exist tsp-add ts2 sp1
    --may-exist tsp-add ts2 sp1 chassis=c2
    --may-exist tsp-add ts2 new
    tsp-set-addr
    tsp-set-addr sp1
    tsp-set-addr nope ${mac}
    tsp-set-addr ${FIXTURE_UUIDS.sp1} '${mac} 10.0.0.1'
    tsp-set-addr sp2 '${mac} 10.0.0.2 fd00::2' unknown
    tsp-set-addr sp2 '${mac} 10.0.0.1'
    tsp-set-addr sp2 '${mac} fd00:0::1'
    tsp-set-addr sp2 ${mac} 10.0.0.2
    tsp-set-addr sp2 router
    tsp-set-addr sp2 dynamic
    tsp-set-addr sp2 'dynamic 10.0.0.2'
    tsp-set-addr sp2 'dynamic 10.0.0.1 fd00::1'
    tsp-set-addr sp2 'dynamic fd00::1 10.0.0.1/24'
    tsp-set-addr sp2 'dynamic 10.0.0.1 x'
    tsp-set-addr sp2 ''
    tsp-del
    tsp-del sp1
    tsp-del nope
    tsp-del ${FIXTURE_UUIDS.sp1}
    tsp-del ${FIXTURE_UUIDS.missing}
    --if-exists tsp-del nope
    tsp-del sp1 -- tsp-add ts1 sp1
    list Transit_Switch_Port ${FIXTURE_UUIDS.sp1}
    `,
  ),
  ...parseCasesSince(
    "26.09",
    "sb",
    `
    list Address_Set
    list Address_Set web
    add Address_Set web addresses 10.0.0.2
    find Route origin=connected-dynamic
    `,
  ),
  {
    program: "nb",
    since: "26.09",
    line: "get Transit_Switch_Port sp1 chassis",
    toolkit: { stdout: "c1\n", stderr: "", status: 0 },
  },
  {
    program: "nb",
    since: "26.09",
    line: `--dry-run tsp-add ts2 new -- tsp-set-addr new ${mac}`,
    toolkit: { stderr: "", status: 0 },
  },
  {
    program: "nb",
    since: "26.09",
    line: "--may-exist tsp-add ts1 sp1",
    toolkit: {
      contents: (rows) =>
        rows.map((row) => row.replace(`["ports",["uuid","${FIXTURE_UUIDS.sp1}"]]`, '["ports",["set",[]]]')),
    },
  },
];
