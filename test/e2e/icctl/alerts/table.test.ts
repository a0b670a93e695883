/** A sample of the alert table, and the dashboard. `table.long.test.ts` runs every row. */
import { describeTrafficRows, SAMPLE_ROWS } from "./traffic-rows.ts";

describeTrafficRows(SAMPLE_ROWS);
