import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ok } from '../../../../../src/base/result.ts';
import { signDirective } from '../../../../../src/directives/signature.ts';
import { createLogger } from '../../../../../src/platform/observability/logger.ts';
import { publicKeyOf } from '../../../../../src/platform/security/user-key.ts';
import { isAuditor } from '../../../../../src/sign-in/auth/identity/grants.ts';
import { IdentitySources } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { Operator } from '../../../../../src/sign-in/auth/operator/operator.ts';
import { EffectiveSources } from '../../../../../src/sign-in/auth/policy/effective.ts';
import { HeldDirectives } from '../../../../../src/sign-in/auth/policy/held.ts';
import { Blocks } from '../../../../../src/sign-in/auth/sessions/blocks.ts';
import { Sessions } from '../../../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../../../src/sign-in/auth/sessions/store.ts';
import { signAssertion } from '../../../../../src/sign-in/protocol/key-assertion.ts';
import { createProof, createProofKey } from '../../../../../src/sign-in/protocol/request-proof.ts';
import { closedAddress } from '../../../../helpers/general/ports.ts';
import { startAuthApp, usersOf } from '../../../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';

const [POLICY_KEY, USER_KEY] = [generateKeyPairSync('ed25519').privateKey, generateKeyPairSync('ed25519').privateKey];
const ISSUER = `http://${await closedAddress()}`;
const OIDC = { issuer: ISSUER, clientId: 'muster' };
const VIEW = { role: 'view', period: '1h' };
const EDIT = { role: 'edit', period: '1h', namespaces: ['shop'] };
const BOT = { name: 'bot', publicKey: publicKeyOf(USER_KEY), groups: ['ci'] };
const CI = { when: { groups: 'ci' }, grants: [VIEW] };
const admission = async () => ok({ warnings: [], allowsImpersonation: false });

type Config = Partial<Parameters<typeof EffectiveSources.open>[0]['config']>;

let version = 0;
function signed(policy: object) {
  version += 1;
  const content = Buffer.from(JSON.stringify(policy));
  return signDirective({ kind: 'policy', name: '', version, content }, 'acme', POLICY_KEY);
}

/** The auth server of prod-eu, which has the label env=prod. */
async function setUp(given: { config?: Config; file?: object; cluster?: FakeCluster; isLoaded?: boolean } = {}) {
  const { file, cluster = new FakeCluster(), isLoaded = true } = given;
  const config = { mesh: 'acme', nodeId: 'prod-eu', labels: { env: 'prod' }, ...given.config };
  const log: string[] = [];
  const logger = createLogger({ level: 'warn', format: 'json' }, { write: (line) => log.push(line) });
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const held = new HeldDirectives({ mesh: 'acme', keys: [publicKeyOf(POLICY_KEY)] });
  if (isLoaded) held.markLoaded();
  const store = new SessionStore(cluster);
  const sessions = new Sessions(store, () => undefined, config);
  const usersFile = file && { current: usersOf(file), onReload: () => undefined };
  const effective = await EffectiveSources.open({ config, held, usersFile, sessions, logger, ended: ended.signal });
  const sources = new IdentitySources(effective, new Blocks(held));
  const operator = new Operator({ store, sources, settings: config, logger, admission });
  const app = startAuthApp({ sources, sessions });
  /** As a new `muster login --key`. */
  const post = async (route = '/login') => {
    const { key, thumbprint } = await createProofKey();
    const token = await signAssertion(USER_KEY, { mesh: 'acme', proofKey: thumbprint, issuedAt: Date.now() });
    const [method, path] = ['POST', `/api/v1alpha1${route}`] as const;
    const dpop = await createProof(key, { method, path, server: 'spiffe://acme/auth/prod-eu', token }, Date.now());
    const response = await app.inject({ method, url: path, headers: { authorization: `MusterKey ${token}`, dpop } });
    return { status: response.statusCode, ...response.json<object>() };
  };
  const sessionCount = async (): Promise<number> => {
    await operator.pass();
    return [...cluster.objects.keys()].filter((path) => path.includes('/signins/')).length;
  };
  const recall = (groups: readonly string[]) =>
    sources.recall({ source: 'oidc', subject: `${ISSUER}#alice`, username: 'alice', basis: { groups } });
  const apply = async (policy: object) => held.add([signed(policy)]);
  return { cluster, log, held, effective, sources, post, sessionCount, recall, apply };
}

