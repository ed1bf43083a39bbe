/**
 * Applies the search domains of resolv.conf(5) to DNS queries. The C library does that for address lookups, but Node.js
 * queries SRV records without the C library.
 */
import { hostname } from 'node:os';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { codeOf, readIfExists } from '../../platform/files/read.ts';

const MAX_NDOTS = 15;
/** The most search domains, which is as many as Kubernetes allows. */
const MAX_DOMAINS = 32;
/** The error codes that mean that a name does not exist, has no such record, or is too long with a search domain. */
const NOT_FOUND: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA', 'EBADNAME']);
/** The error codes that mean that no name server responds, so that it is useless to try another name. */
const NO_SERVER: ReadonlySet<unknown> = new Set(['ETIMEOUT', 'ECONNREFUSED']);

interface SearchSettings {
  /** The text of `/etc/resolv.conf`. */
  readonly resolvConf: string;
  readonly env: NodeJS.ProcessEnv;
  readonly hostname: string;
}

/** The settings of this host. A file that cannot be read counts as empty, as it does for the C library. */
export async function searchSettings(): Promise<SearchSettings> {
  const text = await readIfExists('/etc/resolv.conf', MAX_BYTES.configuration);
  return { resolvConf: (text.ok ? text.value : undefined) ?? '', env: process.env, hostname: hostname() };
}

/**
 * Asks for a name in each search domain and as it is, until a query succeeds.
 *
 * @throws {Error} the error of a failing name server, or else the error of the first query
 */
export async function searchDomains<Found>(
  name: string,
  settings: SearchSettings,
  query: (name: string) => Promise<Found>,
): Promise<Found> {
  const errors: unknown[] = [];
  for (const candidate of candidatesOf(name, settings)) {
    try {
      return await query(candidate);
    } catch (error) {
      if (NO_SERVER.has(codeOf(error))) throw error;
      errors.push(error);
    }
  }
  throw errors.find((error) => !NOT_FOUND.has(codeOf(error))) ?? errors[0];
}

/**
 * Returns the names to query, in order. A name with at least `ndots` dots is tried unchanged first, and any other name
 * after the search domains. A name that ends in a dot is only tried unchanged.
 */
function candidatesOf(name: string, { resolvConf, env, hostname: host }: SearchSettings): ReadonlySet<string> {
  if (name.endsWith('.')) return new Set([name]);
  const valuesOf = (keyword: RegExp): string[] => [...resolvConf.matchAll(keyword)].map(([, value = '']) => value);
  const ownDomain = host.split('.').slice(1).join('.');
  const list = env['LOCALDOMAIN'] ?? valuesOf(/^(?:search|domain)[ \t]+([^#;\n]*)/gm).at(-1) ?? ownDomain;
  const domains = (list.match(/\S+/g) ?? []).slice(0, MAX_DOMAINS);
  const options = [...valuesOf(/^options[ \t]+([^#;\n]*)/gm), env['RES_OPTIONS'] ?? ''].join(' ');
  const ndots = Math.min(Number([...options.matchAll(/\bndots:(\d+)/g)].at(-1)?.[1] ?? 1), MAX_NDOTS);
  const searched = domains.map((domain) => `${name}.${domain}`.replace(/\.+$/, ''));
  return new Set(name.split('.').length > ndots ? [name, ...searched] : [...searched, name]);
}
