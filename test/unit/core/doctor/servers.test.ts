// What doctor says of servers, certificates and schemas: those of the global southbound database change.
import { isJsonObject } from "ovsdb-client-ts";
import { expect, test } from "vitest";
import type { DoctorProblem } from "#core/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#core/doctor/index";
import { isDatabaseDump } from "#core/state/database-dump";
import { FleetState } from "#core/state/fleet-state";
import { nextUuid } from "../state/dump-fixtures.ts";
import { DUMP_TIME, FleetFixture } from "./fleet-fixture.ts";

const { icSb, ...others } = new FleetFixture().dumps;
if (!isDatabaseDump(icSb) || icSb.probe === undefined) throw new Error("not captured");
const { probe } = icSb;

const findProblems = (change: object): readonly DoctorProblem[] =>
  runChecks(new FleetState({ ...others, icSb: { ...icSb, ...change } }), DOCTOR_CHECKS, { verbose: true })
    .problems;

const STATE = {
  model: "clustered",
  leader: false,
  connected: true,
  cid: "c1",
  sid: "s1",
  index: 70,
  schemaVersion: "2.7.0",
};
const server = (remote: string, state: object = {}) => ({
  remote,
  state: { ...STATE, ...state },
  reason: null,
  certificates: [],
});
const unreachableServer = (remote: string) => ({
  remote,
  state: null,
  reason: `${remote}: Connection refused`,
  certificates: [],
});
const [a, b, c] = ["tcp:a:6646", "tcp:b:6646", "tcp:c:6646"];

/** Several servers, the first of which was read. */
const cluster = (
  ...servers: readonly (ReturnType<typeof server> | ReturnType<typeof unreachableServer>)[]
) => ({
  remote: a,
  probe: { ...probe, index: 70, servers },
});

/** A server that presents a certificate. */
const withCertificate = (from: string, until: string) => {
  const certificates = [{ subject: "CN=db", from, until }];
  const servers = ["ssl:a:6646", "ssl:b:6646"].map((remote) => ({ ...server(remote), certificates }));
  return { probe: { ...probe, index: 70, servers } };
};

/** Rows as an older server has them: what was in force there is no longer. */
const withOldSchema = (rows: Readonly<Record<string, readonly object[]>>) => {
  const schema = JSON.parse(JSON.stringify(icSb.schema));
  schema.tables.Encap.columns.type.type.key.enum = ["set", ["geneve", "stt", "vxlan"]];
  delete schema.tables.Route.indexes;
  return { schema, tables: { ...icSb.tables, ...rows } };
};
const getRows = (table: string) => (icSb.tables[table] ?? []).filter(isJsonObject);
const [route] = getRows("Route");
const [encap, ...encaps] = getRows("Encap");

const oldSchema = JSON.parse(JSON.stringify(icSb.schema));
delete oldSchema.tables.Address_Set;

