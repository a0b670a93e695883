// Tests the server, certificate and schema checks by varying the IC-SB servers.
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect, test } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getCheck, runChecks } from "#analysis/doctor/index";
import { isDatabaseDump } from "#deployment/state/database-dump";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, DUMP_TIME } from "#test/harness/analysis/deployment-fixture";
import { nextUuid } from "#test/unit/deployment/state/dump-fixtures";
import type { ExpectedFinding } from "./cases/mutations.ts";
import { listFindings } from "./cases/mutations.ts";

const { icSb, ...others } = new DeploymentFixture().dumps;
if (!isDatabaseDump(icSb) || icSb.probe === undefined) throw new Error("not captured");
const { probe } = icSb;

const collectFindings = (change: object): readonly DoctorFinding[] =>
  runChecks(new DeploymentState({ ...others, icSb: { ...icSb, ...change } }), DOCTOR_CHECKS, {
    verbose: true,
  }).findings;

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
  state: { ...STATE, sid: remote, ...state },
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

/** Describes a cluster of servers. The database dump comes from the first server. */
const cluster = (
  ...servers: readonly (ReturnType<typeof server> | ReturnType<typeof unreachableServer>)[]
) => ({
  remote: a,
  probe: { ...probe, index: 70, servers },
});

/** Configures a server that presents a certificate. */
const withCertificate = (from: string, until: string) => {
  const certificates = [{ subject: "CN=db", from, until }];
  const servers = ["ssl:a:6646", "ssl:b:6646"].map((remote) => ({ ...server(remote), certificates }));
  return { probe: { ...probe, index: 70, servers } };
};

/** Simulates a server with an older schema that has different constraints. */
const withOldSchema = (rows: Readonly<Record<string, readonly object[]>>, version = "1.1.0") => {
  const schema = JSON.parse(JSON.stringify(icSb.schema));
  schema.tables.Encap.columns.type.type.key.enum = ["set", ["geneve", "stt", "vxlan"]];
  delete schema.tables.Route.indexes;
  schema.version = version;
  const servers = probe.servers.map((own) => ({ ...own, state: { ...own.state, schemaVersion: version } }));
  return {
    schema,
    server: servers[0]?.state,
    probe: { ...probe, servers },
    tables: { ...icSb.tables, ...rows },
  };
};
const getRows = (table: string) => (icSb.tables[table] ?? []).filter(isJsonObject);
const [route] = getRows("Route");
const [encap, ...encaps] = getRows("Encap");

const oldSchema = JSON.parse(JSON.stringify(icSb.schema));
delete oldSchema.tables.Address_Set;

/** A change to the dump of IC-SB that a check must report, and a similar change that it must accept. */
interface ServerCase {
  readonly code: string;
  readonly change: object;
  /** The findings of all checks after `change`, sorted and without duplicates. */
  readonly findings: readonly ExpectedFinding[];
  readonly text: string;
  readonly nearMiss: object;
}

