/** Entry point of `ovn-ic-sbctl`. */

import { runProgram } from "../ctl/main.ts";
import { installUncaughtExceptionHandler } from "../shared/index.ts";
import { sbctl } from "./program.ts";

installUncaughtExceptionHandler(sbctl.name);
void runProgram(sbctl, process.argv.slice(2), process.env).then((status) => process.exit(status));
