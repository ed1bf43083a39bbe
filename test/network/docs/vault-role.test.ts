// @module-tag external
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { START_MS } from '../../helpers/general/patience.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const [, ROLE] = /`(vault write .*?)`/.exec(readFileSync('docs/operate/certificates.md', 'utf8')) ?? [];
/** OpenSSL plays cert-manager, whose request for the guide's Certificate has a P-256 key, a URI and no subject. */
const SCRIPT = `
  ip link set lo up
  vault server -dev >log 2>&1 &
  until grep -q 'Root Token' log; do kill -0 $!; sleep 0.2; done
  vault secrets enable pki
  vault write pki/root/generate/internal common_name=acme
  ${ROLE}
  for id in prod-eu prod-us; do
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj / -out csr \\
      -addext subjectAltName=URI:spiffe://acme/node/$id
    vault write -field=certificate pki/sign/prod-eu csr=@csr ttl=1h >$id 2>&1 || true
  done`;
/** Vault gets a network of its own, and ends with the script. */
const ISOLATION = ['--net', '--pid', '--kill-child'];

test("the guide's role in Vault signs its cluster's certificate, and no other cluster's", async (context) => {
  const cwd = await agentsOf(context).directory();
  const programs = execFileSync('bash', ['scripts/install/server.sh', 'vault'], { encoding: 'utf8' }).trim();
  const env = { PATH: `${programs}:${process.env['PATH']}`, HOME: cwd, VAULT_ADDR: 'http://127.0.0.1:8200' };
  execFileSync('unshare', [...ISOLATION, 'bash', '-ec', SCRIPT], {
    cwd,
    env,
    stdio: 'pipe',
    timeout: START_MS,
    killSignal: 'SIGKILL',
  });
  const { subjectAltName, keyUsage } = new X509Certificate(readFileSync(join(cwd, 'prod-eu')));
  expect(subjectAltName).toBe('URI:spiffe://acme/node/prod-eu');
  // These are server auth and client auth.
  expect(keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
  expect(readFileSync(join(cwd, 'prod-us'), 'utf8')).toMatch(
    /URI Subject Alternative Names .* not valid for this role/,
  );
});
