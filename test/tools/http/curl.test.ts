import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { FastifyInstance } from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import { IdentitySources } from '../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../src/sign-in/auth/identity/users-file.ts';
import { startAuthApp, usersOf } from '../../helpers/sign-in/auth-app.ts';
import { MEMBERLIST, setUp } from '../../unit/http/fixture.ts';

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

const curl = (...options: readonly string[]) =>
  promisify(execFile)('curl', ['-q', '-sv', '--noproxy', '*', '--http2', '--fail', ...options]);

describe('curl --http2, which offers Upgrade: h2c', () => {
  it('writes and reads over one connection', async () => {
    const url = `${await agent().app.listen({ host: '127.0.0.1', port: 0 })}/api/v1alpha1/local/metadata`;
    const body = '{"apiEndpoint":"","apiPort":443,"labels":{"tier":"gold"}}';
    const read = ['--next', '--noproxy', '*', '--http2', '-w', '\n%{num_connects}', url];
    const { stdout, stderr } = await curl('-X', 'PUT', ...JSON_TYPE, '-d', body, '-o', '/dev/null', url, ...read);
    expect(stderr).toContain('> Upgrade: h2c');
    const [text = '', newConnections] = stdout.split('\n');
    expect(JSON.parse(text)).toMatchObject({ labels: { tier: 'gold' } });
    expect(newConnections).toBe('0');
  });

  it('sends a chunked body', async () => {
    const { app, control } = agent();
    const body = '{"apiEndpoint":"","apiPort":443,"labels":{"tier":"gold"}}';
    expect(await upload(app, '/local/metadata', body, ['--http2', ...JSON_TYPE])).toMatchObject({ status: 200 });
    expect(control.current.labels).toEqual({ tier: 'gold' });
  });

  it('watches the memberlist', async () => {
    const { app } = agent();
    const watching = curl('-N', `${await app.listen({ host: '127.0.0.1', port: 0 })}${MEMBERLIST}?watch=true`);
    watching.child.stdout?.on('data', (text) => String(text).includes('SYNCED') && void app.close());
    expect((await watching).stdout).toMatch(/ADDED.*prod-eu.*SYNCED/s);
  });

  it('signs in at the auth server', async () => {
    const current = usersOf({ users: [{ name: 'alice', token: TOKEN, grants: [{ role: 'view', period: '4h' }] }] });
    const app = startAuthApp({ sources: new IdentitySources({ current: [new UsersFileSource(() => current)] }) });
    const options = ['--http2', '-X', 'POST', '--oauth2-bearer', TOKEN, ...JSON_TYPE];
    expect(await upload(app, '/login', '{"role":"view"}', options)).toMatchObject({ body: { role: 'view' } });
  });
});
