import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { FastifyInstance } from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import { IdentitySources } from '../../src/auth/identity/identity.ts';
import { UsersFileSource } from '../../src/auth/identity/users-file.ts';
import { startAuthApp, usersOf } from '../helpers/auth-app.ts';
import { setUp } from '../unit/http/fixture.ts';

const TOKEN = 'alice-0123456789';
const JSON_TYPE = ['-H', 'Content-Type: application/json'];

/** Sends a body from the standard input of curl, which does not know its length and so sends it in chunks. */
async function upload(app: FastifyInstance, path: string, body: string, options: readonly string[]) {
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  const common = ['-q', '-sv', '--noproxy', '*', '-T', '-', '-w', '\n%{http_code}'];
  const running = promisify(execFile)('curl', [...common, ...options, `${url}/api/v1alpha1${path}`]);
  running.child.stdin?.on('error', () => undefined).end(body);
  const { stdout, stderr } = await running;
  expect(stderr).toContain('> Transfer-Encoding: chunked');
  const [text = '', status] = stdout.split('\n');
  return { status: Number(status), body: JSON.parse(text) as unknown };
}

function agent() {
  const parts = setUp();
  onTestFinished(async () => parts.app.close());
  return parts;
}

describe('curl -T - at the agent', () => {
  it('replaces the metadata', async () => {
    const { app, control } = agent();
    expect(
      await upload(app, '/local/metadata', '{"apiEndpoint":"","apiPort":443,"labels":{"tier":"gold"}}', JSON_TYPE),
    ).toMatchObject({
      status: 200,
    });
    expect(control.current.labels).toEqual({ tier: 'gold' });
  });

  it('gets 413 for more than 64 KiB', async () => {
    const response = await upload(agent().app, '/local/metadata', '{}'.padEnd((1 << 16) + 1), JSON_TYPE);
    expect(response).toMatchObject({ status: 413, body: { code: 'BODY_TOO_LARGE' } });
  });
});

describe('curl -T - at the auth server', () => {
  const grants = [
    { role: 'view', period: '4h', priority: 1 },
    { role: 'edit', period: '1h', namespaces: ['shop'] },
  ];
  const current = usersOf({ users: [{ name: 'alice', token: TOKEN, grants }] });

  it.each([
    ['signs in with the role in the body', '{"role":"edit"}', JSON_TYPE, 'edit'],
    ['takes an empty body without a media type for none', '', [], 'view'],
  ])('%s', async (_what, body, type, role) => {
    const app = startAuthApp({ sources: new IdentitySources({ current: [new UsersFileSource(() => current)] }) });
    const response = await upload(app, '/login', body, ['-X', 'POST', '--oauth2-bearer', TOKEN, ...type]);
    expect(response).toMatchObject({ status: 202, body: { username: 'alice', role } });
  });
});
