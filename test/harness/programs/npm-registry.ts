import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { ROOT } from "./built-programs.ts";
import { listProductionPackages } from "./dependencies.ts";

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(ROOT, ...path), "utf8"));

/**
 * Starts an npm registry that serves the installed production dependencies until the test ends, so that an
 * installation needs no network.
 *
 * @returns the registry's URL
 */
export async function startNpmRegistry(): Promise<string> {
  const paths = listProductionPackages(ROOT).map(({ path }) => path);
  const server = createServer(({ url = "", headers }, response) => {
    const name = decodeURIComponent(url.slice(1));
    const packed = paths.find((path) => name === `${path}.tgz`);
    if (packed !== undefined) {
      const args = ["--create", "--file=-", "--exclude=node_modules", basename(packed)];
      spawn("tar", args, { cwd: join(ROOT, dirname(packed)) }).stdout.pipe(response);
      return;
    }
    const versions = paths
      .filter((path) => path.endsWith(`node_modules/${name}`))
      .map((path) => {
        const manifest = readJson(path, "package.json");
        return [manifest.version, { ...manifest, dist: { tarball: `http://${headers.host}/${path}.tgz` } }];
      });
    response.statusCode = versions.length > 0 ? 200 : 404;
    response.end(JSON.stringify({ name, versions: Object.fromEntries(versions) }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
