/** The package version, defined by the build and by the test configuration. */
declare const __OVN_IC_TOOLS_VERSION__: string;

/**
 * A JSON object that contains the help page for each `doctor` check, keyed by check code. Defined by the
 * build.
 */
declare const __OVN_IC_DOCTOR_PAGES__: string;

/** The script and style sheet of the web UI (src/web), as JSON. Defined by the build. */
declare const __OVN_IC_PAGE__: string;
