import { type Finding, warning } from '../base/finding.ts';
import { short } from '../base/text.ts';
import type { Manifest } from '../manifests/manifests.ts';
import { type Labels, OBJECT, SERVICE_PORTS, type Sidecar } from '../manifests/objects.ts';

const SCRAPE = 'prometheus.io/scrape';
const PORT = 'prometheus.io/port';

/**
 * Warns if Prometheus would take the agent for the server. Without a port annotation, it scrapes every port that a pod
 * declares. The agent has to declare its metrics port, because its own job finds it by that port's name.
 */
export function checkScraping({ workload, agent }: Sidecar, manifests: readonly Manifest[]): readonly Finding[] {
  const { labels = {}, annotations } = workload.spec.template.metadata;
  const service = manifests.find((each) => isScrapedService(each, labels));
  const annotated = scrapesEveryPort(annotations) ? 'the pod' : service && `the Service ${short(service.name ?? '')}`;
  const [port] = agent.ports;
  if (annotated === undefined || port === undefined) return [];
  const fact = `${annotated} has ${SCRAPE} but no port, so your server's job also scrapes the agent at ${port.containerPort}`;
  return [warning('Prometheus', `${fact}: add the annotation ${PORT} with your server's port`)];
}

function isScrapedService({ kind, content }: Manifest, podLabels: Labels): boolean {
  if (kind !== 'Service' || !scrapesEveryPort(OBJECT.safeParse(content).data?.metadata.annotations)) return false;
  const selector = SERVICE_PORTS.safeParse(content['spec']).data?.selector;
  return selector !== undefined && Object.entries(selector).every(([key, value]) => podLabels[key] === value);
}

function scrapesEveryPort(annotations: Labels = {}): boolean {
  return annotations[SCRAPE] === 'true' && !annotations[PORT];
}
