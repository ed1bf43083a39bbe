import { createPrivateKey } from 'node:crypto';
import { expect, it } from 'vitest';
import { readMesh } from '../../../src/admin/directives/status.ts';
import { newUserKey } from '../../../src/platform/security/user-key.ts';
import { applyPolicy } from '../../../src/sign-in/admin/apply.ts';
import { parsePolicy } from '../../../src/sign-in/auth/policy/file.ts';
import { recordingInvocation } from '../../helpers/admin/recording-invocation.ts';
import { startAgent } from '../../helpers/sign-in/policy-cluster.ts';

const { pem, publicKey } = newUserKey();
const target = { folder: undefined, key: async () => createPrivateKey(pem), isConfirmed: true };

it.each(['', 'http://', 'https://'])(
  '--server %sHOST:PORT of an agent suggests a --http that works',
  async (scheme) => {
    const { address } = await startAgent([publicKey]);
    const refused = await readMesh({ ...target, server: scheme + address }, {}, recordingInvocation());
    const suggested = refused.ok ? undefined : /use --http (\S+)$/.exec(refused.error)?.[1];
    expect(suggested).toBe(`http://${address}`);
    const agent = { url: new URL(String(suggested)) };
    expect(await readMesh({ ...target, agent }, {}, recordingInvocation())).toMatchObject({ ok: true });
  },
);

it.each([
  [{}, true],
  [{ hasAuthServer: true }, false],
] as const)(
  'policy apply to an agent that publishes %j warns that nothing uses the policy: %s',
  async (published, warns) => {
    const { node, url } = await startAgent([publicKey]);
    node.driver.observe(published);
    const text = 'rules: []';
    const policy = parsePolicy(text);
    if (!policy.ok) throw new Error('the policy is invalid');
    const run = recordingInvocation();
    const request = { file: '-', policy: policy.value, text };
    const result = await applyPolicy({ ...target, agent: { url: new URL(url) }, timeout: 1 }, request, run);
    expect(result.sent).toHaveLength(1);
    expect(run.warnings.some((warning) => warning.includes('no effect until a cluster runs a sign-in server'))).toBe(
      warns,
    );
  },
);
