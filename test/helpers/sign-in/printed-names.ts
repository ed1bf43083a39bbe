import { expect } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { runInProcess } from '../cli/in-process.ts';
import { eventually } from '../general/eventually.ts';
import type { ProgramOptions } from '../general/program.ts';
import { startPolicyMesh } from './policy-mesh.ts';
import { loginInBrowser } from './redirects.ts';

/**
 * Finds, blocks and unblocks a provider's user by the subject in the audit log of Kubernetes, with today's commands.
 *
 * @param build the release of the agent and the sign-in server
 */
export async function expectBlockByAuditLog(build: ProgramOptions = {}) {
  const { url, cluster, signedIn, path, dir, oidc, apply, trust, authorities } = await startPolicyMesh(build);
  await apply({ oidc, rules: [{ when: { groups: 'platform' }, grants: [{ role: 'view', period: '1h' }] }] });
  const admin = async (...args: readonly string[]) => runInProcess([...args, ...dir]);
  const logIn = async () => loginInBrowser([url, ...trust], path('alice'), authorities);
  const expectBlockBy = async (name: string): Promise<void> => {
    expect((await admin('sessions', '--user', name)).stdout).toMatch(/^alice@example.com /m);
    expect(await admin('block', name, '--yes')).toMatchObject({ code: 0, stderr: '' });
    await eventually({ what: 'nobody is signed in', read: signedIn, until: (names) => names.length === 0 });
    expect(await logIn()).toMatchObject({ code: 1, stderr: expect.stringContaining('blocked') });
    expect(await admin('unblock', name, '--yes')).toMatchObject({ code: 0 });
    // A session that the cluster dates before the block would count as ended.
    cluster.serverTime = unixMillis(Date.now());
    expect(await logIn()).toMatchObject({ code: 0 });
  };
  expect(await logIn()).toMatchObject({ code: 0 });
  await expectBlockBy(`oidc:${oidc.issuer}#alice`);
  return { admin, expectBlockBy };
}
