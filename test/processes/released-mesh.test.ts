import { X509Certificate } from 'node:crypto';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Profiles } from '../../src/login/profile/profile.ts';
import { AgentProcess, allHealthy } from '../helpers/agent-process.ts';
import { agentsOf } from '../helpers/agents.ts';
import { makeCertificate, tlsSettings } from '../helpers/certificates.ts';
import { eventually } from '../helpers/eventually.ts';
import { outputOf } from '../helpers/invited-mesh.ts';
import { HANG_MS } from '../helpers/patience.ts';
import type { ProgramOptions } from '../helpers/program.ts';
import { ReleasedMesh } from '../helpers/released-mesh.ts';

const DAY_MS = 86_400_000;

interface Invitation {
  readonly gossip: { readonly tls: { readonly cert: string } };
}

/** Runs the program with its clock set to a time, so that the certificates of the files never expire. */
function at(time: number): ProgramOptions {
  const clock = `const Real = Date, shift = ${time} - Real.now();
globalThis.Date = class extends Real {
  constructor(...args) { super(...(args.length > 0 ? args : [Real.now() + shift])); }
  static now() { return Real.now() + shift; }
};`;
  return { env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(clock)}` } };
}

/** The settings of a configuration, without certificates, keys and the addresses of other clusters. */
function settingsIn(text: string): Record<string, unknown> {
  return parse(text, (key, value) => (key === 'tls' || key === 'bootstrapPeers' ? undefined : value)) as Record<
    string,
    unknown
  >;
}

function clustersIn(text: string): object {
  return parse(text, (key, value) => (key === 'notBefore' || key === 'notAfter' ? undefined : value)) as object;
}

describe.for(ReleasedMesh.all)('the mesh of release $release', (mesh) => {
  const nextDay = at(mesh.writtenAt + DAY_MS);

  test('its folder renews each cluster with the same settings, CA and policy key', async (context) => {
    const folder = await agentsOf(context).directory();
    const dir = join(folder, 'acme');
    await cp(mesh.path('acme'), dir, { recursive: true });
    const ca = new X509Certificate(mesh.text('acme/ca.crt'));
    for (const id of ['eu', 'store']) {
      const renewed = await outputOf(['invite', id, '--dir', dir], nextDay);
      expect(settingsIn(renewed)).toMatchObject(settingsIn(mesh.text(`${id}.yaml`)));
      const { cert } = (parse(renewed) as Invitation).gossip.tls;
      expect(new X509Certificate(cert).verify(ca.publicKey)).toBe(true);
      expect(renewed).not.toContain(
        (parse(mesh.text('us.yaml')) as { gossip: { advertise: string } }).gossip.advertise,
      );
    }
    const values = await outputOf(['invite', 'ap', '--dir', dir, '--secret-file', join(folder, 'secret')], nextDay);
    expect(settingsIn(values)).toMatchObject(settingsIn(mesh.text('ap.yaml')));

    const list = await readFile(join(dir, 'clusters.yaml'), 'utf8');
    expect(clustersIn(list)).toMatchObject(clustersIn(mesh.text('acme/clusters.yaml')));
    for (const name of ['ca.crt', 'ca.key', 'policy.key']) {
      expect(await readFile(join(dir, name), 'utf8')).toBe(mesh.text(`acme/${name}`));
    }
  });

  test.for(['eu', 'store'])(
    'the configuration of %s keeps the settings of its agent, and its certificates',
    async (id) => {
      const file = mesh.path(`${id}.yaml`);
      const printed = parse(await outputOf(['agent', '--config', file, '--print-config'], nextDay)) as object;
      const { auth: _, ...ofAgent } = settingsIn(mesh.text(`${id}.yaml`));
      expect(printed).toMatchObject(ofAgent);
      expect(await outputOf(['cert', 'inspect', file], nextDay)).toContain(`it belongs to ${id} in the mesh acme`);
    },
  );

  test.for(['acme/policy.yaml', 'policy.yaml'])('%s is a valid policy', async (name) => {
    expect(await outputOf(['policy', 'check', mesh.path(name)])).toContain('valid');
  });

  test('an agent with its snapshot keeps all directives, and refuses the revoked certificates', async (context) => {
    const agents = agentsOf(context);
    const [data, issuer] = [await agents.directory(), await agents.ca];
    await cp(mesh.path('snapshot.txt'), join(data, 'snapshot.json'));
    const start = async (id: string, from: Date | undefined, ...flags: readonly string[]) => {
      const names = [{ type: 6 as const, value: `spiffe://acme/node/${id}` }];
      const env = tlsSettings(await makeCertificate({ issuer, names, ...(from && { from }) }), issuer);
      return agents.add(new AgentProcess(id, ['--mesh=acme', ...flags], { env })).ready();
    };
    const eu = await start('eu', undefined, '--data-dir', data, `--policy-key=${mesh.policyKeys.join()}`);

    const beforeReadmission = new Date(mesh.writtenAt - DAY_MS);
    for (const [id, from] of [
      ['us', undefined],
      ['store', beforeReadmission],
    ] as const) {
      const refused = await start(id, from, '--join', eu.gossip);
      await eventually({
        what: `${id} is told that it is revoked`,
        read: () => JSON.stringify(refused.log),
        until: (log) => log.includes('revoked'),
      });
      expect(await eu.memberlist()).toMatchObject([{ id: 'eu' }]);
    }
    await start('store', undefined, '--join', eu.gossip);
    await eu.waitFor(allHealthy('eu', 'store'), HANG_MS, 'the readmitted cluster');

    eu.kill('SIGTERM');
    await eu.exited;
    const { directives } = JSON.parse(mesh.text('snapshot.txt')) as { readonly directives: readonly object[] };
    const written = JSON.parse(await readFile(join(data, 'snapshot.json'), 'utf8')) as object;
    expect(directives).toHaveLength(5);
    expect(written).toMatchObject({ records: [{ id: 'store' }], directives: expect.arrayContaining([...directives]) });
  });

  test.for([
    ['carol/profile.txt', 'acme.json'],
    ['dave/profile.txt', 'acme.json'],
    ['dave/acme.trust', 'acme.trust'],
  ] as const)('%s opens with all its fields', async ([name, storedAs], context) => {
    const home = await agentsOf(context).directory();
    await cp(mesh.path(name), join(home, 'muster', storedAs));
    expect(await new Profiles({ XDG_CONFIG_HOME: home }).known()).toMatchObject([JSON.parse(mesh.text(name))]);
  });
});
