import type { Environment } from "#core/util/default-remotes";
import { getInstallPrefix } from "#core/util/default-remotes";
import { LogSpecError } from "#daemon/log-levels";
import { isSyslogMethod } from "#daemon/syslog";
import { CommandError } from "./errors.ts";

/** Applies one `-vSPEC`. @throws CommandError */
export function applyLogLevelSpec(log: { set(spec: string): void }, spec: string): void {
  try {
    log.set(spec);
  } catch (error) {
    if (error instanceof LogSpecError) throw new CommandError(`processing "${spec}": ${error.message}`);
    throw error;
  }
}

/** Validates `--syslog-method`. @throws CommandError for the values that OVN's programs reject */
export function checkSyslogMethod(text: string): string {
  if (isSyslogMethod(text)) return text;
  throw new CommandError(`unsupported syslog method '${text}'`);
}

/** Returns the path to use when `--log-file` is given without an argument. */
export function getDefaultLogFile(program: string, environment: Environment): string {
  return `${environment.OVS_LOGDIR || `${getInstallPrefix()}/var/log/openvswitch`}/${program}.log`;
}
