// Detaches routers in zones that run OVN's controller, which leaves the routes of a last port behind.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { detachRouter } from "#operations/attach/detach-router";
import { ChangeSession } from "#operations/pipeline/index";
import type { Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import {
  ATTACHED_TOPOLOGY,
  attachCommands,
  routerCommands,
  STATIC_ROUTE_TOPOLOGY,
  setPortOption,
  TWO_SWITCH_TOPOLOGY,
} from "#test/harness/lab/topology";
import { createTempDirectory, runOvnIc } from "#test/harness/programs/ic-daemon";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";
import { testIf } from "#test/harness/test-if";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";

const STATIC_PREFIXES = ["172.16.0.0/16", "fd02::/32"];

// 25.03.0 leaves both learned and advertised routes behind.
describe.each(selectReleases("25.03.0"))("with OVN's controller of %s", (release) => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(release);
  }, INSTALL_TIMEOUT_MS);
  afterAll(() => lab?.stop());

  async function edit(...steps: readonly (readonly string[])[]): Promise<void> {
    for (const commands of steps) {
      await lab.run(commands);
      await lab.settle();
    }
  }

  async function deploy(...steps: readonly (readonly string[])[]): Promise<void> {
    await lab.reset();
    await lab.startControllers(() => "upstream");
    await edit(...steps);
  }

  async function expectStatus(expected: number, line: string): Promise<string> {
    const { status, stdout, stderr } = await runOvnIc(lab.sandbox, ...line.split(" "));
    expect(status, stdout + stderr).toBe(expected);
    return stdout;
  }

  async function listRoutes(database: string, column = "ip_prefix", condition = ""): Promise<string[]> {
    const table = database === "ic.sb" ? "Route" : "Logical_Router_Static_Route";
    const output = await lab.query(
      `${database} --bare --columns=${column} find ${table} ${condition}`.trim(),
    );
    return (output.match(/\S+/g) ?? []).sort();
  }

  async function expectDetached(staticPrefixes: readonly string[]): Promise<void> {
    expect(await listRoutes("az1")).toEqual(staticPrefixes);
    const nexthops = [...(await listRoutes("ic.sb", "nexthop")), ...(await listRoutes("az2", "nexthop"))];
    expect(nexthops).not.toContain("169.254.100.1");
    expect(nexthops).not.toContain("fd00:1::1");
  }

  test("detaching the last port deletes its routes of both families and all tables, but no static route", async () => {
    await deploy(...STATIC_ROUTE_TOPOLOGY, [
      setPortOption("az1", 1, "route_table=blue"),
      setPortOption("az2", 2, "route_table=blue"),
      "az2 --route-table=blue lr-route-add lr2 172.18.0.0/16 10.0.2.9",
    ]);
    expect(await listRoutes("az1")).toContain("172.18.0.0/16");
    const peerRoutes = await listRoutes("ic.sb", "_uuid", "nexthop=169.254.100.2");
    await expectStatus(0, "detach az1/lr1 ts1 --yes");
    await lab.settle();
    await expectDetached(STATIC_PREFIXES);
    expect(await listRoutes("ic.sb", "_uuid", "nexthop=169.254.100.2")).toEqual(peerRoutes);
  });

  testIf(isAtLeast(release, "23.09"))(
    "keeps the rows of the router's other switch and of the zone's other router",
    async () => {
      await deploy(...TWO_SWITCH_TOPOLOGY, [...routerCommands("az1", 3), ...attachCommands("az1", 3, 2)]);
      const listLearned = () => listRoutes("az1", "_uuid", "ip_prefix=10.0.2.1/24 nexthop=169.254.101.2");
      const listAdvertised = () => listRoutes("ic.sb", "_uuid", "ip_prefix=10.0.3.1/24");
      const [learned, advertised] = [await listLearned(), await listAdvertised()];
      expect([learned.length, advertised.length]).toEqual([2, 1]);
      await expectStatus(0, "detach az1/lr1 ts1 --yes");
      expect(await listLearned()).toEqual(learned);
      await expectStatus(0, "detach az1/lr1 ts2 --yes");
      expect(await lab.query("az1 lr-route-list lr1")).toBe("");
      expect((await listLearned()).filter((uuid) => learned.includes(uuid))).toHaveLength(1);
      expect(await listAdvertised()).toEqual(advertised);
    },
  );

  test("deletes no route while the controller is stopped, and finishes in a second run", async () => {
    await deploy(...STATIC_ROUTE_TOPOLOGY, ["ic ts-add ts2"]);
    const before = [await listRoutes("az1"), await listRoutes("ic.sb")];
    await lab.stopControllers();
    await expectStatus(4, "detach az1/lr1 ts1 --yes --force");
    expect([await listRoutes("az1"), await listRoutes("ic.sb")]).toEqual(before);

    await lab.startControllers(() => "upstream");
    await lab.settle();
    // Only its next hop now shows the origin of the learned IPv6 route.
    await edit(["az2 set Logical_Router_Port lr2-ls networks=10.0.2.1/24"]);
    expect(await expectStatus(0, "detach az1/lr1 ts2 --yes")).toBe("No changes.\n");
    expect(await expectStatus(0, "detach az1/lr1 ts1 --yes")).toContain("Logical_Router_Static_Route");
    await expectDetached(STATIC_PREFIXES);
  });

  test("deletes the routes if only the router's routing domain is read", async () => {
    await deploy(...STATIC_ROUTE_TOPOLOGY);
    const domains = { switches: ["ts1"], routers: ["az1/lr1"] };
    const session = await ChangeSession.open(getEndpoints(lab.sandbox), {
      timeout: WAIT_TIMEOUT_MS,
      domains,
    });
    onTestFinished(() => session.close());
    const { verification } = await detachRouter(session, { zone: "az1", router: "lr1", transit: "ts1" });
    // An older controller does not answer probes.
    expect(verification?.result).toBe(isAtLeast(release, "24.03") ? "verified" : "unverified");
    await expectDetached(STATIC_PREFIXES);
  });

  test.each(["an attached", "an already detached"])(
    "apply --prune deletes the routes of %s router",
    async (state) => {
      await deploy(...ATTACHED_TOPOLOGY, ["az1 lrp-set-gateway-chassis lr1-ts1 gw1"]);
      const file = join(createTempDirectory(), "manifest.json");
      const apply = (routers: object, option: string) => {
        writeFileSync(
          file,
          JSON.stringify({ version: 1, transit_switches: { ts1: {} }, zones: { az1: { routers } } }),
        );
        return expectStatus(0, `apply ${file} ${option} --yes`);
      };
      if (state === "an attached") await apply({ lr1: { transit_switches: { ts1: {} } } }, "--adopt");
      else await edit(["az1 lrp-del lr1-ts1", "az1 lsp-del ts1-lr1"]);
      expect(await listRoutes("az1")).not.toEqual([]);
      await apply({}, "--prune");
      await expectDetached([]);
    },
  );
});
