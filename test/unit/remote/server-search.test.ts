/** Each search for an auth server, against real TLS servers of which the first must be refused. */

import { createPrivateKey } from 'node:crypto';
import { createServer } from 'node:https';
import { createSecureContext } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openAuthServer } from '../../../src/admin/directives/open-server.ts';
import { API } from '../../../src/base/auth-api.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import { REVOCATION, type Revocation, revocationContent } from '../../../src/directives/revocation.ts';
import * as systemAuthorities from '../../../src/platform/net/system-authorities.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import type { Revocations } from '../../../src/remote/auth-server/revocations.ts';
import { listWithLogin } from '../../../src/sign-in/admin/session-lists.ts';
import { findClusters } from '../../../src/sign-in/login/clusters.ts';
import { signInWithKey } from '../../../src/sign-in/login/credentials/authenticate.ts';
import type { Profile } from '../../../src/sign-in/login/profile/profile.ts';
import { chooseServer } from '../../../src/sign-in/login/routes/choose-server.ts';
import { SignedInNode } from '../../../src/sign-in/login/signed-in-node.ts';
import { MeshLink } from '../../../src/sign-in/login/standing/mesh-link.ts';
import type { Directive } from '../../../src/store/directive.ts';
import { recordingInvocation } from '../../helpers/admin/recording-invocation.ts';
import { recordedInvocation } from '../../helpers/cli/invocation.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { fileWith } from '../../helpers/platform/saved-as.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { info, listed } from '../cli/fixture.ts';

const [ca, otherCa] = [await makeCa(), await makeCa()];
const author = new PolicyAuthor();
const { pem, publicKey } = newUserKey();
const key = createPrivateKey(pem);
const user = await signInWithKey({ mesh: 'acme', cluster: 'eu', sources: [{ type: 'key' }] }, key);
const TOMORROW = Date.now() + 86_400_000;

/** What a server presents and says. By default it is the auth server of its cluster in the mesh `acme`. */
interface Traits {
  readonly issuer?: Issued;
  readonly identity?: string;
  readonly mesh?: string;
  /** The addresses to which a public address leads. */
  readonly urls?: readonly string[];
  readonly revoked?: Revocations;
  readonly directives?: readonly Directive[];
  readonly members?: readonly unknown[];
}

/** Starts an auth server that accepts anybody. `served` has the paths that it got with credentials. */
async function startServer(id: string, initial: Traits = {}) {
  let traits = initial;
  const certificate = async () => {
    const { issuer = ca, identity = `acme/auth/${id}` } = traits;
    const names = [
      { type: 6, value: `spiffe://${identity}` },
      { type: 7, ip: '127.0.0.1' },
    ] as const;
    return makeCertificate({ issuer, names });
  };
  const served: string[] = [];
  const server = createServer(await certificate(), ({ url = '' }, response) => {
    const { mesh = 'acme', urls, revoked, directives = [], members = [listed('eu'), listed('us')] } = traits;
    const path = url.replace(API, '');
    if (path !== '/sign-in') served.push(path);
    const bodies: Record<string, unknown> = {
      '/sign-in': { mesh, cluster: id, urls, certificateAuthority: ca.cert, revoked, sources: [{ type: 'key' }] },
      '/memberlist': members,
      '/local/info': info({ mesh }),
      '/sessions': { cluster: id, sessions: [] },
      '/directives': {
        mesh,
        cluster: id,
        keys: [publicKey, author.publicKey],
        checksum: '0'.repeat(16),
        directives: directives.map(directiveJson),
      },
    };
    response.end(JSON.stringify(bodies[path] ?? {}));
  });
  const address = await listen(server);
  const become = async (changes: Traits): Promise<void> => {
    traits = { ...traits, ...changes };
    server.setSecureContext(await certificate());
    server.closeAllConnections();
  };
  return { id, url: `https://${address}`, address, served, become };
}

type Server = Awaited<ReturnType<typeof startServer>>;

function untilTestEnds(): AbortSignal {
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  return ended.signal;
}

const invocation = () => recordedInvocation({ ended: untilTestEnds() });
const adminRun = () => ({ ...recordingInvocation(), ended: untilTestEnds() });

