// Calls the exports of the libraries with the mistakes of a JavaScript program.
import { generateKeyPairSync } from "node:crypto";
import { inspect } from "node:util";
import { expect, test } from "vitest";
import * as core from "#core/index";
import * as ovsdb from "#core/ovsdb";
import * as deployment from "#operations/index";
import { countTransactions } from "#test/harness/databases/transaction-log";
import { startTestSandbox } from "#test/harness/zones/zones";

/** An object, one of its methods, and valid arguments whose last element has options. */
type Call = readonly [owner: object, name: string, ...values: unknown[]];

/** The functions that only format or query their argument, and take no options. */
const WITHOUT_OPTIONS = [
  "describeProblem",
  "describeRows",
  "findRoutingDomain",
  "formatHint",
  "isDatabaseDump",
  "summarizeReachability",
  "summarizeReachabilityChanges",
];

/** The functions of the client that only convert or compare data, and take no options. */
const CODECS = ["datumEquals", "decodeDatum", "encodeDatum", "isUuid", "parseJson", "stringifyJson"];

const invoke = async ([owner, name, ...values]: Call) => Reflect.get(owner, name).apply(owner, values);

/** Derives calls with a surplus argument, a missing `await`, a misspelled key and a wrong type from a valid call. */
function listMistakes([owner, name, ...values]: Call): [Call, string][] {
  const replace = (index: number, value: unknown): Call => [owner, name, ...values.with(index, value)];
  const mistakes: [Call, string][] = [
    [[owner, name, ...values, undefined, { dryRun: true }], "too many arguments"],
    ...values.map((value, i): [Call, string] => [replace(i, Promise.resolve(value)), "await it first"]),
  ];
  const options = values.at(-1);
  if (options?.constructor !== Object) return mistakes;
  for (const [key, value] of Object.entries(options))
    mistakes.push(
      [replace(-1, { ...options, [`${key}x`]: value }), `did you mean "${key}"?`],
      [replace(-1, { ...options, [key]: typeof value === "string" ? 1 : "false" }), `.${key}: expected`],
    );
  return mistakes;
}

