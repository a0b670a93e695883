import { join } from "node:path";
import { expect, test } from "vitest";
import { formatGatewayDrainOption } from "#core/model/index";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

const UNKNOWN = { controller: { kind: "unknown" }, release: null, drain: "unknown" };

test("az list shows the controllers, the gateways and the drains, live and in a snapshot", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  const list = async (...args: string[]) => {
    const { status, stdout } = await runOvnIc(sandbox, "az", "list", "--json", ...args);
    expect(status).toBe(0);
    return parseJsonOutput(stdout);
  };
  const running = {
    kind: "loaded",
    controller: { kind: "ovn-ic-tools" },
    release: expect.stringMatching(/^\d\d\./),
  };
  expect(await list()).toMatchObject({
    zones: [1, 2].map((n) => ({
      ...running,
      name: `az${n}`,
      drain: "none",
      gateways: [{ name: `gw${n}`, drain: "none" }],
    })),
    unavailable: [],
  });

  await setGateway(sandbox, "az1", "gw1");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "unused"]);
  await settled();
  await nbctl(
    "az1",
    "set",
    "NB_Global",
    ".",
    `options:${JSON.stringify(formatGatewayDrainOption("gw1"))}=true`,
  );
  expect(await runOvnIc(sandbox, "az", "drain", "az2", "--yes", "--force")).toMatchObject({ status: 0 });
  const live = await list();
  expect(live).toMatchObject({
    zones: [{ drain: "none", gateways: [{ drain: "still-active" }] }, { drain: "drained" }],
  });
  expect((await runOvnIc(sandbox, "az", "list")).stdout).toMatch(
    /^az2 +ovn-ic-tools +[\d.]+ +drained +gw2$/m,
  );
  expect(await list("--zone=az2")).toMatchObject({ zones: [{ name: "az2" }] });
  expect(await list("--switch=ts1")).toEqual(live);
  expect(await list("--switch=unused")).toMatchObject({ zones: [] });
  const file = join(createTempDirectory(), "zones.snap");
  await runOvnIc(sandbox, "snapshot", "save", file);
  expect(await list("--from", file)).toEqual(live);
});

test("az list shows only IC-SB for a peer and for an unreadable zone, and fails only for the latter", async () => {
  const { sandbox } = await startTwoZones();
  const { nb, sb } = sandbox.azs.get("az1") ?? {};
  const env = { ...process.env, ...sandbox.env, OVN_IC_CONFIG: "/dev/null", OVN_NB_DB: nb, OVN_SB_DB: sb };
  const fromIcSb = {
    ...UNKNOWN,
    name: "az2",
    registered: true,
    gateways: [{ name: "gw2", drain: "unknown" }],
  };
  const withPeer = await runProgram([...OVN_IC_COMMAND, "az", "list", "--json"], env);
  expect(withPeer.status).toBe(0);
  expect(parseJsonOutput(withPeer.stdout)).toMatchObject({
    zones: [{ kind: "loaded" }, { ...fromIcSb, kind: "peer" }],
  });

  await sandbox.processes.get("az2/nb")?.stop();
  const unread = await runOvnIc(sandbox, "az", "list", "--json");
  expect(unread.status).toBe(1);
  expect(parseJsonOutput(unread.stdout)).toMatchObject({
    zones: [{ kind: "loaded" }, { ...fromIcSb, kind: "unread" }],
    unavailable: [{ zone: "az2", database: "nb" }],
  });
  expect(await runOvnIc(sandbox, "az", "list", "--zone=az1")).toMatchObject({ status: 0, stderr: "" });
});
