/** The program `ovn-ic-nbctl`. */

import { installUncaughtExceptionHandler } from "../cli/index.ts";
import { runProgram } from "../ctl/main.ts";
import { nbctl } from "./program.ts";

installUncaughtExceptionHandler(nbctl.name);
void runProgram(nbctl, process.argv.slice(2), process.env).then((status) => process.exit(status));
