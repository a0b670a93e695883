import { describe, expect, it } from "vitest";
import type { ZoneIdentity } from "#core/model/zone-identity";
import { NO_IDENTITY, resolveIdentity } from "#core/model/zone-identity";
import type { AvailabilityZone } from "#core/schema/ic-sb";

/** The name of the row with our gateways. */
let ownZone = "";
/** The name of a row that is certain to be another zone's. */
let foreignZone = "";

function createZoneLookup(...names: string[]) {
  const rows = names.map((name) => ({ _uuid: `uuid of ${name}`, name }) as unknown as AvailabilityZone);
  return {
    get: (uuid: string) => rows.find((row) => row._uuid === uuid),
    findByName: (name: string) => rows.find((row) => row.name === name),
    isForeign: (row: AvailabilityZone) => row.name === foreignZone,
    hasOwnGateways: (row: AvailabilityZone) => row.name === ownZone,
  };
}

const unregistered: ZoneIdentity = { ...NO_IDENTITY, name: "az1" };

describe("a zone's row", () => {
  it("is the one that bears its name", () => {
    expect(resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1", "az2")).zone).toBe("uuid of az1");
    expect(resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az2")).zone).toBeNull();
  });

  it("stays the one that bore the former name", () => {
    const before = resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1"));
    expect(resolveIdentity(before, "paris", createZoneLookup("az1")).zone).toBe("uuid of az1");
    expect(resolveIdentity(before, "", createZoneLookup("az1"))).toMatchObject({
      zone: null,
      retired: "uuid of az1",
    });
  });

  it("stays the same while another zone's row has the new name, however often one looks", () => {
    const zones = createZoneLookup("az1", "az2");
    const before = resolveIdentity(NO_IDENTITY, "az1", zones);
    const refused = resolveIdentity(before, "az2", zones);
    expect(refused.zone).toBe("uuid of az1");
    const later = resolveIdentity(refused, "az2", zones);
    expect(later.zone).toBe("uuid of az1");
    expect(resolveIdentity(later, "", zones).retired).toBe("uuid of az1");
    expect(resolveIdentity(later, "az1", zones).zone).toBe("uuid of az1");
  });

  it("has been named by us until we want another name, whatever others call it", () => {
    const before = resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1"));
    expect(before.nameConfirmed).toBe(true);
    const ownZone = { ...createZoneLookup("az9"), get: () => createZoneLookup("az9").findByName("az9") };
    const renamed = resolveIdentity(before, "az1", ownZone);
    expect(
      [renamed, resolveIdentity(renamed, "az1", ownZone)].map(({ nameConfirmed: named }) => named),
    ).toEqual([true, true]);
    expect(resolveIdentity(renamed, "paris", ownZone).nameConfirmed).toBe(false);
    expect(resolveIdentity(before, "paris", createZoneLookup("az1")).nameConfirmed).toBe(false);
    expect(resolveIdentity(before, "", createZoneLookup("az1")).nameConfirmed).toBe(false);
  });

  it("is never one that is certain to be another zone's", () => {
    foreignZone = "az2";
    try {
      const zones = createZoneLookup("az1", "az2");
      const first = resolveIdentity(NO_IDENTITY, "az2", zones);
      expect(first.zone).toBeNull();
      const later = resolveIdentity(first, "az2", zones);
      expect(later.zone).toBeNull();
      expect(resolveIdentity(later, "", zones).retired).toBeNull();
      expect(resolveIdentity(later, "az1", zones).zone).toBe("uuid of az1");
    } finally {
      foreignZone = "";
    }
  });

  it("is left for the one with our name where our gateways are", () => {
    const zones = createZoneLookup("north", "az1");
    const before = resolveIdentity(NO_IDENTITY, "north", zones);
    expect(resolveIdentity(before, "az1", zones).zone).toBe("uuid of north");
    ownZone = "az1";
    try {
      expect(resolveIdentity(before, "az1", zones).zone).toBe("uuid of az1");
    } finally {
      ownZone = "";
    }
  });

  it("is another one only when it is gone", () => {
    const before = resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1"));
    expect(resolveIdentity(before, "az2", createZoneLookup("az2")).zone).toBe("uuid of az2");
    expect(resolveIdentity(before, "az1", createZoneLookup("az2")).zone).toBeNull();
  });

  it("is the one for the former name, too, that comes only after the name has changed", () => {
    expect(resolveIdentity(unregistered, "paris", createZoneLookup("az1")).zone).toBe("uuid of az1");
    expect(resolveIdentity(unregistered, "", createZoneLookup("az1"))).toMatchObject({
      zone: null,
      retired: "uuid of az1",
    });
    expect(resolveIdentity(unregistered, "paris", createZoneLookup("az2")).zone).toBeNull();
  });
});