/** A login with sessions at the servers, of which the first was the gateway. */
function profileOf(servers: readonly [Server, Server], revoked: Revocations): Profile {
  const clusters = servers.map(({ id, url }) => ({ id, url, labels: {} }));
  return { mesh: 'acme', url: servers[0].url, ca: ca.cert, user, revoked, clusters, signedInAt: 1 };
}

async function openAsAdministrator(servers: readonly Server[], refused = new Map<string, string>()): Promise<string> {
  const clusters = servers.map(({ id, address }) => {
    return { id, address, authPort: Number(address.split(':')[1]), notBefore: '', notAfter: '' };
  });
  const sources = { caFile: fileWith(ca.cert), list: { mesh: 'acme', clusters } };
  return (await openAuthServer(sources, { key, refused }, adminRun())).id;
}

/** Searches among `eu`, which is preferred, and `us`. Returns the id of the chosen server. */
type Searcher = (eu: Server, us: Server, revoked: Revocations) => Promise<string | undefined>;

const SEARCHERS: Record<string, Searcher> = {
  'the start of a login': async (eu, us, revoked) => {
    const known = [profileOf([eu, us], revoked)];
    const chosen = await chooseServer(
      { given: undefined, flags: { key: 'file' }, hasToken: false, known },
      invocation(),
    );
    return chosen.server.id;
  },
  'the clusters of a login': async (eu, us, revoked) => {
    const server = { id: eu.id, url: eu.url, mesh: 'acme', ca: ca.cert, revoked };
    // The stored CA must not count, because the person has just trusted another one.
    const previous = { ...profileOf([eu, us], revoked), ca: otherCa.cert };
    return (await findClusters(server, { user, scope: { selector: [] }, previous }, invocation())).gateway.id;
  },
  'a read with a login': async (eu, us, revoked) => {
    const node = new SignedInNode(profileOf([eu, us], revoked));
    return (await node.read(`${API}/memberlist`, untilTestEnds())).ok ? node.cluster : undefined;
  },
  'the lists of sessions': async (eu, us, revoked) => {
    await listWithLogin(profileOf([eu, us], revoked), () => true, adminRun());
    return [eu, us].find(({ served }) => served.includes('/ticket'))?.id;
  },
};

const IMPOSTORS: [string, Traits][] = [
  ['has a certificate of another CA', { issuer: otherCa }],
  ['belongs to another mesh of the same CA', { identity: 'lab/auth/eu', mesh: 'lab' }],
  ['has the certificate of an agent', { identity: 'acme/node/eu' }],
  ['has the certificate of another cluster', { identity: 'acme/auth/asia' }],
];
const REVOKED: [string, Revocations][] = [
  ['is revoked', [{ id: 'eu', version: 1, by: 'hub' }]],
  ['has a certificate from before its readmission', [{ id: 'eu', version: 1, by: 'hub', from: TOMORROW }]],
];

describe.each(Object.entries(SEARCHERS))('the search for %s', (_, search) => {
  it('takes the first server, also after its readmission', async () => {
    const revoked = [{ id: 'eu', version: 1, by: 'hub', from: 1 }];
    expect(await search(await startServer('eu'), await startServer('us'), revoked)).toBe('eu');
  });

  it.each(IMPOSTORS)('sends nothing to a server that %s', async (__, traits) => {
    const eu = await startServer('eu', traits);
    expect([await search(eu, await startServer('us'), undefined), eu.served]).toEqual(['us', []]);
  });

  it.each(REVOKED)('sends nothing to a server that %s', async (__, revoked) => {
    const eu = await startServer('eu');
    expect([await search(eu, await startServer('us'), revoked), eu.served]).toEqual(['us', []]);
  });
});

it('the start of a login takes no other cluster at the address of a spare gateway', async () => {
  const [eu, asia] = [await startServer('eu', { issuer: otherCa }), await startServer('asia')];
  const search = SEARCHERS['the start of a login'];
  await expect(search?.(eu, { ...asia, id: 'us' }, undefined)).rejects.toThrow('its certificate is not from');
});

