import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { IcDatabase } from "#operations/rbac/database";
import { isRestrictableTarget } from "#operations/rbac/enable";
import { isOpenPort, listAddresses, verifyListener, waitForAddress } from "#operations/rbac/probe-listener";

function createDatabase(remotes: string): IcDatabase {
  const endpoint = { remotes, tls: {} };
  return new IcDatabase("icNb", { endpoints: { icNb: endpoint, icSb: endpoint, zones: [] }, timeout: 1 });
}

/** Opens a port that closes every connection before the TLS handshake. */
async function listenWithoutTls() {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { server, port: (server.address() as AddressInfo).port };
}

test.each([
  ["pssl:6655", true],
  ["pssl:6655:[::1]", true],
  ["pssl:0", false],
  ["ptcp:6655", false],
  ["ssl:192.0.2.1:6655", false],
  ["pssl:6655,pssl:6656", false],
  ["invalid", false],
])("%s can be restricted: %s", (target, expected) => {
  expect(isRestrictableTarget(target)).toBe(expected);
});

test.each([
  ["pssl:6655", "unix:/run/ic.sock", ["127.0.0.1"]],
  ["pssl:6655:[::]", "unix:/run/ic.sock", ["::1"]],
  ["pssl:6655:0.0.0.0", "tcp:192.0.2.1:1,ssl:192.0.2.2:1,tcp:192.0.2.1:2", ["192.0.2.1", "192.0.2.2"]],
  ["pssl:6655:192.0.2.9", "tcp:192.0.2.1:1", ["192.0.2.9"]],
  ["pssl:6655:127.0.0.1", "unix:/run/ic.sock", ["127.0.0.1"]],
  ["pssl:6655:127.0.0.1", "tcp:192.0.2.1:1", []],
  ["pssl:6655:127.0.0.1", "tcp:192.0.2.1:1,tcp:127.0.0.2:1", ["127.0.0.1"]],
  ["punix:/run/zones.sock", "unix:/run/ic.sock", []],
])("listener %s of the servers %s is probed at %j", (target, remotes, hosts) => {
  expect(listAddresses(createDatabase(remotes), target)).toEqual(hosts.map((host) => ({ host, port: 6655 })));
});

test("only a port that accepts connections is open", () => {
  expect((["tls", "noTls", "closed", "unreachable"] as const).filter(isOpenPort)).toEqual(["tls", "noTls"]);
});

test("a wait probes a port again until the result is accepted", async () => {
  const { server, port } = await listenWithoutTls();
  const results: string[] = [];
  await waitForAddress({ host: "127.0.0.1", port }, (result) => {
    results.push(result);
    server.close();
    return result === "closed";
  });
  expect(results).toEqual(["noTls", "closed"]);
});

test("a listener without TLS and a closed listener fail verification at the deadline", async () => {
  const { server, port } = await listenWithoutTls();
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => {
    now += 60_000;
    return now;
  });
  onTestFinished(() => clock.mockRestore());
  const verify = () => verifyListener(createDatabase("unix:/run/ic.sock"), `pssl:${port}`);
  const subject = `IC-NB: port ${port} on 127.0.0.1`;
  expect(await verify()).toMatchObject([{ text: `${subject} does not complete a TLS handshake` }]);
  server.close();
  expect(await verify()).toMatchObject([{ text: `${subject} is not open` }]);
});

test("a loopback listener of another machine cannot be verified", async () => {
  expect(await verifyListener(createDatabase("tcp:192.0.2.1:1"), "pssl:6655:127.0.0.1")).toMatchObject([
    { text: "IC-NB: pssl:6655:127.0.0.1 cannot be reached from this machine" },
  ]);
});

test("a server that is reached through a command has no address to probe", () => {
  expect(listAddresses(createDatabase("command:bastion"), "pssl:6655")).toEqual([]);
});
