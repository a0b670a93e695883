import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { describeDeniedReservations, isReservationDenied } from "#operations/ipam/denied-reservations";
import { requireAddressPool } from "#operations/ipam/reservations";
import { usePlannedDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = usePlannedDeployments();

test("a denied reservation is a warning for an explicit address, and an error for an allocated one", async () => {
  const deployment = await createDeployment((fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: {
        [formatReservationKey("169.254.100.3/24")]: "az1/old",
        [formatReservationKey("169.254.100.5/24")]: "az1/kept",
      },
    }),
  );
  const session = await deployment.openSession();
  expect(await isReservationDenied(session)).toBe(false);
  const { _uuid } = requireAddressPool(session, "ts1").ts;
  const planned = session.icNb.replica.transaction();
  planned.removeKey("Transit_Switch", _uuid, "external_ids", formatReservationKey("169.254.100.3/24"));
  planned.setKey(
    "Transit_Switch",
    _uuid,
    "external_ids",
    formatReservationKey("169.254.100.4/24"),
    "az1/new",
  );
  const reason = "a zone's credentials cannot write reservations";
  expect(describeDeniedReservations(session, planned, () => true).map(({ text }) => text)).toEqual([
    `169.254.100.4/24 on ts1 is not reserved: ${reason}`,
    `169.254.100.3/24 on ts1 stays reserved: ${reason}`,
  ]);
  expect(() => describeDeniedReservations(session, planned, () => false)).toThrow(
    `cannot allocate an address for az1/new on ts1: ${reason}`,
  );
});
