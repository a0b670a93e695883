/** The version of this package; the build and the tests put it in. */
declare const __OVN_IC_TOOLS_VERSION__: string;

/** The help pages of doctor's checks by code, as JSON; the build puts them in. */
declare const __OVN_IC_DOCTOR_PAGES__: string;

/** The script and the style of the page in src/web, as JSON; the build puts them in. */
declare const __OVN_IC_PAGE__: string;
