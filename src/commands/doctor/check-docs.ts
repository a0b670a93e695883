// The pages of docs/doctor: the build puts them into the program, so that they can be read anywhere.

export function readCheckDocumentation(code: string): string {
  const pages: unknown = JSON.parse(__OVN_IC_DOCTOR_PAGES__);
  const page = new Map(Object.entries(pages ?? {})).get(code);
  return typeof page === "string" ? page : "";
}
