// @module-tag external
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';

const run = promisify(execFile);
/** PostgreSQL refuses to run as root. */
const AS_USER = ['--user', '--map-user=1'];

test("failover guide: a site that is lost inside a transaction does not block the standby's update", async () => {
  const programs = (await run('scripts/install/server.sh', ['postgres'])).stdout.trim();
  const folder = mkdtempSync(join(tmpdir(), 'muster-pg-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { PATH: `${programs}:${process.env['PATH']}`, PGDATA: folder, PGHOST: folder, PGUSER: 'postgres' };
  await run('unshare', [...AS_USER, 'initdb', '--no-sync', '--username=postgres'], { env });
  const server = spawn('unshare', [...AS_USER, 'postgres', '-F', '-h', '', '-k', folder], { env, stdio: 'ignore' });
  const exited = once(server, 'exit');
  onTestFinished(async () => {
    server.kill('SIGINT');
    await exited;
  });
  await eventually({ what: 'PostgreSQL', read: async () => run('pg_isready', { env }), until: Boolean });
  await run('psql', ['-c', 'CREATE USER dex', '-c', 'CREATE DATABASE dex OWNER dex'], { env });
  await run('sh', ['-ec', codeBlock('../examples/failover/README.md', 'Set up Dex', 'sh')], { env });

  const asDex = ['--username=dex', '--quiet', '--tuples-only', '--no-align'];
  const refresh = 'UPDATE tokens SET uses = uses + 1 RETURNING uses;';
  // The database cannot tell a lost site from this client, which keeps its connection and sends nothing more.
  const lost = spawn('psql', asDex, { env });
  onTestFinished(() => void lost.kill());
  lost.stdin.write(`CREATE TABLE tokens AS SELECT 0 AS uses; BEGIN; ${refresh}\n`);
  expect(String(await once(lost.stdout, 'data'))).toBe('1\n');
  expect((await run('psql', [...asDex, '-c', refresh], { env, timeout: HANG_MS })).stdout).toBe('1\n');
});
