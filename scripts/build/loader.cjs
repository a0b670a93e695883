// What `bin/PROGRAM` loads: runs the modules of a program, which lie in one file beside this one. Each is
// read and compiled on its own when it is asked for: no run needs them all, and V8 would go through them all.
//
// Compiling is half of what a short run costs. So the first run of each command that does its work leaves
// what V8 has made beside the file, if it may write there, and later ones take that up:
// FILE.VERSION-OF-V8.COMMAND.cache. What notably more a later one compiles is kept as well. V8 refuses what
// isn't of exactly its version and flags, and then the module is compiled and kept anew. V8 knows a source by
// its length only: that FILE has a hash in its name is what keeps a cache from another source away. And
// damage, which it doesn't look for, ends the process: so all is there twice, and to compare that takes no
// module, as a sum does.
//
// What nobody catches names the places in the sources, by FILE.map, which is read then.
//
// Node's own loader isn't used, because in Node 20 it knows no code cache. First of all: at this signal Node
// opens a port for debuggers, by which others can have the process do anything.
process.on("SIGUSR1", () => {});

const fs = require("node:fs");
const { Script } = require("node:vm");

/**
 * Replaced by the build: the name of the file, and for each module where it begins in there, how long it is,
 * both in bytes, and its line, from 0. The first is the program.
 *
 * @type {{ name: string, modules: Record<string, [at: number, length: number, line: number]> }}
 */
const { name, modules } = PROGRAM;

const filename = `${__dirname}/${name}`;
const file = fs.openSync(filename);
const [command = ""] = process.argv.slice(2);
// A controller has options only.
const ending = `${process.versions.v8}-${process.arch}${/^[a-z][a-z-]*$/.test(command) ? `.${command}` : ""}.cache`;
const cache = `${filename}.${ending}`;

/** How many times what is kept a run must have compiled to keep all anew, which takes a short run's time. */
const WORTH_KEEPING = 1.05;

/** V8 copies what doesn't begin at a multiple of this. */
const ALIGNED = 8;

/**
 * What the cache holds: how many bytes all that was compiled took, and for each module what V8 made of it.
 * There is none, or it is damaged: nothing.
 */
function readCache() {
  try {
    const bytes = fs.readFileSync(cache);
    const half = bytes.length / 2;
    if (!bytes.subarray(0, half).equals(bytes.subarray(half))) return { size: 0, parts: [] };
    let at = bytes.indexOf("\n") + 1;
    const { size, lengths } = JSON.parse(bytes.latin1Slice(0, at));
    const parts = lengths.map(([id, length]) => {
      at += length;
      return [id, bytes.subarray(at - length, at)];
    });
    return { size, parts };
  } catch {
    return { size: 0, parts: [] };
  }
}

function compile(id, cachedData) {
  const [at, length, lineOffset] = modules[id];
  const bytes = Buffer.allocUnsafeSlow(length);
  fs.readSync(file, bytes, 0, length, at);
  // The build writes ASCII only, and one byte per character is what V8 takes fastest.
  return new Script(bytes.latin1Slice(), { filename, lineOffset, cachedData });
}

/** Module id -> its script. All that was kept is taken up now: programs set flags of V8 later. */
const kept = readCache();
const scripts = new Map(kept.parts.map(([id, data]) => [id, compile(id, data)]));
const loaded = {};
/** Node's module that knows how much is compiled, if the program uses it: to load it takes 5 ms. */
let v8;

function requireModule(id) {
  if (id === "node:v8") v8 = require(id);
  if (!id.startsWith("./")) return require(id);
  const known = loaded[id];
  if (known !== undefined) return known.exports;
  const module = { exports: {} };
  loaded[id] = module;
  if (!scripts.has(id)) scripts.set(id, compile(id));
  scripts.get(id).runInThisContext()(requireModule, module, module.exports);
  return module.exports;
}

/** A stack, with the places in the sources instead of those in the file, as FILE.map has them. */
function inSources(stack) {
  const [start, ...rest] = stack.split(`${filename}:`);
  if (rest.length === 0) return stack;
  const { SourceMap } = require("node:module");
  const map = new SourceMap(JSON.parse(fs.readFileSync(`${filename}.map`, "utf8")));
  const places = rest.map((text) => {
    const [place, line, column] = /^(\d+):(\d+)/.exec(text) ?? [];
    const { originalSource, originalLine, originalColumn } = map.findEntry(line - 1, column - 1);
    if (originalSource === undefined) return `${filename}:${text}`;
    return `${originalSource}:${originalLine + 1}:${originalColumn + 1}${text.slice(place.length)}`;
  });
  return [start, ...places].join("");
}

// A map takes 15 MB once it is read, so only the last words of a program are worth it.
// Error.prepareStackTrace and --enable-source-maps would read it for nobody: Node's streams look at the
// stack of each write that fails.
process.on("uncaughtExceptionMonitor", (error) => {
  try {
    error.stack = inSources(error.stack);
  } catch {
    // No map, or what was thrown is no error: it is told of as it is.
  }
});

/** What `readCache` reads: a line of JSON, that says how long the parts are, and these. */
function cacheOf(size, parts) {
  const padded = [...parts].map(([id, data]) => {
    const length = Math.ceil(data.length / ALIGNED) * ALIGNED;
    return [id, Buffer.concat([data], length)];
  });
  const head = JSON.stringify({ size, lengths: padded.map(([id, data]) => [id, data.length]) });
  const start = head.padEnd(Math.ceil((head.length + 1) / ALIGNED) * ALIGNED - 1);
  return Buffer.concat([Buffer.from(`${start}\n`), ...padded.map(([, data]) => data)]);
}

/**
 * Leaves what is compiled for later runs: all of it or, if the machine goes down meanwhile, nothing. Where it
 * can't, for whatever reason, that is no error of the program's.
 */
function keepCompiled() {
  const next = `${cache}.${process.pid}`;
  try {
    const size = v8?.getHeapCodeStatistics().bytecode_and_metadata_size ?? 0;
    // V8 compiles a function when it is first called: this run may have called many that no other did.
    const hasMore = size > kept.size * WORTH_KEEPING;
    const isNew = ([id, script]) =>
      loaded[id] !== undefined && (hasMore || script.cachedDataRejected !== false);
    const added = [...scripts].filter(isNew);
    // After an upgrade another file is in the place of a daemon's.
    if (added.length === 0 || !fs.existsSync(filename)) return;
    fs.accessSync(__dirname, fs.constants.W_OK);
    const parts = added.map(([id, script]) => [id, script.createCachedData()]);
    const data = cacheOf(size, new Map([...readCache().parts, ...parts]));
    fs.writeFileSync(next, Buffer.concat([data, data]), { flush: true, mode: 0o644 });
    fs.renameSync(next, cache);
  } catch {
    try {
      fs.rmSync(next, { force: true });
    } catch {
      // Nothing was written then.
    }
  }
}

// Called by a program that does its work, each time that it begins some (src/commands/shared/keep-compiled.ts).
globalThis[Symbol.for("ovn-ic-tools: keep what is compiled")] = () => {
  process.off("exit", keepCompiled).once("exit", keepCompiled);
};

requireModule(Object.keys(modules)[0]);