it.each(REVOKED)('a login asks no spare gateway for its clusters that %s', async (_, revoked) => {
  const [us, eu] = [await startServer('us', { issuer: otherCa }), await startServer('eu')];
  // The login has only just learnt the revocation, so the stored profile lacks it.
  const server = { id: us.id, url: us.url, mesh: 'acme', ca: ca.cert, revoked };
  const search = { user, scope: { selector: [] }, previous: profileOf([us, eu], undefined) };
  const { gateway } = await findClusters(server, search, invocation());
  expect([gateway.id, eu.served]).toEqual(['us', []]);
});

/** A link that has used `eu`, and searches again at its next read. */
async function linked() {
  const [eu, us] = [await startServer('eu', { revoked: [] }), await startServer('us', { revoked: [] })];
  const members = [eu, us].map(({ id, url }) => listed(id, { state: { authUrl: url } }));
  for (const server of [eu, us]) await server.become({ members });
  let now = 0;
  const options = { url: eu.url, caFile: fileWith(ca.cert), keyFile: fileWith(pem) };
  const link = new MeshLink(options, invocation(), () => (now += 3_600_000));
  const read = async () => {
    eu.served.length = 0;
    const mesh = await link.read();
    return mesh.ok ? link.connection?.server.id : mesh.error;
  };
  expect([await read(), await read()]).toEqual(['eu', 'eu']);
  return { eu, us, read };
}

describe('the search of a standing login', () => {
  it.each(IMPOSTORS)('leaves a gateway that now %s', async (_, traits) => {
    const { eu, read } = await linked();
    await eu.become(traits);
    expect([await read(), eu.served]).toEqual(['us', []]);
  });

  it.each(REVOKED)('leaves a gateway that %s', async (_, revoked) => {
    const { eu, us, read } = await linked();
    await us.become({ revoked });
    expect([await read(), eu.served]).toEqual(['us', []]);
  });

  it.each([
    ['acme', 'asia'],
    ['lab', 'us'],
  ])('checks the server of the mesh %s behind a public address, and takes %s', async (mesh, expected) => {
    const trusting = vi.spyOn(systemAuthorities, 'trustingContext');
    trusting.mockReturnValue(createSecureContext({ ca: otherCa.cert }));
    onTestFinished(() => trusting.mockRestore());
    const { eu, read } = await linked();
    const behind = await startServer('asia', { identity: `${mesh}/auth/asia`, mesh });
    await eu.become({ issuer: otherCa, mesh, urls: [behind.url] });
    expect(await read()).toBe(expected);
  });

  it('takes a server of another mesh for a lasting problem', async () => {
    const { eu, us, read } = await linked();
    for (const server of [eu, us]) await server.become({ identity: `lab/auth/${server.id}`, mesh: 'lab' });
    expect(await read()).toEqual({ message: `${eu.url} is not a sign-in server of the mesh acme`, isTemporary: false });
  });
});

const revoking = (revocation: Revocation) => ({
  directives: [author.sign('eu', { kind: REVOCATION, content: revocationContent(revocation) })],
});

describe('the search of an administrator', () => {
  it('takes the first server', async () => {
    expect(await openAsAdministrator([await startServer('eu'), await startServer('us')])).toBe('eu');
  });

  it.each(IMPOSTORS)('sends nothing to a server that %s', async (_, traits) => {
    const eu = await startServer('eu', traits);
    expect([await openAsAdministrator([eu, await startServer('us')]), eu.served]).toEqual(['us', []]);
  });

  it('sends nothing to a server that the folder has as revoked', async () => {
    const eu = await startServer('eu');
    const chosen = await openAsAdministrator([eu, await startServer('us')], new Map([['eu', 'it is revoked']]));
    expect([chosen, eu.served]).toEqual(['us', []]);
  });

  it.each<[string, Traits]>([
    ['names another mesh', { mesh: 'lab' }],
    ['holds its own revocation', revoking({ revoked: true })],
    ['holds a readmission that is later than its certificate', revoking({ revoked: false, from: TOMORROW })],
  ])('passes over a server that %s', async (_, traits) => {
    expect(await openAsAdministrator([await startServer('eu', traits), await startServer('us')])).toBe('us');
  });

  it('passes over a server that another has as revoked, if both are cut off', async () => {
    const eu = await startServer('eu', { members: [listed('eu')] });
    const us = await startServer('us', { members: [listed('us')], ...revoking({ revoked: true }) });
    expect(await openAsAdministrator([eu, us])).toBe('us');
  });
});
