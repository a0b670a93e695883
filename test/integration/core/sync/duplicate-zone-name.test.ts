/**
 * Two deployments with the same zone name share one Availability_Zone row. As a result, each deployment
 * assumes that it owns the rows written by the other deployment.
 */
import { describe, expect, it } from "vitest";
import { CONTROLLER_RULES, RECONCILERS } from "#core/sync/reconcilers/registry";
import type { Sandbox } from "#sandbox/index";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  addRouter,
  attachToSwitch,
  createTestController,
  listLearnedRoutes,
  selectRows,
  settle,
  startTestSandbox,
} from "#test/harness/zones/zones";

const ZONES = ["az1", "az2", "az3"] as const;
const CONFLICT =
  /^two deployments use the zone name az1: this deployment has gateway (\S+) \((\S+)\), the other has gateway (\S+) \((\S+)\)/;

interface ObservedController extends TestController {
  readonly messages: string[];
  /** The timestamps of the controller's IC-SB writes. */
  readonly times: number[];
}

function createObservedController(sandbox: Sandbox, zone: string): ObservedController {
  const messages: string[] = [];
  const times: number[] = [];
  const answered = ({ database }: { readonly database: string }) => {
    if (database === "icSb") times.push(performance.now());
  };
  const onProblem = ({ text }: { readonly text: string }) => messages.push(text);
  // Pass copies of the reconcilers. The daemon also passes copies, because it wraps each reconciler to count
  // how often the reconciler runs.
  const planners = RECONCILERS.map((planner) => ({ ...planner }));
  return Object.assign(
    createTestController(sandbox, zone, {
      onProblem,
      onOutcome: answered,
      rules: { ...CONTROLLER_RULES, reconcilers: planners },
    }),
    {
      messages,
      times,
    },
  );
}

const timeoutSignal = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

/** Creates three zones on ts1 without controllers. The first two have the same name. */
async function startWithClonedZone(): Promise<Sandbox> {
  const sandbox = await startTestSandbox({ azs: [...ZONES] });
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az1"], "az2");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  for (const [i, zone] of ZONES.entries()) await addRouter(sandbox, zone, i + 1);
  return sandbox;
}

async function attachZone(
  sandbox: Sandbox,
  zone: (typeof ZONES)[number],
  controller?: TestController,
): Promise<void> {
  await controller?.waitUntil(
    () => controller.view.nbIndexes.switchByTransitSwitch.has("ts1"),
    timeoutSignal(),
  );
  await attachToSwitch(sandbox, zone, ZONES.indexOf(zone) + 1);
}

/** Waits until the interval between two consecutive writes by the controller is at least `milliseconds`. */
async function waitForPause(controller: ObservedController, milliseconds: number): Promise<void> {
  const longest = () =>
    Math.max(...controller.times.slice(1).map((time, i) => time - (controller.times[i] ?? 0)));
  await controller.waitUntil(() => longest() >= milliseconds, timeoutSignal());
}

/** Returns the zone rows and the owning zone of each gateway and port. */
async function readRegistrations(sandbox: Sandbox) {
  const list = await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid");
  const names = new Map(list.map(([name, uuid]) => [uuid, name]));
  const named = async (table: string, column: string) =>
    (await selectRows(sandbox, "ic.sb", table, `${column},availability_zone`)).map(([name, uuid]) => [
      name,
      names.get(uuid ?? null),
    ]);
  return {
    zones: list,
    gateways: await named("Gateway", "name"),
    ports: await named("Port_Binding", "logical_port"),
  };
}

