/** A sample of the liveness table. `table.long.test.ts` runs every row on every platform. */
import { getComponentFault } from "#test/harness/icctl/liveness/component-faults";
import { describeRows } from "./table.ts";

describeRows({ controller: "ovn-ic-tools", release: "sid" }, [null, getComponentFault("controller frozen")]);
describeRows({ controller: "ovn-ic-tools", release: "23.03.1" }, [
  getComponentFault("IC-SB cannot write its file"),
  getComponentFault("IC-SB is split"),
]);
describeRows({ controller: "upstream", release: "sid" }, [getComponentFault("northd killed")]);
describeRows({ controller: "upstream", release: "23.03.1" }, [
  getComponentFault("controller cut off from IC-SB"),
]);
