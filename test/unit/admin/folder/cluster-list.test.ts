import { describe, expect, it } from 'vitest';
import { type ClusterList, parseClusterList } from '../../../../src/admin/folder/cluster-list.ts';
import { editClusterList } from '../../../../src/admin/folder/list-text.ts';

const TIMES = 'notBefore: 2030-01-01T00:00:00Z, notAfter: 2031-01-01T00:00:00Z';
const textWith = (keys: string): string => `mesh: 1001
clusters:
  # the oldest
  - { id: 0123, address: a.example.com:7946, ${TIMES} }
  - { id: b, address: b.example.com:443, ${TIMES}, ${keys} }
---
`;
const listWith = (keys: string): string => `mesh: acme\nclusters:\n  - { id: store, ${TIMES}, ${keys} }\n`;

function listOf(text: string): ClusterList {
  const list = parseClusterList(text);
  if (!list.ok) throw new Error(list.error);
  return list.value;
}

describe('the cluster list', () => {
  const PLACES = 'authPort: "443", authHost: login.example.com, gossipBindPort: 7946, authBindPort: 8443';

  it('keeps the text of numeric names, and may have ports in quotes and a final ---', () => {
    expect(listOf(textWith(PLACES))).toMatchObject({
      mesh: '1001',
      clusters: [
        { id: '0123', authPort: 8443 },
        { authPort: 443, authHost: 'login.example.com', gossipBindPort: 7946, authBindPort: 8443 },
      ],
    });
  });

  it('may have a time zone without a colon', () => {
    expect(listOf(textWith('').replace('00Z', '00+0530')).clusters[0]?.notBefore).toBe('2030-01-01T00:00:00+05:30');
  });

  it.each([
    ['auth_host: a', 'auth_host must be spelt authHost'],
    ['gossip-bind-port: 1', 'gossip-bind-port must be spelt gossipBindPort'],
    ['authbindport: 1', 'authbindport must be spelt authBindPort'],
    ['authHost: a b', 'authHost must be a DNS name or an IP address'],
    ['authBindPort: 0', 'authBindPort must be a number from 1 to 65535'],
  ])('refuses %s with its line', (keys, cause) => {
    expect(parseClusterList(textWith(keys))).toEqual({ ok: false, error: expect.stringContaining(`line 5: ${cause}`) });
  });

  it('loses the keys that a new invitation does not have, and keeps comments and notes', () => {
    const wanted = listOf(textWith('authPort: 443'));
    const edited = editClusterList(textWith(`${PLACES}, owner: ana`), wanted, 'b');
    expect(listOf(edited)).toEqual(wanted);
    expect(edited).toMatch(/# the oldest.*owner: ana/s);
  });
});

describe('an outbound cluster in the list', () => {
  it.each([
    ['outbound: true, relays: [eu, 0123, eu]', ['eu', '0123']],
    ['outbound: "True", relays: "eu, us"', ['eu', 'us']],
    ['outbound: true, relays: eu, noRelay: false', ['eu']],
    ['outbound: true, relays: []', undefined],
    ['outbound: true, relays: ', undefined],
  ])('may have %s', (keys, relays) => {
    const { notBefore: _, notAfter: __, ...cluster } = listOf(listWith(keys)).clusters[0] ?? {};
    expect(cluster).toEqual({ id: 'store', outbound: true, relays });
  });

  it.each([
    ['outbound: false', 'address is missing'],
    ['outbound: maybe', 'outbound must be true or false'],
    ['Outbound: true', 'Outbound must be spelt outbound'],
    ['outbound: true, relay: eu', 'relay must be spelt relays'],
    ['outbound: true, relays: [a b]', 'a relay must be 1 to 253'],
    ['outbound: true, relays: [store]', 'relays must name other clusters'],
    ['outbound: true, address: a.example.com:1', 'address must not be set for an outbound cluster'],
    ['address: a.example.com:1, relays: [eu]', 'relays needs outbound: true'],
    ['address: a.example.com:1, no-relay: true', 'no-relay must be spelt noRelay'],
    ['address: store.outbound.invalid:7946', 'address must be HOST:PORT'],
  ])('must not have %s', (keys, cause) => {
    expect(parseClusterList(listWith(keys))).toEqual({ ok: false, error: expect.stringContaining(`line 3: ${cause}`) });
  });
});
