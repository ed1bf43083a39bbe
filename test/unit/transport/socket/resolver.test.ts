import { describe, expect, it } from 'vitest';
import { parsePeerAddress } from '../../../../src/transport/socket/peer-address.ts';
import { type Dns, resolveTarget } from '../../../../src/transport/socket/resolver.ts';

const HOSTS: Readonly<Record<string, readonly string[]>> = {
  'eu.test': ['192.0.2.1'],
  'us.test': ['192.0.2.1'],
  'pods.test': ['10.0.0.1', '10.0.0.2', '2001:db8::3'],
};
const SERVICES: Readonly<Record<string, readonly string[]>> = {
  '_gossip._tcp.test': ['EU.test', 'us.test', 'gone.test'],
  '_gone._tcp.test': ['gone.test'],
};

const dns: Dns = {
  lookup: async (name) => HOSTS[name] ?? Promise.reject(new Error(`no ${name}`)),
  srv: async (service) => (SERVICES[service] ?? []).map((name) => ({ name, port: 443 })),
};

const advertising = (address: string) => ({ dns, isAdvertised: (other: string) => other === address });

describe('a bootstrap target', () => {
  it.each([
    ['192.0.2.9:443', ['192.0.2.9:443']],
    ['eu.test:443', ['eu.test@192.0.2.1:443']],
    ['dns://pods.test:1', ['pods.test@10.0.0.1:1', 'pods.test@10.0.0.2:1', 'pods.test@[2001:db8::3]:1']],
    ['dns+srv://_gossip._tcp.test', ['eu.test@192.0.2.1:443', 'us.test@192.0.2.1:443']],
  ])('%s keeps its name at each address', async (target, addresses) => {
    expect(await resolveTarget(target, { dns })).toEqual(addresses);
  });

  it.each(['gone.test:443', 'dns+srv://_gone._tcp.test'])('%s fails with the error of DNS', async (target) => {
    await expect(resolveTarget(target, { dns })).rejects.toThrow('no gone.test');
  });

  it.each([
    ['gone.test:443', ['gone.test:443']],
    ['dns://pods.test:1', ['pods.test:1']],
    ['dns+srv://_gossip._tcp.test', ['eu.test:443', 'us.test:443', 'gone.test:443']],
  ])('%s is left to a proxy', async (target, addresses) => {
    expect(await resolveTarget(target, { dns, isProxied: true })).toEqual(addresses);
  });

  it('becomes the address that a member advertises, by name or as a pod of a headless Service', async () => {
    expect(await resolveTarget('dns://eu.test:443', advertising('eu.test:443'))).toEqual(['eu.test:443']);
    expect(await resolveTarget('pods.test:1', advertising('10.0.0.2:1'))).toContain('10.0.0.2:1');
  });

  it('is not taken for the member that advertises the IP address of its SNI router', async () => {
    expect(await resolveTarget('eu.test:443', advertising('192.0.2.1:443'))).toEqual(['eu.test@192.0.2.1:443']);
  });
});

it.each([
  ['eu.test:443', { place: { host: 'eu.test', port: 443 } }],
  ['eu.test@[2001:db8::3]:443', { place: { host: 'eu.test', port: 443 }, ip: '2001:db8::3' }],
  ['eu.test@192.0.2.1', undefined],
])('the peer address %s is parsed', (text, parsed) => {
  expect(parsePeerAddress(text)).toEqual(parsed);
});