describe('the policy in an auth server', () => {
  it.each([
    ['its key', { users: [{ ...BOT, publicKey: [] }], rules: [CI] }],
    ['its group', { users: [{ ...BOT, groups: [] }], rules: [CI] }],
    ['this cluster', { users: [BOT], rules: [{ ...CI, clusters: 'env!=prod' }] }],
  ])('ends a session when it loses %s', async (_, changed) => {
    const { apply, post, sessionCount } = await setUp();
    expect(await post()).toMatchObject({ status: 401 });
    await apply({ users: [BOT], rules: [CI] });
    expect(await post()).toMatchObject({ status: 202, username: 'bot', role: 'view' });
    expect(await sessionCount()).toBe(1);
    await apply(changed);
    expect(await sessionCount()).toBe(0);
  });

  it('refuses a key before the first policy with that cause, and afterwards as unknown', async () => {
    const { apply, post } = await setUp();
    expect(await post()).toMatchObject({ status: 401, message: expect.stringMatching(/no policy yet.*policy apply/) });
    await apply({ users: [], rules: [CI] });
    const unknown = { status: 401, message: expect.stringMatching(/muster key show.*policy apply/) };
    expect(await post()).toMatchObject(unknown);
    // A cluster with a users file may never get a policy.
    expect(await (await setUp({ file: { users: [] } })).post()).toMatchObject(unknown);
  });

  it('keeps a signed policy with a dropped "!" in force, and reports it until it is corrected', async () => {
    const { apply, held, effective, post, log } = await setUp();
    const rules = JSON.stringify([{ ...CI, clusters: 'env=prod' }]).replace('"env=prod"', '! env=prod');
    version += 1;
    const content = Buffer.from(`users: ${JSON.stringify([BOT])}\nrules: ${rules}\n`);
    await held.add([signDirective({ kind: 'policy', name: '', version, content }, 'acme', POLICY_KEY)]);
    expect(await post()).toMatchObject({ status: 202, role: 'view' });
    expect(effective.problem).toContain('the policy is in force, but YAML drops the "!" on its line 2');
    expect(effective.fallback).toBeUndefined();
    expect(log.join()).toContain('NEGATION_DROPPED');
    await apply({ users: [BOT], rules: [CI] });
    expect(effective.problem).toBeUndefined();
  });

  it('selects by configured labels and id, and is a gateway for the users of other clusters', async () => {
    const { apply, post, effective } = await setUp();
    const grants = [{ ...EDIT, clusters: 'env=dev', clusterIds: 'prod-us' }];
    await apply({ users: [{ ...BOT, grants }], rules: [{ ...CI, clusters: 'env=dev', clusterIds: 'prod-eu' }] });
    expect(await post()).toMatchObject({ status: 403, code: 'NO_GRANT' });
    expect(await post('/ticket')).toMatchObject({ status: 200 });
    effective.setLabels({ env: 'dev' });
    expect(await post()).toMatchObject({ status: 202, grants: [{ role: 'view' }] });
  });

  it('gives the other grants if auth.grantableRoles does not list a role', async () => {
    const policy = { users: [{ ...BOT, grants: [VIEW, { role: 'cluster-admin', period: '2h' }] }] };
    const [capped, open] = [await setUp(), await setUp({ config: { grantableRoles: ['cluster-admin'] } })];
    for (const { apply } of [capped, open]) await apply(policy);
    expect(await capped.post()).toMatchObject({ grants: [{ role: 'view' }], refused: [{ role: 'cluster-admin' }] });
    expect(await open.post()).toMatchObject({ grants: [{ role: 'cluster-admin' }], refused: [{ role: 'view' }] });
    expect(capped.effective.problem).toBeUndefined();
  });

  it('joins a local user of the same name, and leaves a key to the local user who has it', async () => {
    const same = await setUp({ file: { users: [{ name: 'bot', grants: [EDIT] }] } });
    const other = await setUp({ file: { users: [{ ...BOT, name: 'local', groups: [], grants: [EDIT] }] } });
    for (const { apply } of [same, other]) await apply({ users: [BOT], rules: [CI] });
    expect(await same.post()).toMatchObject({ username: 'bot', grants: [{ role: 'view' }, { role: 'edit' }] });
    expect(await other.post()).toMatchObject({ username: 'local', grants: [{ role: 'edit' }] });
  });

  it.each([
    ['email', undefined, 1],
    ['email', OIDC, 0],
    ['Group', OIDC, 1],
    ['groups', undefined, 0],
  ])('warns once of a rule in the users file on a claim that no source gives: %s', async (claim, oidc, count) => {
    const config = oidc === undefined ? {} : { oidc: { ...oidc, assumeEmailVerified: false } };
    const { apply, log } = await setUp({ config, file: { rules: [{ when: { [claim]: 'pay' }, grants: [VIEW] }] } });
    await apply({ rules: [] });
    expect(log.filter((line) => line.includes('RULE_UNFIT'))).toHaveLength(count);
  });

  it('adds, changes and removes the provider, and keeps it across other changes', async () => {
    const { apply, effective, sources, recall } = await setUp();
    await apply({ oidc: OIDC, rules: [CI] });
    expect(sources.info).toEqual([{ type: 'oidc', ...OIDC }, { type: 'key' }]);
    const [source] = effective.current;
    await apply({ oidc: OIDC, users: [BOT], rules: [CI] });
    expect(effective.current[0]).toBe(source);
    expect(recall(['ci'])).toBeDefined();
    await apply({ oidc: { ...OIDC, issuer: `${ISSUER}/other`, pageClientId: 'page' }, rules: [CI] });
    expect(recall(['ci'])).toBeUndefined();
    expect(effective.pageProvider?.clientId).toBe('page');
    await apply({ rules: [CI] });
    expect([sources.info, effective.pageProvider]).toEqual([[{ type: 'key' }], undefined]);
  });

  it('prefers a local provider as a whole, and single local settings without one', async () => {
    const oidc = { issuer: ISSUER, clientId: 'local', assumeEmailVerified: false };
    const whole = await setUp({ config: { oidc } });
    const single = await setUp({ config: { oidcOverrides: { pageClientId: 'own' } } });
    for (const { apply } of [whole, single]) await apply({ oidc: { ...OIDC, pageClientId: 'page' }, rules: [CI] });
    expect(whole.effective.provider).toEqual(oidc);
    expect(whole.recall(['ci'])).toBeDefined();
    expect(single.effective.provider).toEqual({ ...OIDC, pageClientId: 'own' });
    await single.apply({ oidc: { ...OIDC, clientId: 'own' } });
    expect(single.effective.pageProvider).toBeUndefined();
  });

  it('makes auditors only in the selected clusters, and gives them no session for it', async () => {
    const { apply, recall, post } = await setUp();
    const rules = ['prod', 'dev'].map((env) => ({ when: { groups: env }, clusters: `env=${env}`, auditor: true }));
    await apply({ oidc: OIDC, users: [{ ...BOT, groups: ['prod'] }], rules });
    expect(['prod', 'dev'].map((group) => isAuditor(recall([group]) ?? { grants: [] }))).toEqual([true, false]);
    expect(await post()).toMatchObject({ code: 'NO_GRANT' });
  });

  it('keeps the former policy if it can not parse the latest, also after a restart, until its key is removed', async () => {
    const first = await setUp();
    await first.apply({ users: [BOT], rules: [CI] });
    await first.apply({ rules: [], future: true });
    expect(first.effective.problem).toContain('line 1: the policy: Unrecognized key: "future"');
    expect(await first.post()).toMatchObject({ status: 202 });

    const { held, effective, post } = await setUp();
    const { fallback = signed({}) } = first.effective;
    await held.add([...first.held.current.values()]);
    await effective.restore({ ...fallback, version: 0 });
    expect(await post()).toMatchObject({ status: 401 });
    await effective.restore(fallback);
    expect(await post()).toMatchObject({ status: 202 });
    held.setKeys([BOT.publicKey]);
    expect([await post(), effective.problem]).toMatchObject([{ status: 401 }, undefined]);
  });

  it('ends no session and refuses no login for good until the stored directives are loaded', async () => {
    const before = await setUp();
    await before.apply({ users: [BOT], rules: [CI] });
    await before.post();
    const { held, post, sessionCount } = await setUp({ cluster: before.cluster, isLoaded: false });
    expect(await post()).toMatchObject({ status: 503 });
    expect(await sessionCount()).toBe(1);
    held.markLoaded();
    expect(await sessionCount()).toBe(0);
  });
});