const CASES: readonly ServerCase[] = [
  {
    code: "IC0901",
    change: { schema: { ...oldSchema, version: "2.4.0" }, probe: undefined, server: null },
    findings: ["IC0901 note"],
    text: "address sets are disabled: OVN_IC_Southbound 2.4.0 has no Address_Set",
    nearMiss: {},
  },
  {
    code: "IC0902",
    change: cluster(server(a, { model: "relay", cid: null, index: null })),
    findings: ["IC0902 warning"],
    text: `${a} is a relay and does not share locks with its upstream server, so controllers must not use it`,
    nearMiss: cluster(server(a)),
  },
  {
    code: "IC0903",
    change: cluster(server(a, { connected: false }), server(b, { connected: false })),
    findings: ["IC0903 error"],
    text: `${a}, ${b} are disconnected from their cluster or relay source: writes are rejected`,
    nearMiss: cluster(server(a), server(b)),
  },
  {
    code: "IC0904",
    change: withCertificate("2026-01-01T00:00:00.000Z", "2026-12-17T23:59:59.000Z"),
    findings: ["IC0904 error"],
    text: "ssl:a:6646: server certificate CN=db expired on 2026-12-17",
    nearMiss: withCertificate("2026-01-01T00:00:00.000Z", "2030-01-01T00:00:00.000Z"),
  },
  {
    code: "IC0904",
    change: withCertificate("2026-01-01T00:00:00.000Z", "2026-12-18T00:00:01.000Z"),
    findings: ["IC0904 warning"],
    text: "ssl:a:6646: server certificate CN=db expires on 2026-12-18",
    nearMiss: withCertificate("2026-01-01T00:00:00.000Z", "2030-01-01T00:00:00.000Z"),
  },
  {
    code: "IC0904",
    change: withCertificate("2026-12-18T00:00:01.000Z", "2030-01-01T00:00:00.000Z"),
    findings: ["IC0904 error"],
    text: "ssl:a:6646: server certificate CN=db is not valid before 2026-12-18; check the system clock",
    nearMiss: withCertificate(DUMP_TIME, "2030-01-01T00:00:00.000Z"),
  },
  {
    code: "IC0904",
    change: withCertificate("2026-01-01T00:00:00.000Z", "2027-01-16T23:59:59.000Z"),
    findings: ["IC0904 warning"],
    text: "ssl:a:6646: server certificate CN=db expires on 2027-01-16",
    nearMiss: withCertificate("2026-01-01T00:00:00.000Z", "2027-01-17T00:00:00.000Z"),
  },
  {
    code: "IC0906",
    change: { probe: { ...probe, unverified: true, servers: [server("ssl:a:6646")] } },
    findings: ["IC0906 warning"],
    text: "ssl:a:6646: the server certificate is not verified (--ca-cert=none), so the server can be impersonated",
    nearMiss: { probe: { ...probe, servers: [server("ssl:a:6646")] } },
  },
  {
    code: "IC0907",
    change: cluster(server(a), server(b), unreachableServer(c)),
    findings: ["IC0907 warning"],
    text: `${c} is unreachable (Connection refused): 2 servers remain, with no redundancy`,
    nearMiss: cluster(server(a), server(b)),
  },
  {
    code: "IC0907",
    change: cluster(server(a, { connected: false }), unreachableServer(b), unreachableServer(c)),
    findings: ["IC0903 error", "IC0907 warning"],
    text: `${b}, ${c} are unreachable (Connection refused): the cluster has no quorum and rejects writes`,
    // With all servers down, the database is reported as unreachable instead.
    nearMiss: cluster(unreachableServer(a), unreachableServer(b)),
  },
  {
    code: "IC0908",
    change: cluster(server(a), server(b, { index: 63 })),
    findings: ["IC0908 warning"],
    text: `${b} is 7 changes behind the other servers`,
    nearMiss: cluster(server(a), server(b, { index: 71 })),
  },
  {
    code: "IC0909",
    change: cluster(server(a), server(b, { cid: "c2" })),
    findings: ["IC0909 error"],
    text: `OVN_IC_Southbound is split: the remotes belong to different clusters: ${a} (cluster c1); ${b} (cluster c2)`,
    nearMiss: cluster(server(a), server(b, { model: "relay", cid: null })),
  },
  {
    code: "IC0910",
    change: cluster(server(a, { model: "standalone", schemaVersion: "1.1.1" })),
    findings: ["IC0910 warning"],
    text: `${a} has schema 2.7.0 but reports 1.1.1 to OVN's programs: they ignore new tables and columns until the server restarts`,
    nearMiss: cluster(server(a, { schemaVersion: null })),
  },
  {
    code: "IC0911",
    change: withOldSchema({ Encap: [{ ...encap, type: "stt" }, ...encaps] }),
    findings: ["IC0102 error", "IC0105 error", "IC0206 warning", "IC0911 warning"],
    text: "1 row of Encap has type stt: conversion to a newer schema (ovsdb-client convert) will fail",
    // A value that only a newer schema has.
    nearMiss: withOldSchema({ Encap: [{ ...encap, type: "stt" }, ...encaps] }, "99.0.0"),
  },
  {
    code: "IC0911",
    change: withOldSchema({ Route: [...getRows("Route"), { ...route, _uuid: ["uuid", nextUuid()] }] }),
    findings: ["IC0206 warning", "IC0703 error", "IC0911 warning"],
    text: "Route has 1 duplicate row: conversion to a newer schema (ovsdb-client convert) will fail",
    nearMiss: withOldSchema({
      Route: [...getRows("Route"), { ...route, _uuid: ["uuid", nextUuid()], nexthop: "169.254.100.7" }],
    }),
  },
];

