// Enables the compile cache of Node.js 22.8 and later in the user's cache directory. The default location is
// under /tmp, where another user could plant bytecode for root to run.
const { HOME, XDG_CACHE_HOME } = process.env;
const cacheHome = XDG_CACHE_HOME || (HOME && `${HOME}/.cache`);
if (cacheHome?.startsWith("/")) require("node:module").enableCompileCache?.(`${cacheHome}/ovn-ic-tools`);

/** Runs a bundle. `file` is relative to dist. */
module.exports = (file) => {
  const { basename, dirname } = require("node:path");
  const { existsSync } = require("node:fs");
  const root = dirname(__dirname);
  if (existsSync(`${root}/dist/${file}`)) {
    if (file.endsWith(".cjs")) require(`../dist/${file}`);
    else void import(`../dist/${file}`);
    return;
  }
  console.error(`${basename(process.argv[1])}: cannot start: the programs are not built`);
  // Only a checkout has the build scripts. An installed package is unbuilt if npm skipped its prepare script.
  console.error(
    existsSync(`${root}/scripts/build.mjs`)
      ? `hint: run "npm run build" in ${root}`
      : 'hint: reinstall without --ignore-scripts, or install the tarball that "npm pack" creates in a checkout',
  );
  process.exitCode = 1;
};
