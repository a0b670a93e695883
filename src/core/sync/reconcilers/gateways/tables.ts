/** Indexes and row predicates of the gateway reconcilers. */
import { isRemoteChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { addressKey, defineIndexes, joinKey } from "#core/model/index";
import type { Chassis } from "#core/schema/sb";

/** Returns the indexes that are used only by the code in this directory. */
export const getGatewayIndexes = defineIndexes(({ sb, icSb, unfilteredIcSb }) => ({
  sbChassisByEncap: sb.Chassis.index("encaps"),
  sbEncapByAddress: sb.Encap.indexBy("address", (row) => addressKey(row.ip)),
  icSbEncapByAddress: icSb.Encap.indexBy("address", (row) => addressKey(row.ip)),
  /** Includes the rows that only misowned gateways refer to. */
  unfilteredEncapByEndpoint: unfilteredIcSb.Encap.indexBy("endpoint", (row) => joinKey(row.type, row.ip)),
}));

/** Returns a local chassis that has the tunnel address, in any notation and with any encapsulation type. */
export function findLocalChassisByAddress(view: ZoneView, ip: string): Chassis | undefined {
  const { sbEncapByAddress, sbChassisByEncap } = getGatewayIndexes(view);
  return sbEncapByAddress
    .find(addressKey(ip))
    .flatMap((encap) => sbChassisByEncap.find(encap._uuid))
    .find((chassis) => !isRemoteChassis(chassis));
}
