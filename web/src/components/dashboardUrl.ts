const portOf = (address: string) => address.split(":").at(-1);

// Returns the URL of the dashboard of the member with the HTTP address `other`. `own` is the address of the member that
// serves this page. Containers know each other by names that the browser cannot resolve. So if the browser reaches
// this member's port on its own machine, a different port of another member is taken to be there too.
export function dashboardUrl(other: string, own = "", page = location.host): string {
  const local = ["localhost", "127.0.0.1"].find((host) => page === `${host}:${portOf(own)}`);
  return local && page !== own && portOf(other) !== portOf(own) ? `//${local}:${portOf(other)}/` : `//${other}/`;
}