test.each(CASES)("$code reports its fault and accepts a similar server (case %$)", (serverCase) => {
  const { code, change, findings: expected, text, nearMiss } = serverCase;
  const findings = collectFindings(change);
  expect(listFindings(findings)).toEqual(expected);
  const own = findings.filter((finding) => finding.code === code);
  expect(own.map((finding) => finding.text.replace("OVN_IC_Southbound: ", ""))).toEqual([text]);
  expect(collectFindings(nearMiss).filter((finding) => finding.code === code)).toEqual([]);
});

test.each([
  ["with", cluster(server(a), server(b), unreachableServer(c))],
  ["without", cluster(server(a, { connected: false }), unreachableServer(b), unreachableServer(c))],
])("suggests only cluster/status for an unreachable member of a cluster %s a quorum", (_, change) => {
  const fixes = collectFindings(change).flatMap(({ code, fix }) => (code === "IC0907" ? fix : []));
  const command = "ovn-appctl --timeout=5 -t CONTROL_SOCKET cluster/status OVN_IC_Southbound";
  expect(fixes.map(({ argv }) => argv.join(" "))).toEqual([command, command]);
});

test("every server check has a case, except those in checks.test.ts, rbac.test.ts, newer-schema.test.ts and the fault tests", () => {
  const codes = DOCTOR_CHECKS.map(({ code }) => code).filter((code) => code.startsWith("IC09"));
  expect([...new Set(CASES.map(({ code }) => code)), "IC0912", "IC0913", "IC0914", "IC0915"]).toEqual(codes);
});

test("skips the server checks for a snapshot without server information", () => {
  const without = new DeploymentState({ icNb: others.icNb, icSb: { ...icSb, probe: undefined }, zones: [] });
  const { dumps } = without;
  const { probe: _, ...icNb } = dumps.icNb;
  const { skipped } = runChecks(new DeploymentState({ ...dumps, icNb }), DOCTOR_CHECKS);
  expect(skipped.map(({ reason }) => reason)).toContain("no server information was collected");
});

test("a certificate that has expired is another finding than the warning about its expiry", () => {
  const { probe: own } = withCertificate("2026-01-01T00:00:00.000Z", "2026-12-20T00:00:00.000Z");
  const [warning, error] = [DUMP_TIME, "2026-12-21T00:00:00.000Z"].map((timestamp) =>
    collectFindings({ timestamp, probe: { ...own, timestamp } }).find(({ code }) => code === "IC0904"),
  );
  expect([warning?.severity, error?.severity]).toEqual(["warning", "error"]);
  expect(error?.id).not.toBe(warning?.id);
});

const EXPIRED = { subject: "CN=old", from: "2020-01-01T00:00:00.000Z", until: "2021-01-01T00:00:00.000Z" };
const VALID = { ...EXPIRED, subject: "CN=db", until: "2030-01-01T00:00:00.000Z" };
const withFile = (option: string) => ({
  probe: { ...probe, files: [{ option, file: "a.pem", certificates: [EXPIRED] }] },
});
const [d, e] = ["tcp:d:6646", "tcp:e:6646"];
const relay = (remote: string) => server(remote, { model: "relay", cid: null, index: null });
const runCheck = (code: string, change: object) =>
  runChecks(new DeploymentState({ ...others, icSb: { ...icSb, ...change } }), [getCheck(code)], {
    withoutPaths: true,
  }).findings;

test.each([
  [
    "an issuer",
    { probe: { ...probe, servers: [{ ...server(a), certificates: [VALID, EXPIRED] }] } },
    "CA",
    0,
  ],
  ["a client", withFile("certificate"), "client", 1],
  ["a CA file", withFile("ca-cert"), "CA", 0],
])(
  "the expired certificate of %s is named by its role, and only a CA is not renewed",
  (_, change, role, fixes) => {
    expect(runCheck("IC0904", change).map(({ text, fix }) => [text, fix.length])).toEqual([
      [expect.stringContaining(`: ${role} certificate CN=old expired`), fixes],
    ]);
  },
);

