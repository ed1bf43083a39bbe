/** The types of the values that only sites.yaml has. */
import { formatSelector, type LabelSelector, parseLabelSelector } from '../../base/label-selector.ts';
import { DNS_SUBDOMAIN } from '../../base/metadata.ts';
import { err, ok } from '../../base/result.ts';
import { WORKLOAD } from '../../manifests/objects.ts';
import { type Kind, orNone, single, text } from '../../platform/config/kind.ts';
import { ADVERTISED, maskCredentials, PATH } from '../../platform/config/kinds.ts';
import { type HostPort, withGossipPort } from '../../platform/net/address.ts';
import { RELEASE_TAG } from '../../preflight/image.ts';
import type { Site, SiteImage } from './sites.ts';

const MAX_NAME_LENGTH = 253;
const NAMESPACE_NAME = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/;
const GATEWAY_NAME = /^(?<namespace>[a-z\d][a-z\d-]{0,62})\/(?<name>[a-z\d][a-z\d.-]{0,252})$/;
/**
 * Splits an image reference into name, tag and digest. A colon before the last slash belongs to the registry's port.
 */
const IMAGE_REFERENCE =
  /^(?<newName>\w[\w.-]*(?::\d+(?=\/))?(?:\/[a-z\d][a-z\d._-]*)*)(?::(?<newTag>\w[\w.-]*))?(?:@(?<digest>sha256:[\da-f]{64}))?$/;

/** A kind whose values are never written back. `parse` returns undefined for an invalid text. */
function parsed<Value>(expects: string, parse: (given: string) => Value | undefined): Kind<Value> {
  return single({
    shape: 'text',
    expects,
    parse(given) {
      const value = parse(given);
      return value === undefined ? err(`must be ${expects}`) : ok(value);
    },
    show: () => null,
    mask: (given) => (given.includes('@sha256:') ? given : maskCredentials(given)),
  });
}

export const CONTEXT = text(
  "the name of a context in kubectl's configuration",
  (given) => /^[^\s-]\P{C}{0,1023}$/u.test(given) && given === given.trim(),
);

export const HOST = parsed<HostPort>(
  'a DNS name or an IP address that other sites can reach, with an optional port',
  (given) => {
    const read = ADVERTISED.read([{ at: '', text: withGossipPort(given) }], String);
    return read.ok && read.value.port !== 'bound' ? { host: read.value.host, port: read.value.port } : undefined;
  },
);

export const NAMESPACE = text('the name of a namespace', (given) => NAMESPACE_NAME.test(given));

export const GATEWAY: Kind<Site['gateway']> = orNone(
  parsed('NAMESPACE/NAME of a Gateway', (given) => {
    const { namespace, name } = GATEWAY_NAME.exec(given)?.groups ?? {};
    return namespace === undefined || name === undefined ? undefined : { namespace, name };
  }),
);

export const IMAGE = parsed<SiteImage>(
  'an image whose tag begins with a release of Muster, as in NAME:1.2.3',
  (given) => {
    const { newName, newTag = '', digest } = IMAGE_REFERENCE.exec(given)?.groups ?? {};
    const [, release] = RELEASE_TAG.exec(newTag) ?? [];
    return newName === undefined || release === undefined ? undefined : { newName, newTag, digest, release };
  },
);

/** The path of a folder. A backslash counts as a slash, because one file serves people on all systems. */
export const FOLDER: Kind<string | undefined> = orNone(
  parsed('the path of a Kustomize folder', (given) =>
    PATH.read([{ at: '', text: given }], String).ok ? given.trim().replaceAll('\\', '/') : undefined,
  ),
);

export const CHART: Kind<Site['chart']> = orNone(
  parsed("KIND/NAME of the chart's Deployment, StatefulSet or DaemonSet, such as Deployment/dex", (given) => {
    const [, written = '', name = ''] = /^(\w+)\/(.*)$/.exec(given) ?? [];
    const kind = WORKLOAD.shape.kind.options.find((each) => each.toLowerCase() === written.toLowerCase());
    return kind !== undefined && isDnsSubdomain(name) ? { kind, name } : undefined;
  }),
);

export const DOMAIN = parsed('a domain, such as example.com', (given) =>
  isDnsSubdomain(given.toLowerCase()) ? given.toLowerCase() : undefined,
);

export const SELECTOR: Kind<LabelSelector> = single({
  shape: 'text',
  expects: 'a label selector, such as env=prod',
  parse(given) {
    const selector = parseLabelSelector(given);
    return selector.ok ? selector : err(`must be a label selector (${selector.error.message})`);
  },
  show: formatSelector,
});

function isDnsSubdomain(name: string): boolean {
  return name.length <= MAX_NAME_LENGTH && DNS_SUBDOMAIN.test(name);
}