test("a mistake in the arguments of any export throws invalid-argument and writes nothing", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const { env: environment } = sandbox;
  const [icNb = "", icSb = ""] = [environment["OVN_IC_NB_DB"], environment["OVN_IC_SB_DB"]];
  const { nb = "", sb = "" } = sandbox.azs.get("az1") ?? {};
  const remotes = { icNb, icSb, nb, sb };
  await using ic = await core.connect({ remotes });
  await ic.addTransitSwitch("ts1");
  await using session = await deployment.openSession({ icNb, icSb, zones: { az1: { nb, sb } } });
  await using controller = core.createController({ remotes });
  const state = await session.read();
  const client = await ic.getOvsdbClient("icNb");
  const replica = await client.replica({ Transit_Switch: {} }).synced();
  const txn = replica.transaction();
  txn.insert("Transit_Switch", { name: "ts2" });
  const dumpAll = () =>
    Promise.all(
      core.DATABASE_NAMES.map(async (name) => {
        const dump = await deployment.dumpDatabase(name, remotes[name], { complete: true });
        return deployment.isDatabaseDump(dump) ? dump.tables : expect.unreachable(name);
      }),
    );
  const before = await dumpAll();

  const dumps = {
    icNb: await deployment.dumpDatabase("icNb", icNb, { complete: true }),
    icSb: await deployment.dumpDatabase("icSb", icSb, { complete: true }),
    zones: [],
  };
  const link = { zone: "az1", router: "lr1", transit: "ts1" };
  const callback = () => undefined;
  const schemas = { locate: callback, read: callback, write: callback };
  const write = (name: string, ...values: unknown[]): Call => [
    deployment,
    name,
    session,
    ...values,
    { dryRun: false, timeout: 1000 },
  ];
  const calls: Call[] = [
    [core, "connect", { remotes }],
    [core, "createController", { remotes, readOnly: true }],
    [core, "syncZone", { remotes, mode: "once" }],
    [core, "simulateZone", { remotes }],
    [controller, "start"],
    [ic, "addTransitSwitch", "ts2", { mayExist: true }],
    [ic, "deleteTransitSwitch", "ts1", { ifExists: true }],
    [ic, "select", "icNb", "Transit_Switch", []],
    write("adoptZone", "az0", "az1"),
    write("attachRouter", link),
    write("decommissionZone", "az1"),
    write("detachRouter", link),
    write("disableRbac"),
    write("drainGateway", "gw1"),
    write("drainZone", "az1"),
    write("enableRbac", { icNbListen: "pssl:0", icSbListen: "pssl:0", schemas }),
    write("releaseAddresses", { transitSwitch: "ts1", addressOrOwner: "vpc7" }),
    write("renameZone", "az1", "az2"),
    write("reserveAddresses", { transitSwitch: "ts1" }),
    write("restoreSnapshot", deployment.prepareRestore(dumps)),
    write("undrainGateway", "gw1"),
    write("undrainZone", "az1"),
    [deployment, "applyManifest", session, { version: 1, transit_switches: { ts2: {} } }, { prune: false }],
    [deployment, "openSession", { icNb, icSb }],
    [deployment, "prepareRestore", dumps, { except: [] }],
    [deployment, "probeLiveness", session.endpoints, { timeout: 1000, increment: true }],
    [deployment, "readRbacStatus", session],
    [deployment, "listAllocations", session, "ts1"],
    [deployment, "dumpDatabase", "icNb", icNb, { complete: true }],
    [deployment, "readDatabaseFiles", ["backups"]],
    [deployment, "readSnapshot", Buffer.from("")],
    [deployment, "analyzeReachability", state],
    [deployment, "compareReachability", state, state],
    [deployment, "computeStatus", state, { baseline: state }],
    [deployment, "diagnoseDeployment", state, { baseline: state }],
    [deployment, "explainRoute", state, { text: "10.0.0.0/8", from: null, to: null }],
    [deployment, "exportManifest", state, { switches: ["ts1"] }],
    [deployment, "exportManifests", state],
    [deployment, "listGateways", state],
    [deployment, "listRoutes", state],
    [deployment, "listRoutingDomains", state],
    [deployment, "selectDomains", state, { switches: ["ts1"] }],
    [deployment, "traceTraffic", state, { source: "10.0.1.1", target: "10.0.2.1" }],
    [ovsdb, "isDatabaseFile", "nb.db"],
    [ovsdb, "readDatabaseFile", "nb.db", { keepTable: callback }],
    [ovsdb.OvsdbClient, "connect", { remotes: icNb, database: "OVN_IC_Northbound", timeout: 1000 }],
    [client, "select", "Transit_Switch", { where: [] }],
    [client, "replica", { Transit_Switch: {} }, { readOnly: true }],
    [replica, "transact", callback, { maxAttempts: 1 }],
    [replica, "subscribe", callback],
    [replica.table("Transit_Switch"), "on", { insert: callback }],
    [txn, "commit", { dryRun: true }],
  ];
  const functions = Object.keys({ ...core, ...deployment, ...ovsdb }).filter((name) => /^[a-z]/.test(name));
  const modules: readonly object[] = [core, deployment, ovsdb];
  const tested = calls.flatMap(([owner, name]) => (modules.includes(owner) ? name : []));
  expect([...tested, ...WITHOUT_OPTIONS, ...CODECS, "parseSchema"].sort()).toEqual(functions.sort());

  const mistakes: [Call, string][] = [
    ...calls.flatMap(listMistakes),
    [write("attachRouter", { ...link, advertize: [] }), 'did you mean "advertise"?'],
    [write("detachRouter", { ...link, dryRun: true }), 'invalid link: unknown property "dryRun"'],
    [[ovsdb, "parseSchema", {}, { checkReference: true }], 'did you mean "checkReferences"?'],
    ...["advertise", "learn", "aggregate", "learnTags"].flatMap((key) =>
      [[], [""], [" "], [","], ["10.0.0.0/8", ""], undefined].map((value): [Call, string] => [
        write("attachRouter", { ...link, [key]: value }),
        `invalid spec.${key}: the value`,
      ]),
    ),
    [write("attachRouter", { ...link, tag: "" }), "use null to remove"],
    [write("attachRouter", { ...link, tag: undefined }), "the value is undefined"],
    [
      [deployment, "drainZone", session, "az1", { reporter: { confirm: undefined } }],
      "the value is undefined",
    ],
    [write("drainZone", undefined), "missing zone"],
    [[deployment, "drainZone", session, "az1", { reporter: { confirn: callback } }], '"confirm"?'],
    [write("applyManifest", { version: 1, transit_switchs: {} }), 'did you mean "transit_switches"?'],
    [[core, "connect", { environment: { OVN_IC_NB_DB: 6645 } }], "OVN_IC_NB_DB: expected a string"],
    [[deployment, "openSession", { environment: { OVN_IC_NB_DB: 6645 } }], "OVN_IC_NB_DB: expected a string"],
    [write("applyManifest", { version: 1, transit_switches: new Map() }), "expected an object, got map"],
  ];
  for (const [call, message] of mistakes) {
    const error = await invoke(call).catch((thrown: unknown) => thrown);
    const expected = { code: "invalid-argument", message: expect.stringContaining(message) };
    expect.soft(error, call[1]).toMatchObject(expected);
  }
  expect(await dumpAll()).toEqual(before);
});

