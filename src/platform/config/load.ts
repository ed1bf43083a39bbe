import { isDeepStrictEqual } from 'node:util';
import { invariant } from '../../base/invariant.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import { callTimeout } from '../../gossip/contract/config.ts';
import { formatHostPort, type HostPort } from '../net/address.ts';
import { type Advertised, defaultAdvertised } from './advertise.ts';
import { defaultAuthUrl, hasIdentitySource, localAuthUrl } from './auth.ts';
import { agentProblems, allowsRemoteClients, siblingsWarnings } from './conflicts.ts';
import type { Draft } from './draft.ts';
import { deepFreeze, type EffectiveConfig } from './effective.ts';
import { CONTAINER_VARIABLE, type Environment } from './layer.ts';
import { mayRelay, outboundAgentProblems, placeholderOf } from './outbound.ts';
import type { ConfigProblem, Source } from './problem.ts';
import { type ConfigInput, type ConfigReader, given, readSettings } from './read.ts';
import { valueAt } from './render.ts';
import { SETTING_LIST, SETTINGS, type SettingKey } from './settings.ts';

/**
 * The gossip listen address that the Dockerfile sets. Its unusual spelling distinguishes it from a user's own
 * `[::]:7946`: the image's default advertises an IPv4 address first, and the user's value an IPv6 address.
 */
const IMAGE_GOSSIP_BIND = '[0::0]:7946';

/**
 * Loads the configuration from flags, environment and file, in that order of precedence. Reading, checking, reloading,
 * the help and the docs all derive from the table in settings.ts (docs/internals/architecture.md, "Add a setting").
 *
 * read.ts reads all sources into a `Draft`. This file completes it for the agent, and auth.ts for the auth server. They
 * are functions of their input, and open no file and look at no process by themselves. Every mistake is reported at
 * once and only once, also in a value that another source covers. What `--print-config` prints makes the same
 * configuration when it is given back as `--config`.
 *
 * @returns the configuration, or all problems that were found, grouped by setting
 */
export function loadConfig(input: ConfigInput): Result<EffectiveConfig, readonly ConfigProblem[]> {
  const draft = read(input);
  return draft.ok ? ok(assemble(draft.value, input)) : draft;
}

export const AGENT_CONFIG: ConfigReader<EffectiveConfig> = { server: 'agent', read, assemble, changes };

function read(input: ConfigInput): Result<Draft, readonly ConfigProblem[]> {
  const { draft, problems } = readSettings(input, SETTING_LIST);
  // If the file cannot be read, stop here. It may contain the settings that seem to be missing, so advice such as
  // --gossip-insecure would mislead.
  if (problems.some(({ code }) => code === 'MUSTER_CONFIG_FILE_UNREADABLE')) return err(problems);
  const advertise = chooseAdvertised(draft, input);
  problems.push(...agentProblems(draft), ...outboundAgentProblems(draft));
  if (!advertise.ok) problems.push(...advertise.error);
  return problems.length > 0 || !advertise.ok ? err(problems) : ok(draft);
}

/**
 * Returns the keys of the settings whose effective values differ. A default that is derived from a changed setting
 * therefore counts as changed too.
 */
function changes(before: Draft, after: Draft, input: ConfigInput): readonly string[] {
  return changedSettings(assemble(before, input), assemble(after, input));
}

/** Returns the keys of the settings whose values differ. */
export function changedSettings(previous: EffectiveConfig, next: EffectiveConfig): readonly string[] {
  return SETTING_LIST.map(({ key }) => key).filter(
    (key) => !isDeepStrictEqual(valueAt(previous, key), valueAt(next, key)),
  );
}

