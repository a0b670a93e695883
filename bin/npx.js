#!/usr/bin/env node
// npx runs the program that has the name of the package, so package.json installs this file as ovn-ic-tools.
// The bundle selects its program by the script's name.
process.argv[1] = require.resolve("./ovn-icctl");
require("./ovn-icctl");
