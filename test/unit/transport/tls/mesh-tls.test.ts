import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { STANDARD_IDENTITY } from '../../../../src/base/node-identity.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import {
  type Issued,
  makeCa,
  makeCertificate,
  makeNodeCertificate,
  parsed,
} from '../../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../../helpers/transport/mesh-tls.ts';

let ca: Issued;
beforeAll(async () => {
  ca = await makeCa();
});

const DAY_MS = 24 * 3_600_000;

describe('the certificates of a mesh', () => {
  it('warns half a year before the CA expires', async () => {
    const started = Date.now();
    let now = started;
    const until = (days: number) => ({ isCa: true, names: [], to: new Date(started + days * DAY_MS) });
    const old = await makeCertificate(until(3_650));
    const credentials = await makeCertificate({
      issuer: old,
      names: [{ type: 6, value: 'spiffe://acme/node/a' }],
      to: new Date(started + 10_000 * DAY_MS),
    });
    const tls = await openMeshTls({ id: 'a', credentials, ca: old, now: () => unixMillis(now) });
    onTestFinished(() => tls.close());
    now = started + 3_469 * DAY_MS;
    expect(tls.warnings).toEqual([]);
    now = started + 3_471 * DAY_MS;
    expect(tls.warnings).toEqual([
      expect.stringMatching(/^The CA of the certificate for gossip expires on .*: replace/),
    ]);
  });

  it('warns while a new certificate can not be used, and keeps the former one', async () => {
    const credentials = await makeNodeCertificate('acme', 'a', ca);
    const tls = await openMeshTls({ id: 'a', credentials, ca });
    onTestFinished(() => tls.close());
    const sources = { ca: ca.cert, identity: STANDARD_IDENTITY };
    tls.configure({ ...sources, ...(await makeNodeCertificate('acme', 'b', ca)) });
    await tls.reload();
    expect(tls.warnings).toEqual([
      'The new certificate for gossip cannot be used, and the previous one stays in use: --gossip-tls-cert: the certificate belongs to "b", not to "a": each agent needs its own.',
    ]);
    expect(tls.isRenewalDue).toBe(false);
    tls.configure({ ...sources, ...credentials });
    await tls.reload();
    expect(tls.warnings).toEqual([]);
  });

  it('uses a new certificate as soon as it is valid', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const started = Date.now();
    let now = started;
    const credentials = await makeNodeCertificate('acme', 'a', ca);
    const tls = await openMeshTls({ id: 'a', credentials, ca, now: () => unixMillis(now) });
    onTestFinished(() => tls.close());
    const early = await makeCertificate({
      issuer: ca,
      names: [{ type: 6, value: 'spiffe://acme/node/a' }],
      from: new Date(started + DAY_MS),
      to: new Date(started + 9 * DAY_MS),
    });
    tls.configure({ ca: ca.cert, ...early });
    await tls.reload();
    expect(tls.warnings).toHaveLength(1);
    now = started + 2 * DAY_MS;
    vi.advanceTimersByTime(1_000);
    await vi.waitUntil(() => tls.warnings.length === 0, HANG_MS);
    expect(tls.current.pem.cert).toBe(early.cert);
  });

  it('names the certificate of the peer when it is refused', async () => {
    const tls = await openMeshTls({ id: 'a', credentials: await makeNodeCertificate('acme', 'a', ca), ca });
    onTestFinished(() => tls.close());
    const checked = tls.checks.check(parsed(await makeNodeCertificate('acme', 'b', await makeCa())));
    expect(checked.ok ? '' : checked.error.detail).toMatch(
      /^the certificate of the other agent \(URI:spiffe:\/\/acme\/node\/b\) was issued by "CN=CA /,
    );
  });
});
