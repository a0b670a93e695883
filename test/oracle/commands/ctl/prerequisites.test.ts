// Compares the prerequisites of transactions, that is, their `wait` operations (RFC 7047 §5.2.6), as recorded
// by a proxy. This project must send every prerequisite that OVN sends, and may add only those listed in
// EXTRA_PREREQUISITES.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startProxy, startStandalone } from "#client/test/fixtures/index";
import { splitCommandLine } from "#test/harness/command-line";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import type { IcDatabaseKind } from "./fixture.ts";
import { databases, FIXTURE_UUIDS, getFixtureOperations } from "./fixture.ts";
import { hostedRunner } from "./hosted-runner.ts";
import type { CtlRunner } from "./implementation.ts";
import { createUpstreamRunner } from "./implementation.ts";
import { findRelease } from "./release.ts";
import { RpcConnection } from "./rpc.ts";

/** A write command that is appended to each command line, because read-only commands send no transaction. */
const WRITE = {
  nb: "set IC_NB_Global . options:z=1",
  sb: "set IC_SB_Global . options:z=1",
};

/**
 * Commands that must verify, at commit time, that the data they read has not changed. Commands that `set` or
 * `add` map keys are omitted: OVN overwrites and verifies the whole column, whereas this project mutates only
 * the key.
 */
const LINES: Readonly<Record<IcDatabaseKind, string>> = {
  nb: `
    get Transit_Switch ts1 name external_ids
    get Transit_Switch ts1 external_ids:vendor
    --if-exists get Transit_Switch ts1 external_ids:nope
    --if-exists get Transit_Switch nope external_ids
    get Transit_Switch ts1 _uuid
    get Transit_Switch ${FIXTURE_UUIDS.ts1} other_config
    get Transit_Switch abcd1 other_config
    get IC_NB_Global . external_ids
    --id=@x get Transit_Switch ts1 name
    get SSL . private_key
    get Connection . target status
    list Transit_Switch ts1
    find Transit_Switch name=ts1
    wait-until Transit_Switch ts1 external_ids:vendor=kube-ovn
    set Transit_Switch ts1 name=q
    set Transit_Switch ts1 external_ids:vendor=kube-ovn
    add Transit_Switch ts1 external_ids vendor=kube-ovn
    remove Transit_Switch ts1 external_ids vendor
    remove Transit_Switch ts1 external_ids nope
    remove Transit_Switch ts1 external_ids vendor=kube-ovn
    remove Transit_Switch ${FIXTURE_UUIDS.ts1} external_ids vendor
    --if-exists remove Transit_Switch ts1 external_ids nope
    --if-exists remove Transit_Switch nope external_ids a
    remove IC_NB_Global . external_ids a
    remove Connection . inactivity_probe 60000
    clear Transit_Switch ts1 external_ids
    destroy Transit_Switch ts1
    --all destroy Transit_Switch
    create Transit_Switch name=new
    ts-add new
    --may-exist ts-add ts1
    ts-del ts1
    ts-list
    show
    init
    get-connection
    del-connection
    set-connection ptcp:6645
    --inactivity-probe=5000 set-connection ptcp:6645
    get-ssl
    del-ssl
    set-ssl /a /b /c
    --bootstrap set-ssl /a /b /c TLSv1.2 HIGH
    get-connection -- del-connection
    get-ssl -- set-ssl /a /b /c
    get Transit_Switch ts1 external_ids -- destroy Transit_Switch ts1
    get Transit_Switch ts1 external_ids -- destroy Transit_Switch ts2
    get Transit_Switch ts1 external_ids -- wait-until Transit_Switch ts1 external_ids:vendor=kube-ovn -- destroy Transit_Switch ts1
    get Transit_Switch ts1 name -- ts-del ts1
    get Transit_Switch ts1 name -- get Transit_Switch ts1 name external_ids
    get Transit_Switch ts1 external_ids -- set Transit_Switch ts1 external_ids:a=1
    set Transit_Switch ts1 external_ids:a=1 -- get Transit_Switch ts1 external_ids
    remove Transit_Switch ts1 external_ids vendor -- get Transit_Switch ts1 external_ids
    remove Transit_Switch ts1 external_ids vendor -- destroy Transit_Switch ts1
    add Transit_Switch ts1 external_ids a=1 -- get Transit_Switch ts1 external_ids
    --id=@n create Transit_Switch name=n -- get Transit_Switch n name external_ids
    ts-add a -- get Transit_Switch a name`,
  sb: `
    show
    get Availability_Zone az1 name
    get Gateway gw1 hostname encaps external_ids
    remove Gateway gw1 external_ids a
    remove Gateway gw1 encaps ${FIXTURE_UUIDS.encap1}
    get Port_Binding p1 gateway address encap
    remove Port_Binding p1 encap ${FIXTURE_UUIDS.encap1}
    get Datapath_Binding ts1 tunnel_key
    get Encap ${FIXTURE_UUIDS.encap1} ip options:csum
    remove Encap ${FIXTURE_UUIDS.encap1} options csum
    get Gateway gw1 external_ids -- wait-until Gateway gw1 external_ids:a=b -- destroy Gateway gw1
    list Gateway gw1
    get-connection
    del-connection
    set-connection ptcp:6645
    get-ssl
    del-ssl
    set-ssl /a /b /c`,
};

const NEWER_LINES = `
    get Transit_Router tr1 ports
    get Transit_Router_Port p1 networks
    remove Transit_Router_Port p1 networks 10.0.0.1/24
    --may-exist tr-add tr1
    tr-del tr1
    trp-add tr1 new 00:00:00:00:00:09 10.0.0.9/24 fd00::9/64 chassis=c
    --may-exist trp-add tr1 p1 00:00:00:00:00:01 10.0.0.1/24 fd00::1/64 chassis=c
    trp-del p1`;

