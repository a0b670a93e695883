/** The helpers that every program loads at startup. Import other modules of this directory directly. */
export { CONNECTION_METHODS_HELP } from "./connections-help.ts";
export { CommandError, formatInternalError, installUncaughtExceptionHandler } from "./errors.ts";
export { type OptionSpec, option, readOptions } from "./getopt.ts";
export { applyLogLevelSpec, checkSyslogMethod, getDefaultLogFile } from "./logging.ts";
export { logKeyPairWarnings, TLS_OPTIONS, warnIfPeerValidationDisabled } from "./tls.ts";
export { writeEscaped } from "./write-escaped.ts";
