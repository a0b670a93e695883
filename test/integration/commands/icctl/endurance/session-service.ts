/** A service with one library session. It reads a request from each line of its input, and prints one line of JSON. */
import { createInterface } from "node:readline";
import { computeStatus, detachRouter, openSession } from "#operations/index";

/** Requests the status, or the plan that would detach a router. */
export type ServiceRequest = "status" | Parameters<typeof detachRouter>[1];

const session = await openSession();

async function handleRequest(request: ServiceRequest) {
  if (request === "status") return computeStatus(await session.read());
  const { status, plan } = await detachRouter(session, request, { dryRun: true, force: true });
  return { status, digest: plan.digest };
}

for await (const line of createInterface(process.stdin))
  console.log(JSON.stringify(await handleRequest(JSON.parse(line))));
await session.close();
