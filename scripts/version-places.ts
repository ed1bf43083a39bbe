/** The places outside of `package.json` that have the version of Muster, by file. `npm run docs` writes it there. */
export const VERSION_PLACES: Readonly<Record<string, RegExp>> = {
  Dockerfile: /(?<=^ARG VERSION=).+/gm,
  'deploy/helm/muster/Chart.yaml': /(?<=^(?:appV|v)ersion: ).+/gm,
  'deploy/sidecar/patch.yaml': /(?<=\/muster:)\d[\w.-]*/g,
  'docs/reference/memberlist.md': /(?<="musterVersion": ")[^"]+/g,
  'docs/install/host.md': /(?<=muster-mesh-)\d[\w.-]*(?=\.tgz)/g,
  'docs/install/sidecar.md': /(?<=\/muster:|runs Muster )\d[\w.-]*|(?<=muster-mesh-)\d[\w.-]*(?=\.tgz)/g,
  'docs/reference/sites.md': /(?<=\/muster:)\d[\w.-]*/g,
  'examples/failover/proxy.yaml': /(?<=\/muster:)\d[\w.-]*/g,
};