const issue = (keyId: string, issuerKeyId?: string) => ({ ...VALID, keyId, issuerKeyId });
const RETIRED = { ...EXPIRED, keyId: "old", issuerKeyId: "old" };

test.each([
  ["no certificate", "note", [[issue("db", "new")]]],
  ["the server's certificate", "error", [[issue("db", "old")]]],
  ["the server's intermediate CA", "error", [[issue("db", "sub"), issue("sub", "old")]]],
  ["no certificate, but an issuer is unknown", "error", [[issue("db", "sub"), issue("sub")]]],
  ["no certificate, but a server is unreachable", "error", [[issue("db", "new")], []]],
  ["no certificate, but the snapshot has no issuers", "error", [[VALID]]],
])("an expired CA that has issued %s has the severity %s", (_, severity, chains) => {
  const servers = chains.map((certificates, i) => ({ ...server(`ssl:${i}:6646`), certificates }));
  const files = [{ option: "ca-cert", file: "ca.pem", certificates: [issue("new", "new"), RETIRED] }];
  expect(runCheck("IC0904", { probe: { ...probe, servers, files } })).toMatchObject([{ severity }]);
});

test.each([
  ["new", "note"],
  ["new,old", "error"],
  [undefined, "error"],
])("if a controller publishes the issuers %s, an expired CA has the severity %s", (issuers, severity) => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", {
    external_ids: {
      "interconn-cert-expiry": VALID.until,
      ...(issuers && { "interconn-cert-issuers": issuers }),
    },
  });
  const certificates = [{ ...VALID, keyId: "new", issuerKeyId: "new" }, RETIRED];
  const report = { ...probe, files: [{ option: "ca-cert" as const, file: "ca.pem", certificates }] };
  const zones = dumps.zones.map((zone) => ({ ...zone, nb: { ...zone.nb, probe: report } }));
  const { findings } = runChecks(new DeploymentState({ ...dumps, zones }), [getCheck("IC0904")], {
    withoutPaths: true,
  });
  expect(findings).toMatchObject([{ severity }]);
});

test.each([
  [
    "IC0907",
    "one of five members",
    cluster(server(a), server(b), server(c), server(d), unreachableServer(e)),
    [/: 4 servers remain$/],
  ],
  [
    "IC0907",
    "one of three relays",
    cluster(relay(a), relay(b), unreachableServer(c)),
    [/: 2 servers remain$/],
  ],
  [
    "IC0907",
    "one of two relays",
    cluster(relay(a), unreachableServer(c)),
    [/: only 1 server remains, with no redundancy$/],
  ],
  ["IC0908", "a disconnected member", cluster(server(a), server(b, { index: 63, connected: false })), []],
  [
    "IC0903",
    "a member whose only peer is down",
    cluster(server(a, { connected: false }), unreachableServer(b)),
    [/^error .* while tcp:b:6646 is down$/],
  ],
  [
    "IC0903",
    "one of three members",
    cluster(server(a, { leader: true }), server(b), server(c, { connected: false })),
    [/^warning .*reads may return stale data$/],
  ],
  [
    "IC0906",
    "a TLS and a TCP server",
    { probe: { ...probe, unverified: true, servers: [server("ssl:a:6646"), server(b)] } },
    [/^warning ssl:a:6646: the server/],
  ],
  [
    "IC0911",
    "two rows",
    withOldSchema({ Encap: getRows("Encap").map((row) => ({ ...row, type: "stt" })) }),
    [/2 rows of Encap have type stt/],
  ],
])("%s describes %s", (code, _, change, expected) => {
  expect(runCheck(code, change).map(({ severity, text }) => `${severity} ${text}`)).toEqual(
    expected.map((text) => expect.stringMatching(text)),
  );
});

test("a failed write test is an error", () => {
  const { dumps } = new DeploymentFixture();
  const liveness = dumps.liveness && {
    ...dumps.liveness,
    icSb: { ...dumps.liveness.icSb, writeTest: "failed" as const },
  };
  const { findings } = runChecks(
    new DeploymentState({ ...dumps, ...(liveness && { liveness }) }),
    [getCheck("IC0914")],
    { withoutPaths: true },
  );
  expect(findings).toMatchObject([{ id: "IC0914:OVN_IC_Southbound", severity: "error" }]);
});
