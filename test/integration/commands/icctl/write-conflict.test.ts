// `status` while another client reverts the writes of the controller.
import { expect, test } from "vitest";
import { expireWaits } from "#test/harness/expiring-waits";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

test("status names the client that keeps deleting a learned route, until the route is repaired", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const isPublished = async () =>
    (await nbctl("az1", "get", "NB_Global", ".", "external_ids")).includes("interconn-write-conflict");
  let isDeleting = true;
  const deleteRoutes = async () => {
    while (isDeleting) await nbctl("az1", "lr-route-del", "lr1");
  };
  const deleting = deleteRoutes();
  try {
    await expect
      .poll(
        async () =>
          (await expireWaits(/^changes:/, () => runOvnIc(sandbox, "status"))).stdout.replace(/\s+/g, " "),
        {
          timeout: WAIT_TIMEOUT_MS,
        },
      )
      .toContain("az1 delays a repair, because another client keeps deleting or changing its rows");
  } finally {
    isDeleting = false;
    await deleting;
  }
  // The last deletion can follow a repair, after which the conflict is briefly not published.
  const readState = async () => ({
    routes: await nbctl("az1", "lr-route-list", "lr1"),
    isPublished: await isPublished(),
  });
  await expect
    .poll(readState, { timeout: 2 * WAIT_TIMEOUT_MS })
    .toEqual({ routes: expect.stringContaining("10.0.2.0/24"), isPublished: false });
});
