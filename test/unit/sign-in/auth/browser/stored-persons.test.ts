import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { err } from '../../../../../src/base/result.ts';
import type { KubernetesApi } from '../../../../../src/platform/kubernetes/client.ts';
import { StoredPersons } from '../../../../../src/sign-in/auth/browser/stored-persons.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';

const BOB = { name: 'bob@example.com', groups: ['shop'] };
const loginOf = (id: string) => ({
  source: 'oidc',
  subject: 'bob',
  username: 'bob',
  basis: {},
  login: { id, until: Date.now() + 60_000 },
});

function startReplicas() {
  const cluster = new FakeCluster();
  const state = { isDown: false };
  const api: KubernetesApi = {
    serverTime: cluster.serverTime,
    send: async (request) => (state.isDown ? err({ message: 'it is down' }) : cluster.send(request)),
  };
  const warn = vi.fn<() => void>();
  const replica = () => new StoredPersons(api, () => 'secret', { warn });
  return { state, warn, one: replica(), other: replica() };
}

describe("the stored groups of a browser's login", () => {
  it('serve at their replica while the API server is down, and at all when it is back', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { state, warn, one, other } = startReplicas();
    const user = loginOf('a');
    state.isDown = true;
    await one.add(user, BOB);
    expect(await one.find(user)).toEqual(BOB);
    await expect(other.find(user)).rejects.toMatchObject({ code: 'API_SERVER_UNAVAILABLE' });
    state.isDown = false;
    await vi.advanceTimersByTimeAsync(5_000);
    expect(await other.find(user)).toEqual(BOB);
    expect(warn.mock.calls).toMatchObject([[{ code: 'GROUPS_NOT_STORED', problem: 'it is down' }, expect.any(String)]]);
  });

  it('belong to one login: another one must log in again', async () => {
    const { one } = startReplicas();
    await one.add(loginOf('a'), BOB);
    await expect(one.find(loginOf('b'))).rejects.toMatchObject({ code: 'LOGIN_ENDED' });
  });
});
