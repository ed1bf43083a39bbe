import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { checkSiblings } from '../../../src/cli/doctor/siblings.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';
import { configOf } from '../../unit/platform/config/inputs.ts';

const ca = await makeCa();
const keys = {
  app: await makeNodeCertificate('acme', 'app', ca),
  other: await makeNodeCertificate('acme', 'other', ca),
};
const [port = 0] = await reservePorts(1);
const SLOW = /^warning until this is fixed, .* at least 10 s$/;

const flagsOf = (id: keyof typeof keys) => ({
  replicated: true,
  gossipTlsCert: keys[id].cert,
  gossipTlsKey: keys[id].key,
  gossipTlsCa: ca.cert,
});
const hosts = (from: number, length: number) => Array.from({ length }, (_, at) => `127.0.0.${from + at}`);
const lines = (...patterns: readonly RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

async function startPod(at: number, name = 'pods', isSettled = true, id: keyof typeof keys = 'app'): Promise<void> {
  const node = localNode({
    id,
    mesh: 'acme',
    bind: `127.0.0.${at}:${port}`,
    flags: { ...flagsOf(id), siblings: name },
  });
  const { siblings } = node;
  if (siblings !== undefined) siblings.serve = (_, respond) => respond({ instance: String(at), name, isSettled });
  await node.start();
  onTestFinished(async () => node.stop());
}

/** @param dns the addresses of the name, or the code of its error */
async function doctor(dns: readonly string[] | string, flags: FlagValues = {}): Promise<readonly string[]> {
  const tls = await openMeshTls({ id: 'app', credentials: keys.app, ca });
  onTestFinished(() => tls.close());
  const config = configOf({
    flags: { ...flagsOf('app'), siblings: 'pods', gossipBind: `127.0.0.1:${port}`, ...flags },
  });
  const findings = await checkSiblings(config, tls, async () => {
    if (typeof dns === 'string') throw Object.assign(new Error(dns), { code: dns });
    return dns;
  });
  expect(findings.filter(({ isProblem }) => isProblem)).toEqual([]);
  return findings.map(
    ({ isWarning, text, remedy }) => `${isWarning ? 'warning' : 'ok'} ${text}${remedy ? `. ${remedy}` : ''}`,
  );
}

test('doctor: says of each sibling why its call fails', async () => {
  await Promise.all([
    startPod(1),
    startPod(2, 'pods', false),
    startPod(3, ''),
    startPod(4, 'pods', true, 'other'),
    startPod(5, 'typo'),
  ]);
  const silent = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(silent.listen(port, '127.0.0.6'), 'listening');
  onTestFinished(() => void silent.close());
  const working = lines(/^ok .*\(this pod\) responds$/, /^ok .*is new.* 35 s$/);
  expect(await doctor(hosts(1, 2))).toEqual(working);
  expect(await doctor(hosts(1, 7))).toEqual([
    ...working,
    ...lines(
      /^warning .*does not accept calls.*Set its --siblings$/,
      /^warning .*"other".*own pods/,
      /^warning .*the name typo/,
      /^warning .*NetworkPolicy/,
      /^warning .*refused.*its agent runs/,
      SLOW,
    ),
  ]);
});

test('doctor: warns of a name that lacks this pod or has too many, and calls only 16', async () => {
  const found = await doctor(hosts(2, 20));
  expect(found.slice(0, 2)).toEqual(lines(/^warning pods does not list this pod/, /^warning pods lists 20 other/));
  expect(found.filter((line) => line.includes('127.0.0.'))).toHaveLength(16);
});

test.each([
  ['ENOTFOUND', /^warning pods has no address/],
  ['EAI_AGAIN', /^warning DNS does not respond/],
])("doctor: explains %s for the siblings' name", async (code, line) => {
  expect(await doctor(code)).toEqual(lines(line, SLOW));
});

test.each([
  [{ siblings: '', replicated: 'false' }, []],
  [{ siblings: '' }, [/^ok calls between pods are off/]],
  [{ siblings: '', serviceTolerance: '0s' }, [/^warning .*set --siblings/]],
  [{ replicated: 'false' }, [/^warning .*needs --replicated/]],
])('doctor: without calls, warns only of a setting that needs them: %j', async (flags, expected) => {
  expect(await doctor([], { serviceCheckUrl: 'tcp://127.0.0.1:1', ...flags })).toEqual(lines(...expected));
});
