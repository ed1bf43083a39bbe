import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Entry } from '../../../../../src/platform/kubernetes/kubeconfig/document.ts';
import { applyEntries, planMerge } from '../../../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { documentOf as read } from '../../../../helpers/platform/kubeconfig-document.ts';

const MINE = `# my clusters
apiVersion: v1
kind: Config
current-context: home
preferences: {}
clusters:
- name: home # at home
  cluster:
    certificate-authority-data: aGVsbG8=
    server: https://home:6443
contexts:
- context:
    cluster: home
    namespace: attic
    user: me
  name: home
users:
- name: me
  user:
    token: secret
`;
const EU: Entry = { name: 'prod-eu', server: 'https://eu.example.com', mesh: 'acme' };
const extensions = [{ name: 'muster', extension: { mesh: 'acme', member: 'prod-eu' } }];

const clusterIn = (text: string): unknown => parse(text).clusters[0].cluster;

function merged(text: string, entries = [EU]): string {
  const document = read(text);
  applyEntries(document, entries);
  return document.toString();
}

describe('merging into a kubeconfig', () => {
  it('appends new entries and keeps the existing ones with their comments', () => {
    const text = merged(MINE);
    const lines = text.split('\n');
    expect(MINE.split('\n').filter((line) => !lines.includes(line))).toEqual([]);
    const before = parse(MINE);
    expect(parse(text)).toEqual({
      ...before,
      clusters: [...before.clusters, { name: 'prod-eu', cluster: { server: 'https://eu.example.com', extensions } }],
      contexts: [...before.contexts, { name: 'prod-eu', context: { cluster: 'prod-eu', user: '', extensions } }],
    });
  });

  it('plans which entries are added and which are unchanged; a second merge changes nothing', () => {
    expect(planMerge(read(MINE), [EU])).toEqual({ added: ['prod-eu'], replaced: [], unchanged: [] });
    const once = merged(MINE);
    expect(planMerge(read(once), [EU])).toEqual({ added: [], replaced: [], unchanged: ['prod-eu'] });
    expect(merged(once)).toBe(once);
  });

  it('keeps the tunnel that muster login has set, with its authorities, until a login without one', () => {
    const document = read(MINE);
    const proxyOf = (): string | undefined => document.clusters.textOf('prod-eu', 'proxy-url');
    const tunnel = 'https://prod-eu:ticket@muster.example.com:8443/';
    document.setCluster({ ...EU, authority: 'Ym90aA==' });
    document.setLogin({ ...EU, proxy: tunnel }, ['muster']);
    expect(proxyOf()).toBe(tunnel);
    expect(planMerge(document, [{ ...EU, authority: 'b25l' }]).unchanged).toEqual(['prod-eu']);
    document.setLogin(EU, ['muster']);
    expect(proxyOf()).toBe('');

    const own = 'http://proxy.example.com:3128';
    document.clusters.write('prod-eu', { 'proxy-url': own }, { mesh: 'acme', member: 'prod-eu' });
    document.setLogin({ ...EU, proxy: tunnel }, ['muster']);
    expect(proxyOf()).toBe(own);
  });

  it('plans and replaces the server of a cluster, and keeps its CA, user and namespace', () => {
    const moved = { name: 'home', server: 'https://elsewhere:6443', mesh: 'acme' };
    expect(planMerge(read(MINE), [moved]).replaced).toEqual([
      { kind: 'cluster', name: 'home', from: 'https://home:6443', to: 'https://elsewhere:6443' },
    ]);
    expect(parse(merged(MINE, [moved]))).toMatchObject({
      clusters: [{ cluster: { server: 'https://elsewhere:6443', 'certificate-authority-data': 'aGVsbG8=' } }],
      contexts: [{ context: { cluster: 'home', namespace: 'attic', user: 'me' } }],
    });
  });

  it('removes the user from a context that gets another cluster, so that no credentials are sent there', () => {
    const text = MINE.replace('  name: home\nusers', '  name: prod-eu\nusers');
    expect(planMerge(read(text), [EU]).replaced).toEqual([
      { kind: 'context', name: 'prod-eu', from: 'home', to: 'prod-eu' },
    ]);
    expect(parse(merged(text)).contexts).toEqual([
      { name: 'prod-eu', context: { cluster: 'prod-eu', user: '', extensions } },
    ]);
  });

  it('plans a replacement when a context with a user already refers to the new cluster', () => {
    const text = MINE.replace('cluster: home', 'cluster: prod-eu');
    expect(planMerge(read(text), [EU]).replaced).toEqual([
      { kind: 'cluster', name: 'prod-eu', from: '', to: 'https://eu.example.com' },
    ]);
  });

  describe('the certificate authority of a member', () => {
    const DATA = 'certificate-authority-data';
    const old: Entry = { ...EU, authority: 'T0xE' };
    const renewed: Entry = { ...EU, authority: 'TkVX' };

    it('is added to its cluster, in place of other settings for the verification', () => {
      const without = merged(MINE).replace(/( +)server: "https:\/\/eu.*/, '$&\n$1insecure-skip-tls-verify: true');
      expect(without).toContain('insecure');
      expect(planMerge(read(without), [old])).toEqual({ added: ['prod-eu'], replaced: [], unchanged: [] });
      const { cluster } = parse(merged(without, [old])).clusters[1];
      expect(cluster).toEqual({ server: EU.server, [DATA]: 'T0xE', extensions });
    });

    it('is replaced after confirmation, and the context keeps its user', () => {
      const used = merged(MINE, [old]).replace('user: ""', 'user: me');
      expect(planMerge(read(used), [renewed]).replaced).toMatchObject([
        { kind: 'certificate authority of cluster', name: 'prod-eu' },
      ]);
      expect(parse(merged(used, [renewed]))).toMatchObject({
        clusters: [{}, { cluster: { [DATA]: 'TkVX' } }],
        contexts: [{}, { context: { user: 'me' } }],
      });
    });

    it('is kept while the member publishes none', () => {
      const text = merged(MINE, [old]);
      expect(planMerge(read(text), [EU]).unchanged).toEqual(['prod-eu']);
      expect(merged(text, [EU])).toBe(text);
    });

    it('does not replace that of a cluster that somebody else has written', () => {
      const home = { ...old, name: 'home', server: 'https://home:6443' };
      expect(planMerge(read(MINE), [home]).unchanged).toEqual(['home']);
      expect(merged(MINE, [home])).toBe(MINE);
    });
  });

  describe('the verification of an API server that changes', () => {
    const named: Entry = { ...EU, authority: 'T0xE', tlsServerName: 'kubernetes' };

    it('gets a new TLS server name, and keeps one while the server stays', () => {
      const text = merged(merged('', [EU]), [named]);
      expect(clusterIn(text)).toMatchObject({ 'tls-server-name': 'kubernetes' });
      expect(merged(text, [EU])).toBe(text);
      expect(planMerge(read(text), [{ ...named, tlsServerName: 'api' }]).replaced).toEqual([
        { kind: 'TLS server name of cluster', name: 'prod-eu', from: 'kubernetes', to: 'api' },
      ]);
    });

    it('loses the CA and the name at a front with a public certificate', () => {
      const [text, front] = [merged('', [named]), { ...EU, server: 'https://front/eu', isPublic: true }];
      expect(planMerge(read(text), [front]).replaced).toMatchObject([{ kind: 'cluster' }, { from: 'T0xE', to: '' }]);
      expect(clusterIn(merged(text, [front]))).toEqual({ server: front.server, extensions });
    });

    it("has no name with a tunnel, which --merge leaves alone, and is the direct one with the person's own proxy", () => {
      const tunnel = { ...EU, server: 'https://inner', proxy: 'https://prod-eu:ticket@gateway/', direct: named };
      const afterLogin = (text: string): string => {
        const document = read(text);
        document.setCluster(tunnel);
        document.setLogin(tunnel, ['muster']);
        return document.toString();
      };
      const text = afterLogin(merged('', [named]));
      expect(text).not.toContain('tls-server-name');
      expect(merged(text, [named])).toBe(text);
      const own = afterLogin(text.replace(tunnel.proxy, 'http://proxy:3128'));
      expect(clusterIn(own)).toMatchObject({ server: EU.server, 'tls-server-name': 'kubernetes' });
    });
  });

  it.each([
    '',
    '---\n',
    'null',
    '{}',
    '\n',
    '# only a comment\n',
    'apiVersion: v1\nkind: Config\n',
    'clusters: []\ncontexts: null\nusers: []\n',
    '{"kind": "Config"}',
  ])('works on a nearly empty file: %j', (text) => {
    expect(parse(merged(text))).toMatchObject({
      clusters: [{ name: 'prod-eu' }],
      contexts: [{ name: 'prod-eu', context: { cluster: 'prod-eu', user: '' } }],
    });
  });

  it('keeps a JSON file as JSON', () => {
    const json = JSON.stringify({ clusters: [{ name: 'home', cluster: { server: 'https://home:6443' } }], users: [] });
    expect(JSON.parse(merged(json))).toMatchObject({
      clusters: [{ name: 'home' }, { name: 'prod-eu', cluster: { server: 'https://eu.example.com', extensions } }],
      contexts: [{ name: 'prod-eu' }],
    });
  });

  it('quotes names that YAML would not read as text', () => {
    const names = ['yes', 'null', '08', '1e3', '12:30:45', '2026-11-21', '=', '~'];
    const text = merged(
      '',
      names.map((name) => ({ name, server: 'https://a', mesh: 'acme' })),
    );
    for (const name of names) expect(text).toContain(`name: "${name}"`);
  });
});
