#!/usr/bin/env node
import { runCli } from "./command.ts";

const { status, stdout = "", stderr = "" } = await runCli(process.argv.slice(2));
process.stdout.write(stdout);
process.stderr.write(stderr);
process.exitCode = status;