const CASES: readonly (readonly [code: string, wrong: object, text: string, almost: object])[] = [
  [
    "IC0901",
    { schema: { ...oldSchema, version: "2.4.0" }, probe: undefined, server: null },
    "address sets are off: OVN_IC_Southbound 2.4.0 has no Address_Set",
    {},
  ],
  [
    "IC0902",
    cluster(server(a, { model: "relay", cid: null, index: null })),
    `${a} is a relay, which grants locks that its source knows nothing of: a controller must not be told to use it`,
    cluster(server(a)),
  ],
  [
    "IC0903",
    cluster(server(a, { connected: false }), server(b, { connected: false })),
    `${a}, ${b} have lost their cluster, or their source: no change is taken`,
    cluster(server(a), server(b)),
  ],
  [
    "IC0904",
    withCertificate("2026-01-01T00:00:00.000Z", "2026-12-17T23:59:59.000Z"),
    "ssl:a:6646: the server's certificate CN=db has expired on 2026-12-17",
    withCertificate("2026-01-01T00:00:00.000Z", "2026-12-18T00:00:01.000Z"),
  ],
  [
    "IC0904",
    withCertificate("2026-12-18T00:00:01.000Z", "2030-01-01T00:00:00.000Z"),
    "ssl:a:6646: the server's certificate CN=db is not valid before 2026-12-18: is the time right?",
    withCertificate(DUMP_TIME, "2030-01-01T00:00:00.000Z"),
  ],
  [
    "IC0905",
    withCertificate("2026-01-01T00:00:00.000Z", "2027-01-16T23:59:59.000Z"),
    "ssl:a:6646: the server's certificate CN=db expires on 2027-01-16",
    withCertificate("2026-01-01T00:00:00.000Z", "2027-01-17T00:00:00.000Z"),
  ],
  [
    "IC0906",
    { probe: { ...probe, unverified: true, servers: [server("ssl:a:6646")] } },
    "ssl:a:6646: --ca-cert is none, so whoever answers there is believed, and could be anybody",
    { probe: { ...probe, servers: [server("ssl:a:6646")] } },
  ],
  [
    "IC0907",
    cluster(server(a), server(b), unreachableServer(c)),
    `${c} does not answer (Connection refused): 2 are left`,
    cluster(server(a), server(b)),
  ],
  [
    "IC0907",
    cluster(server(a), unreachableServer(b), unreachableServer(c)),
    `${b}, ${c} do not answer (Connection refused): without a majority the cluster takes no changes`,
    // Then there is more to be said than that one is missing.
    cluster(unreachableServer(a), unreachableServer(b)),
  ],
  [
    "IC0908",
    cluster(server(a), server(b, { index: 63 })),
    `${b} is 7 changes behind the other servers`,
    cluster(server(a), server(b, { index: 71 })),
  ],
  [
    "IC0909",
    cluster(server(a), server(b, { cid: "c2" })),
    `${a}, ${b} are not of one cluster: which database a client gets is a matter of chance`,
    cluster(server(a), server(b, { model: "relay", cid: null })),
  ],
  [
    "IC0910",
    cluster(server(a, { model: "standalone", schemaVersion: "1.1.1" })),
    `${a} has schema 2.7.0, and tells C programs that it is 1.1.1: they leave out what is new until it is restarted`,
    cluster(server(a, { schemaVersion: null })),
  ],
  [
    "IC0911",
    withOldSchema({ Encap: [{ ...encap, type: "stt" }, ...encaps] }),
    "1 row of Encap has type stt: ovsdb-client convert to a newer schema will be refused",
    withOldSchema({}),
  ],
  [
    "IC0911",
    withOldSchema({ Route: [...getRows("Route"), { ...route, _uuid: ["uuid", nextUuid()] }] }),
    "1 row of Route is there twice: ovsdb-client convert to a newer schema will be refused",
    withOldSchema({
      Route: [...getRows("Route"), { ...route, _uuid: ["uuid", nextUuid()], nexthop: "169.254.100.7" }],
    }),
  ],
];

test.each(CASES)("%s: %#", (code, wrong, text, almost) => {
  const of = (change: object) => findProblems(change).filter((problem) => problem.code === code);
  expect(of(wrong).map((problem) => problem.text.replace("OVN_IC_Southbound: ", ""))).toEqual([text]);
  expect(of(almost)).toEqual([]);
});

test("each check of servers has its case; that of releases is among those of rows", () => {
  const codes = DOCTOR_CHECKS.map(({ code }) => code).filter((code) => code.startsWith("IC09"));
  expect([...new Set(CASES.map(([code]) => code)), "IC0912"]).toEqual(codes);
});

test("a snapshot that says nothing of servers: that can't be told", () => {
  const without = new FleetState({ icNb: others.icNb, icSb: { ...icSb, probe: undefined }, zones: [] });
  const { dumps } = without;
  const { probe: _, ...icNb } = dumps.icNb;
  const { skipped } = runChecks(new FleetState({ ...dumps, icNb }), DOCTOR_CHECKS);
  expect(skipped.map(({ reason }) => reason)).toContain("what was read says nothing of servers");
});
