// Uses a proxy to check that commands request only the rows they need.

import { expect, onTestFinished, test } from "vitest";
import type { ForwardedMessage } from "#client/test/fixtures/index";
import { startProxy, startStandalone, transact } from "#client/test/fixtures/index";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { runCtlInHost } from "#test/harness/programs/ic-daemon";

const SWITCHES = 400;

/** Starts a server with many rows and records its traffic. */
async function startObservedServer(program: "ovn-ic-nbctl" | "ovn-ic-sbctl") {
  const nb = program === "ovn-ic-nbctl";
  const server = await startStandalone({ schema: nb ? icNb : icSb });
  onTestFinished(() => server.stop());
  const [database, ...operations] = nb
    ? ["OVN_IC_Northbound", ...Array.from({ length: SWITCHES }, (_, i) => transitSwitch(i))]
    : ["OVN_IC_Southbound", ...buildSouthboundRows()];
  await transact(
    server.remote,
    String(database),
    ...operations.filter((operation) => typeof operation === "object"),
  );
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  const messages: ForwardedMessage[] = [];
  proxy.onMessage((message) => messages.push(message));
  return async (...args: string[]) => {
    messages.length = 0;
    const { stdout, stderr, status } = await runCtlInHost(program, [`--db=${proxy.remote}`, ...args]);
    expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
    const received = messages.filter(({ from }) => from === "server").map(({ text }) => text);
    return { stdout, received: received.join("\n"), sent: messages.filter(({ from }) => from === "client") };
  };
}

const transitSwitch = (i: number) => ({
  op: "insert",
  table: "Transit_Switch",
  row: { name: `ts-number-${i}`, external_ids: ["map", [["subnet", `net-${i}`]]] },
});

function buildSouthboundRows(): object[] {
  const insert = (table: string, row: object, name?: string) => ({
    op: "insert",
    table,
    row,
    ...(name === undefined ? {} : { "uuid-name": name }),
  });
  const zone = ["named-uuid", "az"];
  const route = (i: number) => ({
    transit_switch: "ts1",
    availability_zone: zone,
    origin: "static",
    ip_prefix: `10.0.${i}.0/24`,
    nexthop: "169.254.0.1",
  });
  return [
    insert("Availability_Zone", { name: "az1" }, "az"),
    ...Array.from({ length: 200 }, (_, i) => insert("Route", route(i))),
  ];
}

test.each([
  ["find by a column", ["--bare", "--columns=name", "find", "Transit_Switch", "name=ts-number-7"]],
  ["find by a key", ["--bare", "--columns=name", "find", "Transit_Switch", "external_ids:subnet=net-7"]],
  [
    "find by two columns",
    ["--bare", "--columns=name", "find", "Transit_Switch", "name=ts-number-7", "external_ids:subnet=net-7"],
  ],
  ["get by name", ["get", "Transit_Switch", "ts-number-7", "external_ids", "name"]],
  ["list by name", ["--bare", "--columns=name", "list", "Transit_Switch", "ts-number-7"]],
  [
    "wait-until",
    ["wait-until", "Transit_Switch", "ts-number-7", "--", "get", "Transit_Switch", "ts-number-7", "name"],
  ],
])("%s: the server sends only matching rows", async (_, words) => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const { stdout, received } = await run(...words);
  expect(stdout).toContain("ts-number-7");
  expect(received.match(/ts-number-\d+/g)?.filter((name) => name !== "ts-number-7")).toEqual([]);
});

test.each([
  { line: "ts-add new", names: [] },
  { line: "ts-add 1234", names: [] },
  { line: "--may-exist ts-add ts-number-7", names: ["ts-number-7"] },
  { line: "ts-del ts-number-7 -- ts-add ts-number-7 -- ts-add new", names: ["ts-number-7"] },
  { line: "set Transit_Switch ts-number-7 name=new -- --may-exist ts-add new", names: ["ts-number-7"] },
  { line: "set Transit_Switch ts-number-7 name=new -- ts-add ts-number-7", names: ["ts-number-7"] },
])("$line: the server sends only the switches $names", async ({ line, names }) => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const { received } = await run(...line.split(" "));
  expect([...new Set(received.match(/ts-number-\d+/g))]).toEqual(names);
});

test("ts-del with a UUID in upper case fetches and deletes only that switch", async () => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const uuid = (await run("get", "Transit_Switch", "ts-number-9", "_uuid")).stdout.trim();
  const { received } = await run("ts-del", uuid.toUpperCase());
  expect([...new Set(received.match(/ts-number-\d+/g))]).toEqual(["ts-number-9"]);
  expect((await run("find", "Transit_Switch", "name=ts-number-9")).stdout).toBe("");
});

test("a line of 100 ts-add commands sends no condition for each name", async () => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const { sent } = await run(...Array.from({ length: 100 }, (_, n) => ["--", "ts-add", `new${n}`]).flat());
  const requests = sent.map(({ text }) => text).filter((text) => text.includes('"monitor'));
  expect(requests.join()).toContain('"Transit_Switch"');
  expect(requests.join()).not.toContain("new7");
});

test("ts-list after ts-add on the same line prints all switches", async () => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const { stdout } = await run("ts-add", "new", "--", "ts-list");
  expect(stdout.match(/\n/g)).toHaveLength(SWITCHES + 1);
});

test("a UUID fetches one row; UUID prefixes, . and multiple conditions fetch the rows they need", async () => {
  const run = await startObservedServer("ovn-ic-nbctl");
  const uuid = (await run("get", "Transit_Switch", "ts-number-9", "_uuid")).stdout.trim();
  const { stdout, received } = await run("get", "Transit_Switch", uuid, "name");
  expect(stdout).toBe("ts-number-9\n");
  expect(received).not.toContain("ts-number-8");
  expect((await run("get", "Transit_Switch", uuid.slice(0, 18), "name")).stdout).toBe("ts-number-9\n");
  const both = [
    "find",
    "Transit_Switch",
    "name=ts-number-1",
    "--",
    "get",
    "Transit_Switch",
    "ts-number-2",
    "name",
  ];
  expect((await run("--bare", "--columns=name", ...both)).stdout).toBe("ts-number-1\nts-number-2\n");
  const written = [
    "set",
    "Transit_Switch",
    "ts-number-1",
    "name=new",
    "--",
    "get",
    "Transit_Switch",
    "new",
    "name",
  ];
  expect((await run(...written)).stdout).toBe("new\n");
});

test("show of the southbound database downloads no routes", async () => {
  const run = await startObservedServer("ovn-ic-sbctl");
  const { stdout, received, sent } = await run("show");
  expect(stdout).toBe("availability-zone az1\n");
  expect(received).not.toContain("10.0.7.0/24");
  expect(
    sent
      .filter(({ text }) => text.includes('"monitor'))
      .map(({ text }) => text)
      .join(),
  ).not.toContain('"Route"');
});