function assemble(draft: Draft, input: ConfigInput): EffectiveConfig {
  const advertised = chooseAdvertised(draft, input);
  invariant(advertised.ok, 'valid settings have an address to advertise');
  const advertise = advertised.value;
  const sources = SETTING_LIST.map(({ key }) => [key, draft.source(key as SettingKey)]);
  const gossip = draft.group('gossip.');
  const http = draft.group('http.');
  const cluster = draft.group('cluster.');
  const gossipTls = draft.group('gossip.tls.');
  const hasAuthServer = cluster.hasAuthServer ?? hasIdentitySource(draft);
  const isOutbound = draft.get('outbound');
  const authUrl = defaultAuthUrl(draft, advertise.host);
  const isOpen = cluster.hasAuthServer === undefined && !hasAuthServer && cluster.authUrl === undefined;
  const isUndecided = isOpen && (isOutbound || authUrl !== undefined);
  const warnings = [...draft.slips.negations, ...siblingsWarnings(draft)];
  return deepFreeze({
    ...draft.group(''),
    isRelay: gossipTls.cert !== undefined && mayRelay(draft),
    ...(input.env['KUBERNETES_SERVICE_HOST'] === undefined ? {} : { isInPod: true as const }),
    ...(isOutbound ? { hasAuthServer } : {}),
    ...(isUndecided ? { possibleAuthServer: isOutbound ? { hasAuthServer: true } : given({ authUrl }) } : {}),
    ...(hasAuthServer ? { authServer: given({ localUrl: localAuthUrl(draft) }) } : {}),
    gossip: {
      ...gossip,
      advertise,
      tls: gossipTls,
      rpcTimeout: gossip.rpcTimeout ?? callTimeout(gossip.interval),
    },
    http: {
      ...http,
      bind: httpBindOf(draft, input.env),
      oidc: draft.group('http.oidc.'),
      tls: draft.group('http.tls.'),
      burst: http.burst ?? 2 * http.rate,
    },
    metrics: draft.group('metrics.'),
    cluster: { ...cluster, ...given({ authUrl: cluster.authUrl ?? (hasAuthServer ? authUrl : undefined) }) },
    policy: draft.group('policy.'),
    log: draft.group('log.'),
    sources: Object.fromEntries(sources) as Record<SettingKey, Source>,
    ...(warnings.length > 0 ? { warnings } : {}),
  });
}

/**
 * Returns the HTTP listen address. In the container image, where loopback is unreachable from outside, the default
 * becomes all addresses if the settings allow remote clients.
 */
function httpBindOf(draft: Draft, env: Environment): HostPort {
  const bind = draft.get('http.bind');
  const isContainerDefault = env[CONTAINER_VARIABLE] === 'true' && draft.source('http.bind')?.kind === 'default';
  return isContainerDefault && allowsRemoteClients(draft) ? { ...bind, host: '::' } : bind;
}

function chooseAdvertised(
  draft: Draft,
  { interfaces, env }: ConfigInput,
): Result<Advertised, readonly ConfigProblem[]> {
  if (draft.find('outbound') === true) {
    const id = draft.find('nodeId');
    return id === undefined ? err([]) : ok(placeholderOf(id));
  }
  const given = draft.find('gossip.advertise');
  if (given !== undefined) return ok(given);
  const bind = draft.find('gossip.bind');
  // One of the two addresses is invalid and reported already. A guess could only add a misleading second problem.
  if (bind === undefined || draft.source('gossip.advertise')?.kind !== 'default') return err([]);
  // With the image's default listen address, advertise IPv4 first, so that peers without IPv6 can reach a dual-stack
  // container.
  const isOfImage =
    env[CONTAINER_VARIABLE] === 'true' &&
    env['MUSTER_GOSSIP_BIND'] === IMAGE_GOSSIP_BIND &&
    draft.source('gossip.bind')?.kind === 'environment';
  const preferred = isOfImage ? defaultAdvertised({ ...bind, host: '0.0.0.0' }, interfaces) : undefined;
  const found = preferred ?? defaultAdvertised(bind, interfaces);
  if (found !== undefined) return ok(found);
  const message = `needs ${SETTINGS['gossip.advertise'].flag}, because this host has no address that others can reach, got ${quote(formatHostPort(bind))}`;
  return err(draft.problem('MUSTER_CONFIG_NO_ROUTABLE_ADDRESS', 'gossip.bind', message));
}
