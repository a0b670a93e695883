import { expect, onTestFinished, test } from "vitest";
import { NORTHD_BEHAVIORS } from "#core/model/releases/release-table";
import { applyManifest } from "#operations/manifest/index";
import { ChangeSession } from "#operations/pipeline/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";
import { startTwoZones } from "#test/harness/zones/zones";

/** Makes the simulation assume that OVN 23.03 redirects switch ports, which the real ovn-northd does not. */
function assumeRedirection(): void {
  for (const [behavior, mistake] of [
    [NORTHD_BEHAVIORS["redirects-switch-port"], { since: ["23.03.0"] }],
    [NORTHD_BEHAVIORS["redirection-needs-option"], { until: ["23.03.0"] }],
  ] as const) {
    const original = { ...behavior };
    Object.assign(behavior, mistake);
    onTestFinished(() => void Object.assign(behavior, original));
  }
}

const placeRouters = (first: Record<string, number>, second: Record<string, number>) => {
  const attach = (gateway_chassis: Record<string, number>) => ({
    transit_switches: { ts1: { gateway_chassis } },
  });
  return { version: 1, zones: { az1: { routers: { lr1: attach(first), lr2: attach(second) } } } } as const;
};

test("a mistake in the simulation of ovn-northd fails the verification, which names the broken path", async () => {
  const { sandbox, settled, nbctl, sbctl } = await startTwoZones();
  await sbctl(
    "az1",
    ...joinCtlCommands("chassis-add gw3 geneve 10.255.0.3", "set Chassis gw3 other_config:is-interconn=true"),
  );
  await nbctl(
    "az1",
    ...joinCtlCommands(
      "lr-add lr2",
      "lrp-add lr2 lr2-ls2 aa:aa:aa:aa:09:01 10.0.9.1/24",
      "ls-add ls2",
      "lsp-add ls2 ls2-lr2",
      "lsp-set-type ls2-lr2 router",
      "lsp-set-addresses ls2-lr2 router",
      "lsp-set-options ls2-lr2 router-port=lr2-ls2",
    ),
  );
  await nbctl("az2", "lrp-set-gateway-chassis", "lr1-ts1", "gw2");
  for (const zone of ["az1", "az2"]) await followGatewayPriorities(sandbox, zone);
  await settled();
  const limits = createExpiringLimits(/^verification: the change breaks/);
  await using session = await ChangeSession.open(getEndpoints(sandbox), limits);
  const together = await applyManifest(session, placeRouters({ gw1: 20 }, { gw1: 20 }));
  expect(together.verification?.result).toBe("verified");

  const apart = placeRouters({ gw1: 20, gw3: 10 }, { gw1: 10, gw3: 20 });
  await expect(applyManifest(session, apart)).rejects.toMatchObject({ code: "refused" });
  assumeRedirection();
  const { status, verification } = await applyManifest(session, apart);
  expect([status, verification?.result]).toEqual(["applied", "failed"]);
  expect(verification?.findings).toMatchObject([
    { text: expect.stringMatching(/az1\/lr1 10\.0\.1\.0\/24 to az1\/lr2 10\.0\.9\.0\/24.* gw3/) },
  ]);
});
