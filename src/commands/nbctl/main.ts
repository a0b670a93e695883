/** Entry point of `ovn-ic-nbctl`. */

import { runProgram } from "../ctl/main.ts";
import { installUncaughtExceptionHandler } from "../shared/index.ts";
import { nbctl } from "./program.ts";

installUncaughtExceptionHandler(nbctl.name);
void runProgram(nbctl, process.argv.slice(2), process.env).then((status) => process.exit(status));
