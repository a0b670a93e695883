#!/usr/bin/env node
// The launcher of the programs in dist/test-bin (see test-programs.mjs). Each subcommand has its own code cache,
// which its first successful run writes.
process.on("SIGUSR1", () => {}); // By default, this signal opens the inspector port.
const { readFileSync, renameSync, writeFileSync } = require("node:fs");
const { Script } = require("node:vm");

/** The size of the part of a cache's header that identifies V8's version, the source and V8's flags. */
const IDENTITY_BYTES = 16;

const filename = `${__dirname}/BUILD_ID.js`;
const words = process.argv.slice(2);
const cacheFile = `${filename}.${/^[a-z]+$/.test(words[0] ?? "") ? words[0] : "options"}.cache`;

function readCache() {
  try {
    return readFileSync(cacheFile);
  } catch {
    return undefined;
  }
}

function writeCacheOnExit(script) {
  // The program tunes V8's heap, and V8 rejects a cache whose header has other flags than those at startup.
  const identity = script.createCachedData().subarray(0, IDENTITY_BYTES);
  process.once("exit", (status) => {
    if (status === 1) return;
    const cache = script.createCachedData();
    identity.copy(cache);
    try {
      writeFileSync(`${cacheFile}.${process.pid}`, cache);
      renameSync(`${cacheFile}.${process.pid}`, cacheFile);
    } catch {
      // The daemon may have changed to a user who cannot write the file.
    }
  });
}

const cachedData = readCache();
const script = new Script(readFileSync(filename, "utf8"), { filename, cachedData });
// A run that only prints a text, or that fails, compiles too little of the subcommand.
const printsText = words.some((word) => /^(-[hoV]|--(help|options|version))$/.test(word));
if (cachedData === undefined && !printsText) writeCacheOnExit(script);
script.runInThisContext()(require);
