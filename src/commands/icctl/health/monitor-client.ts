// Requests the results of a monitor. Import this module dynamically, because the validator is slow to load.

import { Ajv2020 } from "ajv/dist/2020.js";
import commonSchema from "ovn-ic-tools/json-schema/common.json" with { type: "json" };
import doctorSchema from "ovn-ic-tools/json-schema/doctor.json" with { type: "json" };
import monitorSchema from "ovn-ic-tools/json-schema/monitor.json" with { type: "json" };
import statusSchema from "ovn-ic-tools/json-schema/status.json" with { type: "json" };
import type { IncidentList } from "#analysis/topology/incidents";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { CommandError } from "#commands/shared/index";
import { toTimeoutMs } from "#commands/shared/seconds";
import { toPrintable } from "#core/util/printable";
import { ProblemError } from "#core/util/problem";
import type { CtlTargets } from "../databases/ctl-target.ts";
import type { HttpReply } from "./http-client.ts";
import { httpGet } from "./http-client.ts";
import { migrateResultMember } from "./migrate-results.ts";
import type { MonitorSourceOptions } from "./monitor-options.ts";
import { findGeneratedToken } from "./monitor-token.ts";
import type { DoctorResults, StatusResults } from "./results.ts";
import { readTokenFile } from "./token-file.ts";

interface ResultsByCommand {
  readonly status: StatusResults;
  readonly doctor: DoctorResults;
  readonly incidents: IncidentList;
}

/** A finding takes about 1 KiB. */
const MAX_RESPONSE_MIB = 64;

/** Forbids the results of `--fix` and `--upgrade-to`, so that their schemas need not be compiled. */
const SERVED_DOCTOR_SCHEMA = {
  ...doctorSchema,
  properties: { ...doctorSchema.properties, change: false, upgrade: false },
};

const TOKEN_HINT =
  "the monitor logs its URL and its token file at startup; use that URL as the monitor's user, or pass the file";

const INCOMPATIBLE = "the server is not a monitor of a compatible version";

/**
 * Returns the validated results of the monitor that `--from` names. Their texts are not escaped.
 *
 * @throws ProblemError if the URL or token file is invalid, or if the monitor returns no current results
 */
export async function askMonitor<Name extends keyof ResultsByCommand>(
  command: Name,
  options: MonitorSourceOptions,
): Promise<ResultsByCommand[Name]> {
  const url = buildUrl(command, options);
  const { httpTokenFile } = options;
  const token = httpTokenFile === undefined ? findGeneratedToken(url) : readTokenFile(httpTokenFile);
  const signal = AbortSignal.timeout(toTimeoutMs(options.timeout));
  const monitorOptions = httpTokenFile === undefined ? "--from" : "--from and --http-token-file";
  let hints = command === "incidents" ? [] : [`to read the databases instead, omit ${monitorOptions}`];
  try {
    const headers: Record<string, string> = token === null ? {} : { authorization: `Bearer ${token}` };
    const response = await httpGet(url, { headers, signal, maxMiB: MAX_RESPONSE_MIB });
    const { status, body } = response;
    // The user should correct the request, because a direct read would not report the lost paths.
    if (status === 400) hints = [];
    if (status === 401) hints = [TOKEN_HINT];
    // A monitor responds to an unknown path with the list of its paths.
    if (status === 404 && body.includes("/api/v1/status\n") && !body.includes(`/api/v1/${command}\n`)) {
      hints = ["upgrade the monitor"];
      throw new Error(`its release does not record ${command}`);
    }
    // The error page of a proxy can quote the request.
    if (status >= 300)
      throw new Error(describeRejection(url, response, token ? body.replaceAll(token, "TOKEN") : body));
    return parseResults(command, body);
  } catch (error) {
    const reason = signal.aborted ? `no response within ${options.timeout} s` : describeFailure(error);
    throw new CommandError(toPrintable(`no results from the monitor at ${url.origin}: ${reason}`), { hints });
  }
}

/**
 * Returns the configured zones. Only a name relates a zone to the monitor's results, and the local IC databases may
 * be other ones. The results do not depend on the local configuration, so an invalid one counts as empty.
 */
export function getMonitorCtlTargets(options: MonitorSourceOptions): CtlTargets {
  try {
    return { zones: resolveDeploymentEndpoints(options, process.env).zones };
  } catch (error) {
    if (error instanceof ProblemError) return { zones: [] };
    throw error;
  }
}

function buildUrl(command: string, options: MonitorSourceOptions): URL {
  const [text = ""] = options.from ?? [];
  const url = URL.canParse(text) ? new URL(text) : null;
  // The message omits the URL, which may contain a password.
  if (url === null || url.href !== url.origin + url.pathname)
    throw new CommandError("invalid --from: expected http[s]://HOST[:PORT][/PATH]", {
      hints: ["pass a token with --http-token-file"],
    });
  url.pathname = `${url.pathname.replace(/\/$/, "")}/api/v1/${command}`;
  for (const key of ["zone", "switch"] as const)
    for (const name of options[key] ?? []) url.searchParams.append(key, name);
  if (options.verbose === true) url.searchParams.set("verbose", "true");
  return url;
}

function describeRejection(url: URL, { status, type }: HttpReply, body: string): string {
  if (status < 400) return `redirects are not followed (HTTP ${status})`;
  if (status === 401) return "the token is missing or wrong; check --http-token-file";
  if (status === 404) return `the URL is wrong, or ${INCOMPATIBLE} (HTTP 404 for ${url.pathname})`;
  const isText = type.startsWith("text/plain");
  return `${isText ? body.trim().replaceAll("\nhint:", ";") : "the request failed"} (HTTP ${status})`;
}

/** If a host has several addresses, the error has no message of its own. */
function describeFailure(error: unknown): string {
  if (error instanceof AggregateError) return describeFailure(error.errors[0]);
  return error instanceof Error ? error.message.trim() : String(error);
}

function parseResults<Name extends keyof ResultsByCommand>(
  command: Name,
  body: string,
): ResultsByCommand[Name] {
  let results: unknown;
  try {
    results = JSON.parse(body, migrateResultMember);
  } catch {
    throw new Error(`${INCOMPATIBLE}: the response is not JSON`);
  }
  const ajv = new Ajv2020({
    schemas: {
      "common.json": commonSchema,
      "status.json": statusSchema,
      "doctor.json": SERVED_DOCTOR_SCHEMA,
    },
    // The validator runs once, so these options minimize the time to compile it. Tests check the schemas.
    strict: false,
    meta: false,
    validateSchema: false,
    inlineRefs: false,
    code: { optimize: false },
  });
  if (ajv.validate<ResultsByCommand[Name]>(monitorSchema.$defs[command], results)) return results;
  throw new Error(`${INCOMPATIBLE}: ${ajv.errorsText(ajv.errors, { dataVar: "response" })}`);
}
