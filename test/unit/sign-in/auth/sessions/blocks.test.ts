import type { FastifyRequest } from 'fastify';
import { describe, expect, it, vi } from 'vitest';
import { unixMillis } from '../../../../../src/base/brands.ts';
import { plainName, readBlock } from '../../../../../src/directives/block.ts';
import { CLAIM_RULE } from '../../../../../src/sign-in/auth/identity/claim-rules.ts';
import { GRANT } from '../../../../../src/sign-in/auth/identity/grants.ts';
import {
  type Identity,
  type IdentitySource,
  IdentitySources,
} from '../../../../../src/sign-in/auth/identity/identity.ts';
import { OidcSource } from '../../../../../src/sign-in/auth/identity/oidc.ts';
import { HeldDirectives } from '../../../../../src/sign-in/auth/policy/held.ts';
import { Blocks } from '../../../../../src/sign-in/auth/sessions/blocks.ts';
import { nameFor } from '../../../../../src/sign-in/auth/sessions/sign-in.ts';
import { block, POLICY_TRUST } from '../../../../helpers/directives/blocks.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';
import { Replica } from '../../../../helpers/sign-in/session-cases.ts';

const SUBJECT = 'https://login.example.com#42';
const grants = [GRANT.parse({ role: 'view', period: '1h' })];
const ALICE: Identity = { source: 'oidc', subject: SUBJECT, username: 'Alice@Example.com', grants };
const REQUEST = { headers: { authorization: 'any' } } as FastifyRequest;

/** An auth server whose only source says that each request comes from this user. */
function serverFor(user: Identity, { isLoaded = true } = {}) {
  const held = new HeldDirectives(POLICY_TRUST);
  if (isLoaded) held.markLoaded();
  const source: IdentitySource = {
    name: user.source,
    info: { type: 'token' },
    identify: async () => user,
    isGranted: () => true,
    grantsOf: () => grants,
  };
  const sources = new IdentitySources({ current: [source] }, new Blocks(held));
  return { held, sources, replica: new Replica(new FakeCluster(), { sources }) };
}

describe('a block', () => {
  it.each(['oidc', 'file', 'tailscale'])('wins over the grants of %s, in any letter case', async (source) => {
    const { held, sources, replica } = serverFor({ ...ALICE, source });
    await replica.signIn(await sources.identify(REQUEST));
    await block(held, 'ALICE@example.com');
    await expect(sources.identify(REQUEST)).rejects.toMatchObject({ code: 'BLOCKED', statusCode: 403 });
    expect(() => sources.recall({ ...ALICE, source, basis: {} })).toThrow('blocked');
    await replica.operator.pass();
    expect(await replica.present()).toEqual([]);
  });

  it.each([
    [SUBJECT, true],
    ['42', true],
    ['https://other.example.com#42', false],
    ['4', false],
  ])('with the subject %s matches a renamed user: %s', async (subject, matches) => {
    const { held, sources } = serverFor(ALICE);
    await block(held, 'former@example.com', { subjects: [subject] });
    expect(sources.blocks.has(ALICE)).toBe(matches);
  });

  it('holds while another block of the same subject is lifted', async () => {
    const { held, sources } = serverFor(ALICE);
    await block(held, 'former@example.com', { subjects: [SUBJECT] });
    await block(held, ALICE.username, { subjects: [SUBJECT], blocked: false });
    expect(sources.blocks.has(ALICE)).toBe(true);
  });

  it('ends the tunnels of a renamed user, by the hash in the ticket, and refuses new ones', async () => {
    const { held, sources } = serverFor(ALICE);
    const ticket = { username: 'new@example.com', person: nameFor('oidc', SUBJECT) };
    const [open, closed, other] = [vi.fn(), vi.fn(), vi.fn()];
    const [lasting, closing] = [new AbortController(), new AbortController()];
    sources.blocks.followTicket(ticket, lasting.signal, open);
    sources.blocks.followTicket(ticket, closing.signal, closed);
    sources.blocks.followTicket({ username: 'bob', person: nameFor('file', 'bob') }, lasting.signal, other);
    closing.abort();
    await block(held, ALICE.username, { subjects: [SUBJECT] });
    await block(held, 'carol');
    expect([open, closed, other].map(({ mock }) => mock.calls.length)).toEqual([1, 0, 0]);
    expect(() => sources.blocks.followTicket(ticket, lasting.signal, open)).toThrow('blocked');
  });

  it('blocks the name if its content can not be read', () => {
    expect(readBlock({ content: Buffer.from('{') })).toMatchObject({ blocked: true, subjects: [] });
  });
});

