#!/usr/bin/env bash
# Node.js formats a stack trace for every failed stream write, even if the error is ignored, because streams
# read `error.stack`. This is normally cheap. With --enable-source-maps or an Error.prepareStackTrace that
# maps positions, the first disconnect loads and retains the source map, which can be larger than the program,
# and every later one maps its stack.
#
# Seen: Node.js 20.20.2 and 22.23.3, from the npm package `node`.
source "$(dirname "$0")/packages.bash"

cat >"$work/peer.cjs" <<'JS'
const { connect, createServer } = require("node:net");

let made = 0;
Error.prepareStackTrace = (error) => {
  made++;
  return String(error);
};
const path = process.argv[2];
const server = createServer({ allowHalfOpen: true }, (socket) => {
  socket.on("error", () => {});
  socket.on("close", () => {
    console.log(`stacks made of errors that nobody looked at: ${made}`);
    server.close();
  });
  socket.on("end", () => {
    made = 0;
    socket.write("too late");
  });
  socket.resume();
});
server.listen(path, () => connect(path, function () { this.destroy(); }));
JS

for version in 20.20.2 22.23.3; do
  npm install --silent --no-audit --no-fund --prefix "$work/$version" "node@$version" >/dev/null
  "$work/$version/node_modules/node/bin/node" "$work/peer.cjs" "$work/$version.sock" | expect 'stacks made of errors that nobody looked at: 1'
done
