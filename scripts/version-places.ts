/** The places outside of `package.json` that have the version of Muster, by file. `npm run docs` writes it there. */
export const VERSION_PLACES: Readonly<Record<string, RegExp>> = {
  'README.md': /(?<=\/muster:)\d[\w.-]*/g,
  Dockerfile: /(?<=^ARG VERSION=).+/gm,
  'deploy/helm/muster/Chart.yaml': /(?<=^(?:appV|v)ersion: ).+/gm,
  'deploy/sidecar/patch.yaml': /(?<=\/muster:)\d[\w.-]*/g,
  'docs/reference/http.md': /(?<="musterVersion": ")[^"]+/g,
  'docs/getting-started/install-kubernetes.md': /(?<=\/muster:)\d[\w.-]*/g,
  'docs/getting-started/install.md': /(?<=muster-mesh-)\d[\w.-]*(?=\.tgz)/g,
  'docs/guides/sidecar.md': /(?<=\/muster:)\d[\w.-]*/g,
  'examples/failover/proxy.yaml': /(?<=\/muster:)\d[\w.-]*/g,
};
