// Enables the compile cache of Node.js 22.8 and later in the user's cache directory. The default location is
// under /tmp, where another user could plant bytecode for root to run.
const { HOME, XDG_CACHE_HOME } = process.env;
const cacheHome = XDG_CACHE_HOME || (HOME && `${HOME}/.cache`);
if (cacheHome?.startsWith("/")) require("node:module").enableCompileCache?.(`${cacheHome}/ovn-ic-tools`);