describe('a block of an alias', () => {
  const ISSUER = 'https://login.example.com';
  const rules = [CLAIM_RULE.parse({ when: { email: 'alice@example.com' }, grants: [{ role: 'edit', period: '1h' }] })];
  const settings = { issuer: ISSUER, clientId: 'muster', nameClaim: 'upn', subjectClaim: 'oid' };
  const provider = new OidcSource({ ...settings, server: '', rules: () => rules, now: Date.now });
  const claims = { iss: ISSUER, sub: 'Sub-1', oid: 'Oid-1', upn: 'asmith', email: 'Alice@example.com' };
  const unverified = provider.identityOf(claims);

  it.each([
    ['alice@example.com', []],
    ['sub-1', []],
    ['oid-1', []],
    [`${ISSUER}#Oid-1`, []],
    ['other', ['Sub-1']],
    // As 0.13.0 has signed what was copied from an audit log.
    [`oidc:${ISSUER}#Oid-1`, []],
    ['other', [`oidc:${ISSUER}#Oid-1`]],
    ['muster:asmith', []],
    // As ae4f214 has signed it.
    ['asmith\u200b', []],
  ])('%j with the subjects %j refuses the user and ends the session', async (name, subjects) => {
    const { held, sources, replica } = serverFor({ ...unverified, grants, provenAt: unixMillis(Date.now()) });
    await replica.signIn(await sources.identify(REQUEST));
    await block(held, 'bob@example.com');
    await replica.operator.pass();
    expect(await replica.present()).toHaveLength(1);
    await block(held, name, { subjects });
    await expect(sources.identify(REQUEST)).rejects.toMatchObject({ code: 'BLOCKED' });
    await replica.operator.pass();
    expect(await replica.present()).toEqual([]);
  });

  it('gives no grant to a stored address that was not verified', () => {
    const grantsOf = ({ basis = {}, ...user }: Identity) => provider.grantsOf({ ...user, basis });
    expect(grantsOf(unverified)).toEqual([]);
    expect(grantsOf(provider.identityOf({ ...claims, email_verified: true }))).toMatchObject([{ role: 'edit' }]);
  });

  it.each([
    ['the address that ae4f214 has stored for a rule', { email: ['alice@example.com'] }],
    ['a public key', { publicKey: 'MCowKey' }],
  ])('matches %s', async (_, basis) => {
    const { held, sources } = serverFor(ALICE);
    await block(held, 'alice@example.com', { subjects: ['MCowKey'] });
    const user = { username: 'renamed', subject: 'renamed' };
    expect([sources.blocks.has(user), sources.blocks.has({ ...user, basis })]).toEqual([false, true]);
  });
});

it.each([
  [`oidc:${SUBJECT}`, SUBJECT],
  ['oidc:https://login.example.com#a:file:b@c', 'https://login.example.com#a:file:b@c'],
  ['my-corp:sso:dave@example.com', 'dave@example.com'],
  ['muster:tailscale:dave@github', 'dave@github'],
  ['corp:file:bot', 'bot'],
  ['profile:bot', 'profile:bot'],
  ['file:', 'file:'],
])('the plain name of %s is %s', (printed, plain) => {
  expect(plainName(printed)).toBe(plain);
});

describe('an unblock', () => {
  it('ends the sessions and id tokens from before the block, also where the block never arrived', async () => {
    const { held, sources, replica } = serverFor({ ...ALICE, provenAt: unixMillis(Date.now()) });
    await replica.signIn(await sources.identify(REQUEST));
    await block(held, ALICE.username, { blocked: false, since: Math.max(Date.now(), replica.store.now) + 1_000 });
    await expect(sources.identify(REQUEST)).rejects.toMatchObject({ code: 'LOGIN_ENDED' });
    await replica.operator.pass();
    expect(await replica.present()).toEqual([]);
  });

  it('says when a login will work if the provider dates its id tokens five minutes back', async () => {
    const since = Date.now();
    const logInAfter = async (seconds: number) => {
      const { held, sources } = serverFor({ ...ALICE, provenAt: unixMillis(since + (seconds - 300) * 1_000) });
      await block(held, ALICE.username, { blocked: false, since });
      return sources.identify(REQUEST);
    };
    await expect(logInAfter(60)).rejects.toMatchObject({
      code: 'LOGIN_ENDED',
      message: expect.stringMatching(/A new login will work in 4m at the latest\.$/),
      headers: { 'retry-after': '240' },
    });
    expect(await logInAfter(60 + 240)).toMatchObject({ subject: SUBJECT });
    await expect(logInAfter(-3_600)).rejects.toThrow('Log in again');
  });

  it('admits a login of the same second as the block', async () => {
    const { held, sources } = serverFor({ ...ALICE, provenAt: unixMillis(5_000) });
    await block(held, ALICE.username, { blocked: false, since: 5_999 });
    expect(await sources.identify(REQUEST)).toMatchObject({ subject: SUBJECT });
  });
});

it('admits nobody and ends no session until the stored blocks are read', async () => {
  const { held, sources, replica } = serverFor(ALICE, { isLoaded: false });
  await replica.signIn({ ...ALICE, source: 'file' });
  await expect(sources.identify(REQUEST)).rejects.toMatchObject({ statusCode: 503 });
  expect(await replica.present()).toHaveLength(1);
  held.markLoaded();
  await replica.operator.pass();
  expect(await replica.present()).toEqual([]);
});
