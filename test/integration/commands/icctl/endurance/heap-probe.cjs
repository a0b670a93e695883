// Preloaded with `HEAP_PROBE_OPTIONS`. Replies to each connection with the size of the process's live data, in bytes.
const { createServer } = require("node:net");
const { getHeapCodeStatistics, setFlagsFromString } = require("node:v8");

// By default, V8 allocates and frees megabytes of metadata as functions become hot or cold.
for (const feature of ["opt", "maglev", "sparkplug", "lazy-feedback-allocation", "flush-bytecode"])
  setFlagsFromString(`--no-${feature}`);

createServer((socket) => {
  globalThis.gc();
  // Code is not counted, because the first call of a function can come after the warm-up.
  const code = getHeapCodeStatistics();
  const { heapUsed } = process.memoryUsage();
  socket.end(String(heapUsed - code.code_and_metadata_size - code.bytecode_and_metadata_size));
})
  .listen(`${process.env.TMPDIR}/heap-${process.pid}.sock`)
  .unref();