/**
 * The additional prerequisites that this project is allowed to send. Each prerequisite either checks that a
 * row exists, checks that a row's name is unchanged, or covers a case listed in differences.md.
 */
const EXTRA_PREREQUISITES =
  /^\S+ \S+ (_uuid|name|tr_uuid|transit_switch|logical_port|target)$|^Transit_Router_Port \S+ (mac|networks)$/;
const EXTRA_PREREQUISITES_BY_LINE: Readonly<Record<string, RegExp>> = {
  "wait-until Transit_Switch ts1 external_ids:vendor=kube-ovn": /^Transit_Switch \S+ external_ids$/,
};

type Send = (lines: readonly string[]) => Promise<unknown>;

for (const release of selectReleases("sid")) {
  test.each(["nb", "sb"] as const)(
    `%s: verifies at commit the values that a command read, like OVN ${release}`,
    async (which) => {
      const newer = isAtLeast(release, "26.03") && which === "nb" ? NEWER_LINES : "";
      const lines = `${LINES[which]}${newer}`.split("\n").flatMap((line) => line.trim() || []);
      const { seen, environment } = await startRecordingProxy(which, release);
      const files = await findRelease(release, makeTempDirectory());
      const expected = await seen(
        createSequentialSender(createUpstreamRunner(files), which, environment),
        lines,
      );
      for (const [way, send] of createSenders(which, environment)) {
        const actual = await seen(send, lines);
        const wrong = lines.flatMap((line, index) =>
          diffPrerequisites(line, expected[index] ?? [], actual[index] ?? []).map(
            (what) => `${way}: ${line}: ${what}`,
          ),
        );
        expect(wrong).toEqual([]);
      }
    },
    INSTALL_TIMEOUT_MS,
  );
}

function diffPrerequisites(line: string, expected: readonly string[], actual: readonly string[]): string[] {
  const more = actual.filter(
    (prerequisite) =>
      !expected.includes(prerequisite) &&
      !EXTRA_PREREQUISITES.test(prerequisite) &&
      !EXTRA_PREREQUISITES_BY_LINE[line]?.test(prerequisite),
  );
  return [
    ...expected
      .filter((prerequisite) => !actual.includes(prerequisite))
      .map((prerequisite) => `lacks ${prerequisite}`),
    ...more.map((prerequisite) => `needs ${prerequisite} too`),
  ];
}

function toArgs(which: IcDatabaseKind, line: string): string[] {
  return ["--dry-run", ...splitCommandLine(line), "--", ...splitCommandLine(WRITE[which])];
}

type Environment = Readonly<Record<string, string>>;

function createSequentialSender(run: CtlRunner, which: IcDatabaseKind, environment: Environment): Send {
  return async (lines) => {
    for (const line of lines) {
      const { stderr, status } = await run(which, toArgs(which, line), environment);
      expect({ line, stderr, status }).toEqual({ line, stderr: "", status: 0 });
    }
  };
}

/**
 * Returns one function for each execution mode of this project's programs. Each function runs a command in
 * that mode.
 */
function createSenders(which: IcDatabaseKind, environment: Environment): ReadonlyMap<string, Send> {
  const file = join(makeTempDirectory(), "lines");
  const batch: Send = async (lines) => {
    writeFileSync(file, lines.map((line) => `${toArgs(which, line).slice(1).join(" ")}\n`).join(""));
    const { stderr, status } = await hostedRunner(which, ["--dry-run", "--batch", file], environment);
    expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
  };
  return new Map([
    ["direct", createSequentialSender(hostedRunner, which, environment)],
    ["--batch", batch],
  ]);
}

/** Starts a populated database behind a proxy that records each command's prerequisites. */
async function startRecordingProxy(which: IcDatabaseKind, release: OvnRelease) {
  const { database, schema, variable } = databases[which];
  const directory = makeTempDirectory();
  const files = await findRelease(release, directory);
  const server = await startStandalone({ schema: files.schema(schema) });
  onTestFinished(() => server.stop());
  const rpc = new RpcConnection(server.remote);
  await rpc.transact(database, getFixtureOperations(which, release));
  rpc.close();
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  const transactions: string[][] = [];
  proxy.onMessage(({ from, text }) => {
    if (from === "client" && text.includes('"transact"')) transactions.push(parseWaits(text));
  });
  const seen = async (send: Send, lines: readonly string[]): Promise<string[][]> => {
    await send(lines);
    const all = transactions.splice(0);
    expect(all).toHaveLength(lines.length);
    return all;
  };
  return {
    seen,
    environment: { PATH: process.env.PATH ?? "", OVN_RUNDIR: directory, [variable]: proxy.remote },
  };
}

interface WaitOperation {
  readonly table: string;
  readonly where: readonly (readonly [string, string, readonly [string, string]])[];
  readonly columns: readonly string[];
}

/** Returns a transaction's prerequisites as sorted, unique `TABLE UUID COLUMN` lines. */
function parseWaits(text: string): string[] {
  const { params }: { params: unknown[] } = JSON.parse(text);
  return [
    ...new Set(params.flatMap((operation) => (isWait(operation) ? describeWait(operation) : []))),
  ].sort();
}

function isWait(operation: unknown): operation is WaitOperation {
  return typeof operation === "object" && operation !== null && "op" in operation && operation.op === "wait";
}

/** A `wait` operation without columns checks only that the row exists. */
function describeWait({ table, where, columns }: WaitOperation): string[] {
  const row = `${table} ${where[0]?.[2][1]}`;
  return columns.length === 0 ? [`${row} _uuid`] : columns.map((column) => `${row} ${column}`);
}
