import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { MESH } from '../../helpers/directives/policy-author.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { startAgent } from '../../helpers/sign-in/policy-cluster.ts';

let parent = '';
let keys: readonly string[] = [];

const muster = async (line: string, MUSTER_HTTP = '') =>
  runInProcess([...line.split(' '), '--dir', join(parent, 'mesh')], { MUSTER_HTTP });

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'muster-agent-variable-'));
  const file = join(parent, 'shop.yaml');
  await muster(`init ${MESH}`);
  await muster(`invite shop --host 127.0.0.1 --auth-port ${(await closedAddress()).split(':')[1]} --output ${file}`);
  ({ keys } = (parse(await readFile(file, 'utf8')) as { policy: { keys: string[] } }).policy);
});
afterEach(async () => rm(parent, { recursive: true }));

it.each(['renew --yes --timeout 1ms', 'revoke shop --yes --timeout 1ms', 'policy status'])(
  '%s uses the agent of MUSTER_HTTP in a mesh without sign-in servers, as if --http named it',
  async (line) => {
    const [named, inVariable] = [await startAgent(keys), await startAgent(keys)];
    const { code } = await muster(`${line} --http ${named.address}`);
    const found = await muster(line, inVariable.address);
    expect(found.stderr).toContain(`using the agent of MUSTER_HTTP, ${inVariable.url}`);
    expect(found.stderr).not.toContain('no usable sign-in server');
    expect(found.code).toBe(code);
  },
);

it('a mesh whose sign-in servers are down only gets the suggestion of that agent', async () => {
  const { node, address, url } = await startAgent(keys);
  node.driver.observe({ hasAuthServer: true });
  const { code, stderr } = await muster('renew --yes', address);
  expect(code).toBe(1);
  expect(stderr).toMatch(new RegExp(`no usable sign-in server at shop.*--http ${url}\n$`, 's'));
});

it('an agent of another mesh is not used', async () => {
  const { address } = await startAgent(keys, { mesh: 'other' });
  const stderr = expect.stringMatching(/MUSTER_HTTP cannot be used: it belongs to the mesh "other"/);
  expect(await muster('renew --yes', address)).toMatchObject({ code: 1, stderr });
});

it('an invalid MUSTER_HTTP is named without its credentials', async () => {
  const { code, stderr } = await muster('renew --yes', 'http://ana:hush@127.0.0.1:1');
  expect([code, stderr]).toEqual([1, expect.stringContaining('MUSTER_HTTP: must not hold credentials')]);
  expect(stderr).not.toContain('hush');
});

it.each(['renew --yes --server shop', 'sessions'])('%s ignores MUSTER_HTTP', async (line) => {
  const { code, stderr } = await muster(line, (await startAgent(keys)).address);
  expect([code, stderr]).toEqual([1, expect.not.stringContaining('MUSTER_HTTP')]);
});
