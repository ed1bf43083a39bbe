import { stringify } from 'yaml';

export const container = (readinessProbe: object | undefined, more: object = {}) => ({
  name: 'web',
  image: 'web:1',
  readinessProbe,
  ...more,
});

export function workload(containers: readonly object[], { kind = 'Deployment', metadata = {}, pod = {} } = {}) {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: 'web', ...metadata },
    spec: { selector: { matchLabels: labels }, template },
  };
}

export const documents = (...objects: readonly object[]) =>
  objects.map((each) => stringify(each, { aliasDuplicateObjects: false })).join('---\n');

export const HEALTHZ = container({ httpGet: { path: '/healthz', port: 8080 } });

export const ingress = (path: string, pathType = 'Prefix', host = 'shop.example.com') => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'web' },
  spec: { rules: [{ host, http: { paths: [{ path, pathType }] } }] },
});

const port = (name: string, containerPort: number) => ({ name, containerPort });
const named = (name: string) => ({ name, labels: { 'app.kubernetes.io/name': name } });

/** The workloads of three charts, with their probes and ports, and the link text of each in docs/install/sidecar.md. */
export const CHARTS = {
  Dex: documents(
    { apiVersion: 'v1', kind: 'Secret', metadata: named('dex'), data: { 'config.yaml': 'e30=' } },
    workload(
      [
        container(
          { httpGet: { path: '/healthz/ready', port: 'telemetry' } },
          { ports: [port('http', 5556), port('telemetry', 5558)] },
        ),
      ],
      { metadata: named('dex') },
    ),
  ),
  keycloakx: documents(
    workload(
      [
        container(
          { httpGet: { path: '/auth/health/ready', port: 'http-internal', scheme: 'HTTP' } },
          { ports: [port('http', 8080), port('http-internal', 9000)] },
        ),
      ],
      { kind: 'StatefulSet', metadata: named('keycloak') },
    ),
    ingress('/auth/'),
  ),
  'oauth2-proxy': documents(
    workload([container({ exec: { command: ['redis-cli', 'ping'] } })], {
      kind: 'StatefulSet',
      metadata: named('redis'),
    }),
    workload(
      [container({ httpGet: { path: '/ready', port: 'http', scheme: 'HTTP' } }, { ports: [port('http', 4180)] })],
      {
        metadata: named('oauth2-proxy'),
      },
    ),
  ),
};
