import type { DatabaseName, Environment } from "#core/util/default-remotes";
import { getDefaultRemote, getInstallPrefix } from "#core/util/default-remotes";
import { CONNECTION_METHODS_HELP } from "../shared/index.ts";
import { PROGRAM_NAME } from "../shared/version.ts";
import { DAEMON_OPTIONS } from "./options.ts";

export function formatDaemonOptionList(): string {
  return DAEMON_OPTIONS.map(({ name, short, value }) => {
    const argument = { none: "", required: "ARG", optional: "[ARG]" }[value];
    const long = argument === "" ? `--${name}` : `--${name}=${argument}`;
    return short === undefined ? `${long}\n` : `${long}\n-${short} ${argument}\n`;
  }).join("");
}

export function formatDaemonHelp(environment: Environment): string {
  const remote = (option: string, database: DatabaseName, title: string) =>
    `  ${`${option}=DATABASE`.padEnd(23)}   connect to ${title} database at DATABASE\n` +
    `${" ".repeat(28)}(default: ${getDefaultRemote(database, environment)})\n`;
  return [
    `${PROGRAM_NAME}: OVN interconnection management daemon\n`,
    `usage: ${PROGRAM_NAME} [OPTIONS]\n\nOptions:\n`,
    remote("-D, --ovnnb-db", "nb", "ovn-nb"),
    remote("-d, --ovnsb-db", "sb", "ovn-sb"),
    remote("-I, --ic-nb-db", "icNb", "ovn-ic-nb"),
    remote("-i, --ic-sb-db", "icSb", "ovn-ic-sb"),
    OPTIONS_HELP,
    CONNECTION_METHODS_HELP,
    "\nFor status, troubleshooting and configuration commands, see `ovn-icctl --help`.\n",
  ].join("");
}

const OPTIONS_HELP = `  -u, --unixctl=SOCKET      override default control socket name
  --ic-nb-read=DATABASE     read the ovn-ic-nb database from these relays
  --ic-sb-read=DATABASE     read the ovn-ic-sb database from these relays
  --metrics-listen=[ADDR:]PORT
                            serve /metrics, /healthz and /readyz
  --metrics-host=NAME       also accept NAME in the HTTP Host header
  --max-message-size=MIB    maximum OVSDB message size (default: 128)
  -h, --help                display this help message
  -o, --options             list available options
  -V, --version             display version information

Daemon options:
  --detach                run in background as daemon
  --monitor               creates a process to monitor this daemon
  --user=username[:group] changes the effective daemon user:group
  --no-chdir              do not chdir to '/'
  --pidfile[=FILE]        create pidfile (default: ${getInstallPrefix()}/var/run/ovn/ovn-ic.pid)
  --overwrite-pidfile     with --pidfile, start even if already running

Logging options:
  -vSPEC, --verbose=SPEC   set logging levels
  -v, --verbose            set maximum verbosity level
  --log-file[=FILE]        enable logging to specified FILE
                           (default: ${getInstallPrefix()}/var/log/openvswitch/ovn-ic.log)
  --log-format=(text|json) set the log format
  --syslog-method=(libc|unix:file|udp:ip:port)
                           specify how to send messages to syslog daemon
  --syslog-target=HOST:PORT  also send syslog msgs to HOST:PORT via UDP
`;
