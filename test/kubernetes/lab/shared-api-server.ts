import { randomBytes } from 'node:crypto';
import { inject } from 'vitest';
import { ApiAdmin } from './api-admin.ts';

/**
 * The API server that several test files use at once, with a new default namespace. Any further namespace
 * needs a name that no other file uses. A test that needs flags or controllers, or that changes what others may do
 * there, starts its own `ApiServer`.
 */
export async function sharedApiServer(): Promise<ApiAdmin> {
  const response = await fetch(inject('sharedApiServer'));
  if (!response.ok) throw new Error(await response.text());
  const { url, folder } = (await response.json()) as Pick<ApiAdmin, 'url' | 'folder'>;
  const api = new ApiAdmin(url, folder, `test-${randomBytes(4).toString('hex')}`);
  await api.writeKubeconfig();
  await api.run('kubectl', 'create', 'namespace', api.namespace);
  // A pod is admitted only with its account, which a controller would create.
  await api.run('kubectl', 'create', 'serviceaccount', 'default');
  return api;
}
