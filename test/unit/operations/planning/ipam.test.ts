import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { listAllocations, releaseAddresses, reserveAddresses } from "#operations/ipam/reservations";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addTransitSwitch, useRuleDeployments } from "#test/harness/deployment/planned-deployment";

const createDeployment = useRuleDeployments();

function reserve(reservations: Record<string, string>): FixtureMutation {
  const entries = Object.entries(reservations).map(([address, owner]) => [
    formatReservationKey(address),
    owner,
  ]);
  return (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids: Object.fromEntries(entries) });
}

test("an owner gets the lowest free address of each subnet, and the same addresses again", async () => {
  const deployment = await createDeployment(
    addTransitSwitch("ts2", { other_config: { subnet: "10.9.0.0/24,fd00::/64" } }),
  );
  const reserveFor = (owner?: string) =>
    deployment.run((session, options) => reserveAddresses(session, { transitSwitch: "ts2", owner }, options));
  const first = { addresses: ["10.9.0.1/24", "fd00::1/64"], mac: "0a:00:0a:09:00:01" };
  expect(await reserveFor("vpc7")).toMatchObject({ result: first, targets: ["icNb"] });
  expect(deployment.getReservations("ts2")).toEqual({ "10.9.0.1/24": "vpc7", "fd00::1/64": "vpc7" });
  expect(await reserveFor("vpc7")).toMatchObject({ result: first, targets: [] });
  expect((await reserveFor()).result.addresses).toEqual(["10.9.0.2/24", "fd00::2/64"]);
  expect((await reserveFor()).result.addresses).toEqual(["10.9.0.3/24", "fd00::3/64"]);
});

test.each([
  ["ts3", 'unknown transit switch "ts3"'],
  ["tr1", "tr1 is a transit router"],
  ["empty", "empty has no subnet"],
  ["full", "169.254.9.0/30 has no free address"],
])("a reservation on %s fails: %s", async (transitSwitch, message) => {
  const deployment = await createDeployment(
    (fixture) => fixture.add("ic.nb", "Transit_Router", { name: "tr1" }),
    addTransitSwitch("empty"),
    addTransitSwitch("full", {
      other_config: { subnet: "fd00::/64,169.254.9.0/30" },
      external_ids: { "incus-allocation-az1": "169.254.9.1,169.254.9.2" },
    }),
  );
  await expect(
    deployment.run((session, options) => reserveAddresses(session, { transitSwitch }, options)),
  ).rejects.toThrow(message);
});

test("ports and reservations are listed once each, in address order, with invalid addresses last", async () => {
  const deployment = await createDeployment(
    reserve({ "169.254.100.10/24": "vpc7", "0-invalid": "vpc8", "169.254.100.3/24": "vpc9" }),
    (fixture) =>
      fixture
        .add(
          "ic.nb",
          "Transit_Switch_Port",
          { name: "unregistered", addresses: ["0a:00:00:00:00:04 169.254.100.4/24"] },
          { name: "ts1-az2", addresses: ["aa:aa:aa:aa:aa:02 169.254.100.2/24"] },
        )
        .set("ic.nb", "Transit_Switch", "ts1", { ports: ["unregistered", "ts1-az2"] }),
  );
  expect(listAllocations(await deployment.openSession(), "ts1")).toEqual({
    networks: ["169.254.100.0/24"],
    allocations: [
      { address: "169.254.100.1/24", owner: "ts1-az1", reserved: false },
      { address: "169.254.100.2/24", owner: "ts1-az2", reserved: false },
      { address: "169.254.100.3/24", owner: "vpc9", reserved: true },
      { address: "169.254.100.4/24", owner: "unregistered", reserved: false },
      { address: "169.254.100.10/24", owner: "vpc7", reserved: true },
      { address: "0-invalid", owner: "vpc8", reserved: true },
    ],
  });
});

test.each([
  ["vpc7", ["169.254.100.30/24"]],
  ["169.254.100.3", ["169.254.100.30/24", "169.254.100.4/24"]],
  ["169.254.100.30/24", ["169.254.100.3/24", "169.254.100.4/24"]],
  ["ts1-az1", ["169.254.100.3/24", "169.254.100.30/24", "169.254.100.4/24"]],
])("releasing %s leaves %j", async (addressOrOwner, remaining) => {
  const deployment = await createDeployment(
    reserve({ "169.254.100.3/24": "vpc7", "169.254.100.4/24": "vpc7", "169.254.100.30/24": "vpc8" }),
  );
  await deployment.run((session, options) =>
    releaseAddresses(session, { transitSwitch: "ts1", addressOrOwner }, options),
  );
  expect(Object.keys(deployment.getReservations("ts1")).sort()).toEqual(remaining);
});

test("an allocation of Incus cannot be released", async () => {
  const deployment = await createDeployment(
    addTransitSwitch("ts2", { external_ids: { "incus-allocation-az1": "10.9.0.1" } }),
  );
  await expect(
    deployment.run((session, options) =>
      releaseAddresses(session, { transitSwitch: "ts2", addressOrOwner: "10.9.0.1" }, options),
    ),
  ).rejects.toThrow("cannot release 10.9.0.1: the allocation belongs to Incus");
});