describe("two deployments with one name", { timeout: 4 * WAIT_TIMEOUT_MS }, () => {
  it("warn, back off without blocking other zones, and separate after a rename", async () => {
    const sandbox = await startWithClonedZone();
    const [az1, az2, az3] = ZONES.map((zone) => createObservedController(sandbox, zone)) as [
      ObservedController,
      ObservedController,
      ObservedController,
    ];
    for (const controller of [az1, az2, az3]) controller.start();
    await Promise.all([
      attachZone(sandbox, "az1", az1),
      attachZone(sandbox, "az2", az2),
      attachZone(sandbox, "az3", az3),
    ]);
    for (const controller of [az1, az2])
      await controller.waitUntil(
        () => controller.messages.some((text) => CONFLICT.test(text)),
        timeoutSignal(),
      );
    const told = az1.messages.find((text) => CONFLICT.test(text))?.match(CONFLICT) ?? [];
    expect(told.slice(1)).toEqual(["gw1", "10.255.0.1", "gw2", "10.255.0.2"]);
    expect(az2.messages.find((text) => CONFLICT.test(text))).toMatch(/this deployment has gateway gw2/);
    expect(az2.messages.find((text) => CONFLICT.test(text))).toContain("name=<NAME>");

    await waitForPause(az1, 3000);
    expect(az1.checkReadiness()).toBe("another deployment also uses the zone name az1");
    expect(az3.checkReadiness()).toBeNull();

    // The third zone keeps syncing. The two zones with the same name keep syncing the rows that are not in
    // conflict.
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    for (const controller of [az1, az2, az3])
      await controller.waitUntil(
        () =>
          [...controller.view.nbIndexes.switchByTransitSwitch.find("ts2")].some((row) =>
            row.other_config.has("requested-tnl-key"),
          ),
        timeoutSignal(),
      );
    // The controller may have lost a race for a tunnel key.
    expect(az3.messages.filter((text) => !/^icSb: transaction failed at commit/.test(text))).toEqual([]);
    expect((await selectRows(sandbox, "ic.sb", "Availability_Zone", "name")).flat()).toEqual(["az1", "az3"]);

    // Apply the fix that the warning suggests.
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az2"], "az2");
    const three = () => [...az3.view.icSb.Gateway].length === 3;
    await az3.waitUntil(three, AbortSignal.timeout(2 * WAIT_TIMEOUT_MS));
    await settle(sandbox, az1, az2, az3);
    expect([az1.checkReadiness(), az2.checkReadiness()]).toEqual([null, null]);
    expect((await readRegistrations(sandbox)).gateways).toEqual([
      ["gw1", "az1"],
      ["gw2", "az2"],
      ["gw3", "az3"],
    ]);
    expect(await listLearnedRoutes(sandbox, "az3")).toEqual([
      "10.0.1.1/24 169.254.100.1",
      "10.0.2.1/24 169.254.100.2",
    ]);
  });

  it("stay separate after a failover and a later rename", async () => {
    const sandbox = await startWithClonedZone();
    const [az1, az2, standby] = (["az1", "az2", "az2"] as const).map((zone) =>
      createObservedController(sandbox, zone),
    ) as [ObservedController, ObservedController, ObservedController];
    az1.start();
    az2.start();
    await Promise.all([attachZone(sandbox, "az1", az1), attachZone(sandbox, "az2", az2)]);
    await az2.waitUntil(() => az2.messages.some((text) => CONFLICT.test(text)), timeoutSignal());
    standby.start();
    await standby.waitUntil(() => standby.state === "standby", timeoutSignal());
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az2"], "az2");
    await az1.waitUntil(
      () => [...az1.view.icSb.Gateway].length === 2,
      AbortSignal.timeout(2 * WAIT_TIMEOUT_MS),
    );
    await settle(sandbox, az1, az2);
    const before = await readRegistrations(sandbox);
    expect(before.gateways).toEqual([
      ["gw1", "az1"],
      ["gw2", "az2"],
    ]);

    await az2.close();
    await standby.waitUntil(() => standby.state === "active", timeoutSignal());
    await settle(sandbox, az1, standby);
    expect(await readRegistrations(sandbox)).toEqual(before);
    expect(standby.written).toEqual([]);

    // An unrelated write conflict must not cause the zone name conflict to be reported again.
    const isContested = () =>
      az1.messages.some((text) => text.startsWith("write conflict: another client keeps reverting"));
    while (!isContested()) {
      const writes = az1.written.length;
      await sandbox.run("ovn-ic-sbctl", ["--if-exists", "destroy", "Gateway", "gw1"]);
      await az1.waitUntil(() => az1.written.length > writes || isContested(), timeoutSignal());
    }
    // Now that the name conflict is resolved, renaming the zone keeps its Availability_Zone row.
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az9"], "az1");
    await settle(sandbox, az1, standby);
    const after = await readRegistrations(sandbox);
    expect(after.zones).toEqual([
      ["az2", before.zones[1]?.[1]],
      ["az9", before.zones[0]?.[1]],
    ]);
    expect(after.ports.map(([name]) => name)).toEqual(before.ports.map(([name]) => name));
  });

  it("warn even if their gateways also share a name", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1", "az2"] });
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az1"], "az2");
    for (const [zone, ip] of [
      ["az1", "10.255.0.1"],
      ["az2", "10.255.0.2"],
    ] as const) {
      const chassis = [
        "chassis-add",
        "gw1",
        "geneve",
        ip,
        "--",
        "set",
        "Chassis",
        "gw1",
        "other_config:is-interconn=true",
      ];
      await sandbox.run("ovn-sbctl", chassis, zone);
    }
    const [az1, az2] = [createObservedController(sandbox, "az1"), createObservedController(sandbox, "az2")];
    az1.start();
    az2.start();
    const told =
      /this deployment has gateway gw1 \(10\.255\.0\.1\), the other has gateway gw1 \(10\.255\.0\.2\)/;
    await az1.waitUntil(() => az1.messages.some((text) => told.test(text)), timeoutSignal());
    // After the rename, the second zone has its own row and only the gateway name conflicts.
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az2"], "az2");
    await az2.waitUntil(
      () => az2.view.zoneName === "az2" && az2.view.zone !== az1.view.zone,
      timeoutSignal(),
    );
    await az1.waitUntil(() => az1.view.zoneName === "az1", timeoutSignal());
    await settle(sandbox, az1, az2);
    expect((await readRegistrations(sandbox)).zones.map(([name]) => name)).toEqual(["az1", "az2"]);
  });

  it("get a row each when one is renamed before either has a gateway", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1", "az2"] });
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az1"], "az2");
    const [az1, az2] = [createObservedController(sandbox, "az1"), createObservedController(sandbox, "az2")];
    az1.start();
    az2.start();
    await settle(sandbox, az1, az2);
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "name=az2"], "az2");
    await Promise.all([addRouter(sandbox, "az1", 1), addRouter(sandbox, "az2", 2)]);
    await az1.waitUntil(
      () => [...az1.view.icSb.Gateway].length === 2,
      AbortSignal.timeout(2 * WAIT_TIMEOUT_MS),
    );
    await settle(sandbox, az1, az2);
    expect((await readRegistrations(sandbox)).gateways).toEqual([
      ["gw1", "az1"],
      ["gw2", "az2"],
    ]);
  });
});
