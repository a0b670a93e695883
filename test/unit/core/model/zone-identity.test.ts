import { describe, expect, it } from "vitest";
import type { ZoneIdentity } from "#core/model/zone/zone-identity";
import { NO_IDENTITY, resolveIdentity } from "#core/model/zone/zone-identity";
import type { AvailabilityZone } from "#core/schema/ic-sb";

/** The name of the row that owns the local gateways. */
let ownZone = "";
/** The name of a row that is known to belong to another zone. */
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

describe("resolveIdentity", () => {
  it("selects the row with the zone's name", () => {
    expect(resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1", "az2")).zone).toBe("uuid of az1");
    expect(resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az2")).zone).toBeNull();
  });

  it("keeps the row after the zone is renamed", () => {
    const before = resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1"));
    expect(resolveIdentity(before, "paris", createZoneLookup("az1")).zone).toBe("uuid of az1");
    expect(resolveIdentity(before, "", createZoneLookup("az1"))).toMatchObject({
      zone: null,
      retired: "uuid of az1",
    });
  });

  it("keeps the row on repeated calls while another zone has the new name", () => {
    const zones = createZoneLookup("az1", "az2");
    const before = resolveIdentity(NO_IDENTITY, "az1", zones);
    const refused = resolveIdentity(before, "az2", zones);
    expect(refused.zone).toBe("uuid of az1");
    const later = resolveIdentity(refused, "az2", zones);
    expect(later.zone).toBe("uuid of az1");
    expect(resolveIdentity(later, "", zones).retired).toBe("uuid of az1");
    expect(resolveIdentity(later, "az1", zones).zone).toBe("uuid of az1");
  });

  it("keeps the name confirmed after a foreign rename, until NB_Global.name changes", () => {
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

  it("never selects a foreign row", () => {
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

  it("switches to the row that has the zone's name and gateways", () => {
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

  it("selects a different row after the current row is deleted", () => {
    const before = resolveIdentity(NO_IDENTITY, "az1", createZoneLookup("az1"));
    expect(resolveIdentity(before, "az2", createZoneLookup("az2")).zone).toBe("uuid of az2");
    expect(resolveIdentity(before, "az1", createZoneLookup("az2")).zone).toBeNull();
  });

  it("selects the row for the previous name if it arrives after a rename", () => {
    expect(resolveIdentity(unregistered, "paris", createZoneLookup("az1")).zone).toBe("uuid of az1");
    expect(resolveIdentity(unregistered, "", createZoneLookup("az1"))).toMatchObject({
      zone: null,
      retired: "uuid of az1",
    });
    expect(resolveIdentity(unregistered, "paris", createZoneLookup("az2")).zone).toBeNull();
  });
});
