import { expect, onTestFinished, test } from 'vitest';
import { memberlistOf } from '../../../../src/sign-in/gateway/agent.ts';
import { connectToAgent } from '../../../../src/sign-in/gateway/proxy/agent-forward.ts';
import { selfSigned } from '../../../helpers/platform/certificates.ts';
import { setUp } from '../../http/fixture.ts';

test('an auth server reaches its agent with TLS on loopback, and verifies one at another URL', async () => {
  const { app } = setUp({ certificate: await selfSigned('agent') });
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const ended = new AbortController();
  onTestFinished(async () => {
    ended.abort();
    await app.close();
  });
  const beside = { url, tls: { rejectUnauthorized: false } } as const;
  expect(await memberlistOf(beside, ended.signal)()).toMatchObject([{ id: 'prod-eu' }]);
  const { connection } = await connectToAgent(beside, ended.signal);
  connection.destroy();
  await expect(memberlistOf({ url }, ended.signal)()).rejects.toThrow(/self-signed/);
});
