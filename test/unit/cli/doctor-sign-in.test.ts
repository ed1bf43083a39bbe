import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkOutboundSignIn } from '../../../src/cli/doctor/auth-server.ts';
import { checkProviderClock } from '../../../src/cli/doctor/clock.ts';
import { readSettings } from '../../../src/platform/config/read.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { inputOf } from '../platform/config/inputs.ts';

it('muster doctor warns of an outbound cluster without a provider, unless a user has a key', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-doctor-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const path = join(folder, 'users.yaml');
  const findingsFor = async (credentials: object) => {
    await writeFile(path, JSON.stringify({ users: [{ name: 'bot', ...credentials, groups: ['ci'] }] }));
    return checkOutboundSignIn(readSettings(inputOf({ env: { MUSTER_AUTH_USERS_FILE: path } }), []).draft, true);
  };
  expect(await findingsFor({ token: 'bot-0123456789abcdef' })).toMatchObject([{ isWarning: true }]);
  expect(await findingsFor({ publicKey: newUserKey().publicKey })).toEqual([]);
});

it.each([
  { minutes: 4, findings: [] },
  { minutes: 20, findings: [{ isProblem: true, text: expect.stringContaining('is 20m behind') }] },
])(
  'clocks: muster doctor checks an identity provider that is $minutes minutes ahead',
  async ({ minutes, findings }) => {
    const date = new Date(Date.now() + minutes * 60_000).toUTCString();
    const provider = createServer((_request, response) => response.writeHead(404, { date }).end());
    expect(await checkProviderClock(`http://${await listen(provider)}`)).toMatchObject(findings);
  },
);
