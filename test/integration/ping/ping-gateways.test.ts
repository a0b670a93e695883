import { symlinkSync } from "node:fs";
import { join } from "node:path";
import type { JsonValue, OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { startStandalone } from "ovsdb-client-ts/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { SCHEMAS } from "#core/model/index";
import { VSWITCH_SCHEMA } from "#ping/local-gateway";
import { pingRemoteGateways } from "#ping/ping-gateways";
import { insert, namedUuid, ovsdbMap, transact } from "#test/harness/databases/transact";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

/** Starts a server with these rows, and returns its remote. */
async function serve(schema: OvsSchema, ...rows: JsonValue[]): Promise<string> {
  const server = await startStandalone({ schema });
  onTestFinished(() => server.stop());
  const client = await OvsdbClient.connect({ remotes: server.remote, database: schema.name });
  await transact(client, rows).finally(() => client.close());
  return server.remote;
}

/** Starts the SB and the Open vSwitch database of gw1, whose router is attached to ts1. The switch has no remote port. */
async function startGateway({ isActive = true } = {}): Promise<void> {
  const sb = await serve(
    SCHEMAS.sb,
    insert("Encap", "encap", { type: "geneve", ip: "192.0.2.1", chassis_name: "gw1" }),
    insert("Chassis", "gw1", { name: "gw1", encaps: namedUuid("encap") }),
    insert("Datapath_Binding", "ts1", { tunnel_key: 1, external_ids: ovsdbMap({ "interconn-ts": "ts1" }) }),
    insert("Datapath_Binding", "lr1", { tunnel_key: 2 }),
    ...[
      { logical_port: "ts1-az1", datapath: namedUuid("ts1"), options: ovsdbMap({ peer: "lr1-ts1" }) },
      { logical_port: "lr1-ts1", datapath: namedUuid("lr1"), options: ovsdbMap({ peer: "ts1-az1" }) },
    ].map((port, i) =>
      insert("Port_Binding", `port${i}`, {
        ...port,
        type: "l3gateway",
        tunnel_key: 1,
        ...(isActive && { chassis: namedUuid("gw1") }),
      }),
    ),
  );
  const external_ids = ovsdbMap({ "system-id": "gw1", "ovn-is-interconn": "true", "ovn-remote": sb });
  const vswitch = await serve(VSWITCH_SCHEMA, insert("Open_vSwitch", "root", { external_ids }));
  const directory = createTempDirectory();
  symlinkSync(vswitch.slice("unix:".length), join(directory, "db.sock"));
  vi.stubEnv("OVS_RUNDIR", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test("an unknown zone is rejected with another code than a zone that has no remote port", async () => {
  await startGateway();
  const remotes = await serve(SCHEMAS.icSb, insert("Availability_Zone", "az2", { name: "az2" }));
  const ping = (zone: string) =>
    pingRemoteGateways({ remotes, tls: {} }, { timeout: WAIT_TIMEOUT_MS, zones: [zone] });
  await expect(ping("az9")).rejects.toMatchObject({ code: "unknown-zone" });
  await expect(ping("az2")).rejects.toMatchObject({ code: "failed-precondition" });
});

test("a zone in which no router port is bound has nothing to test, and its SB is not reported as unreachable", async () => {
  await startGateway({ isActive: false });
  const remotes = await serve(SCHEMAS.icSb);
  await expect(pingRemoteGateways({ remotes, tls: {} }, { timeout: WAIT_TIMEOUT_MS })).rejects.toMatchObject({
    code: "failed-precondition",
  });
});
