// Reads the files that an earlier commit has written. README.md describes them.

import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { diagnoseWithMutes } from "#commands/icctl/files/mute-file";
import { readManifests } from "#commands/icctl/subcommands/apply/read-manifest";
import { readConfig } from "#core/connection/config-file";
import { findSavedPriority } from "#core/model/gateways/gateways";
import { parseTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import { assessCronJob } from "#core/model/liveness/cron-job";
import { listReservations } from "#core/model/transit/address-reservations";
import { listStoredAssertions } from "#core/model/transit/assertions";
import { PEER_GRACE_KEY, REQUESTED_GRACE_KEY } from "#core/schema/keys/index";
import { listGatewayDrains } from "#deployment/gateways/gateway-drains";
import { readDatabaseFiles } from "#deployment/reader/files/database-files";
import { DeploymentState } from "#deployment/state/deployment-state";
import { readSnapshot } from "#deployment/state/snapshot";
import { exportManifest } from "#operations/manifest/index";
import { getCreator, getUndrainedOptions } from "#operations/manifest/ownership";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";
import { FIXTURES, locateSource, STORED_SOURCES } from "./stored-files.ts";

const LAST_CRON_RUN = "2027-01-05T17:57:47.215Z";

const openSnapshot = (name: string) => readSnapshot(readFileSync(join(FIXTURES, name)));

describe.each(STORED_SOURCES)("the records in %s", (source) => {
  async function open() {
    const { dumps } = await (source === "databases"
      ? readDatabaseFiles([locateSource(source)])
      : openSnapshot(source));
    const deployment = new DeploymentState(dumps);
    const [az1, az2] = deployment.loadedZones.values();
    const ts1 = [...deployment.ic.icNb.Transit_Switch].find(({ name }) => name === "ts1");
    if (az1?.name !== "az1" || az2?.name !== "az2" || !ts1) throw new Error("expected az1, az2 and ts1");
    return { deployment, az1, az2, ts1 };
  }

  test("drains keep the values to restore", async () => {
    const { deployment, az1, az2 } = await open();
    expect(listGatewayDrains(deployment, az1)).toMatchObject([{ name: "gw1", state: "drained" }]);
    const priorities = [...az1.view.nb.Gateway_Chassis].map((row) => [
      row.chassis_name,
      findSavedPriority(row),
    ]);
    expect(Object.fromEntries(priorities)).toStrictEqual({ gw1: 20, gw1b: undefined });
    expect(az2.view.options.get("ic-route-adv")).toBe("false");
    expect(getUndrainedOptions(az2.view.options).get("ic-route-adv")).toBe("true");
  });

  test("reservations keep their owners", async () => {
    expect(listReservations((await open()).ts1.external_ids)).toEqual(
      [1, 2, 3].map((n) => ({ address: `169.254.100.${n}/24`, owner: `az${n}/lr${n}` })),
    );
  });

  test("assertions keep all members", async () => {
    const prefixes = { from_prefix: "10.0.1.0/24", to_prefix: "10.0.2.0/24" };
    const assertions = [
      { from: "az1/lr1", to: "az2/lr2", ...prefixes, protocol: "tcp", port: 443, expect: "reachable" },
      { from: "az2/lr2", to: "az1/lr1", protocol: "udp", port: 53, expect: "unreachable" },
    ];
    expect(listStoredAssertions((await open()).ts1.external_ids)).toEqual([
      { manifest: "blue", assertions, error: null },
    ]);
  });

  test("a manifest still owns its rows", async () => {
    const { az1, az2, ts1 } = await open();
    expect(getCreator("Transit_Switch", ts1)).toBe("blue");
    const ports = [az1, az2].flatMap(({ view }) => [...view.nb.Logical_Switch_Port]);
    const owned = ports.filter((port) => getCreator("Logical_Switch_Port", port) === "blue");
    expect(owned.map(({ name }) => name)).toEqual(["lsp-ts1-lr1", "lsp-ts1-lr2"]);
  });

  test("the cron job keeps its schedule, last run and grace period", async () => {
    const { deployment, az1, az2 } = await open();
    expect(assessCronJob([...az2.view.nb.NB_Global][0], Date.parse(LAST_CRON_RUN) + 60_000)).toEqual({
      state: "on-time",
      intervalSeconds: 3600,
      lastRun: LAST_CRON_RUN,
      ageSeconds: 60,
      resolutionSeconds: 300,
    });
    const gateway = [...deployment.ic.icSb.Gateway].find(({ name }) => name === "gw2");
    expect([REQUESTED_GRACE_KEY.get(gateway), PEER_GRACE_KEY.get([...az1.view.nb.NB_Global][0])]).toEqual([
      7200, 7200,
    ]);
  });

  test("tunnel records keep all members", async () => {
    const { az1, az2 } = await open();
    const records = [az1, az2]
      .flatMap(({ view }) => [...view.sb.Chassis_Private])
      .map(({ external_ids }) => parseTunnelRecord(external_ids.get(TUNNEL_RECORD_KEY) ?? ""));
    const down = { state: "down", dropsLargePackets: false };
    expect(records).toEqual([
      {
        time: 1799171868117,
        tunnels: [{ ...down, gateway: "gw2", cause: "no-route", since: 1799171868116 }],
        bfd: { sessions: 2, up: 1 },
      },
      {
        time: 1799171869048,
        tunnels: [
          { ...down, gateway: "gw1b", cause: "no-reply", since: 1799171869048 },
          { gateway: "gw1", state: "up", dropsLargePackets: true, cause: null, since: 1799171869048 },
        ],
        bfd: { sessions: 0, up: 0 },
      },
    ]);
  });

  test("the stored manifest equals an export", async () => {
    const { manifests } = await readManifests([join(FIXTURES, "manifest.yaml")]);
    expect(manifests).toEqual([exportManifest((await open()).deployment)]);
  });
});

test.each(["deployment.snap", "bundle.snap"])("%s keeps its time and its probe results", async (name) => {
  const [line = ""] = gunzipSync(readFileSync(join(FIXTURES, name)))
    .toString()
    .split("\n");
  const header: { timestamp: string; liveness: object } = JSON.parse(line);
  const { timestamp, dumps } = await openSnapshot(name);
  expect(timestamp).toBe(header.timestamp);
  expect(dumps.liveness).toMatchObject(header.liveness);
});

test("the bundle keeps its reports", async () => {
  const { reports } = await openSnapshot("bundle.snap");
  expect([...reports.keys()]).toEqual(["doctor", "versions", "controller"]);
  expect(JSON.parse(reports.get("doctor") ?? "")).toMatchObject({ command: "doctor", state: "failed" });
});

test("each mute still hides its finding", async () => {
  const directory = createTempDirectory();
  copyFileSync(join(FIXTURES, "mutes.json.txt"), join(directory, "mutes.json"));
  const deployment = new DeploymentState((await openSnapshot("deployment.snap")).dumps);
  const { mutes } = diagnoseWithMutes(deployment, join(directory, "config.toml"));
  expect(mutes).toEqual([
    { mute: { code: "IC0303", row: "spare", until: null, ids: ["IC0303:spare"] }, findings: 1 },
    {
      mute: { code: "IC0112", row: null, until: "3026-05-08T17:57:51.619Z", ids: ["IC0112:gw1b/gw2"] },
      findings: 1,
    },
  ]);
});

test("the config file names all six databases", () => {
  const { icNb, icSb, zones } = readConfig(join(FIXTURES, "config.toml"), true);
  const endpoint = (name: string) => ({ remotes: `unix:/run/ovn-ic/${name}_db.sock` });
  expect([icNb, icSb]).toMatchObject([endpoint("ic/ovn_ic_nb"), endpoint("ic/ovn_ic_sb")]);
  expect([...zones]).toMatchObject(
    ["az1", "az2"].map((zone) => [zone, { nb: endpoint(`${zone}/ovnnb`), sb: endpoint(`${zone}/ovnsb`) }]),
  );
});
