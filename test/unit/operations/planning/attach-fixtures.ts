import { formatReservationKey } from "#core/model/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";

/** Connects lr1 to ts1 a second time. Both of its addresses are reserved. */
export const addSecondPort: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Logical_Router_Port", {
      name: "second",
      mac: "0a:00:00:00:00:09",
      networks: ["169.254.100.9/24"],
    })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "ts1-second",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "second" },
    })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "second"] })
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "ts1-second"] })
    .set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: {
        [formatReservationKey("169.254.100.1/24")]: "az1/lr1",
        [formatReservationKey("169.254.100.9/24")]: "az1/lr1",
      },
    });

/** Adds a router to az2 that is not part of the interconnection. */
export const addDetachedRouter =
  (network: string): FixtureMutation =>
  (fixture) =>
    fixture
      .add("az2.nb", "Logical_Router_Port", { name: "other", mac: "0a:00:00:00:00:77", networks: [network] })
      .add("az2.nb", "Logical_Router", { name: "other", ports: ["other"] });