test.each(WITHOUT_OPTIONS)(
  "%s rejects a missing argument, null, a promise and another object",
  async (name) => {
    for (const value of [undefined, null, Promise.resolve([]), {}, [{}]])
      await expect(invoke([{ ...core, ...deployment }, name, value])).rejects.toMatchObject({
        code: "invalid-argument",
      });
  },
);

test("formatHint is a valid callback of map in JavaScript", async () => {
  const hints = [{ parts: ["pass ", { option: "force" }] }];
  expect(await invoke([hints, "map", core.formatHint])).toEqual(["pass the force option"]);
});

test("an undefined option is absent, even if its name is unknown", async () => {
  const { env: environment } = await startTestSandbox({ azs: ["az1"], northd: false });
  const options = { environment, maxMessageSize: undefined, timeout: undefined, unknown: undefined };
  await using session = await deployment.openSession(options);
  expect((await session.read()).isAvailable("icNb")).toBe(true);
});

test("undefined for a key that selects the deployment, guards a write or limits prune writes nothing", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  const { env: environment } = sandbox;
  await using session = await deployment.openSession({ environment });
  const manifest = { version: 1, transit_switches: { ts1: {} } };
  const unset = (...keys: string[]) => keys.map((key) => ({ [key]: undefined }));
  const selectors = [
    ...unset("config", "zone", "remotes", "environment"),
    ...unset("nb", "sb", "icNb", "icSb").map((remotes) => ({ remotes })),
  ];
  const calls = [
    ...["connect", "syncZone", "simulateZone", "createController"].flatMap((name) =>
      selectors.map((options): Call => [core, name, { environment, ...options }]),
    ),
    ...unset("config", "environment", "icNb", "icSb", "zones").map(
      (options): Call => [deployment, "openSession", { environment, ...options }],
    ),
    ...unset("dryRun", "expectedDigest", "zones").map(
      (options): Call => [deployment, "applyManifest", session, manifest, options],
    ),
    ...[...unset("name", "zones", "transit_routers"), { zones: { az1: { routers: undefined } } }].map(
      (part): Call => [deployment, "applyManifest", session, { ...manifest, ...part }, { prune: true }],
    ),
  ];
  const before = countTransactions(sandbox);
  for (const call of calls)
    await expect(invoke(call)).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining("the value is undefined"),
    });
  expect(countTransactions(sandbox)).toEqual(before);
});

test("swapped IC remotes are invalid-config", async () => {
  const { env: environment, icNb, icSb } = await startTestSandbox({ azs: ["az1"], northd: false });
  const remotes = { icNb: icSb, icSb: icNb };
  const select = async () => {
    await using ic = await core.connect({ environment, remotes });
    await ic.select("icNb", "Transit_Switch");
  };
  for (const call of [
    select,
    () => deployment.openSession(remotes),
    () => core.syncZone({ environment, remotes }),
  ])
    await expect(call()).rejects.toMatchObject({ code: "invalid-config" });
});

test("a private key in place of its file name is rejected, and not repeated", async () => {
  const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const pem = String(key.export({ type: "pkcs8", format: "pem" }));
  for (const privateKey of [pem, btoa(pem), key.export({ type: "pkcs8", format: "der" }).toString("base64")])
    for (const open of [core.connect, core.syncZone, deployment.openSession]) {
      const error = await open({ tls: { privateKey } }).then(() => "", inspect);
      expect(error).toContain("options.tls.privateKey: expected a file name");
      expect(error).not.toContain(privateKey.slice(100, 120));
    }
});
