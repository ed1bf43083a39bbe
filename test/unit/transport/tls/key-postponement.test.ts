import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { stopEverySecond } from '../../../../src/platform/timers/every-second.ts';
import type { MeshTls } from '../../../../src/transport/tls/mesh-tls.ts';
import { type Issued, makeCa, makeCertificate, parsed } from '../../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../../helpers/transport/mesh-tls.ts';

const HOUR = 3_600_000;
const [ca, otherCa] = await Promise.all([makeCa(), makeCa()]);
const issued = async (from: number, to: number, id = 'app', issuer = ca) =>
  makeCertificate({
    issuer,
    names: [{ type: 6, value: `spiffe://acme/node/${id}` }],
    from: new Date(Date.now() + from * HOUR),
    to: new Date(Date.now() + to * HOUR),
  });
const [old, next] = await Promise.all([issued(-0.5, 0.1), issued(-0.25, 0.5)]);

it('only a newer, valid certificate of the own member shows that a sibling has a new key', async () => {
  const tls = await openMeshTls({ id: 'app', credentials: old, ca });
  const shown: number[] = [];
  tls.checks.newerOwn.add((issuedAt) => shown.push(issuedAt));
  const others = await Promise.all([issued(-0.75, 1), issued(-0.1, 1, 'peer'), issued(-0.1, 1, 'app', otherCa)]);
  for (const each of [old, ...others, next]) tls.checks.check(parsed(each));
  tls.close();
  expect(shown).toEqual([Date.parse(parsed(next).validFrom)]);
});

describe('the new key of a replica that relies on a sibling', () => {
  let tls: MeshTls;
  let relies: boolean;

  beforeEach(async () => {
    stopEverySecond();
    vi.useFakeTimers();
    relies = true;
    tls = await openMeshTls({ id: 'app', credentials: old, ca, reliesOnSibling: () => relies });
    install(next);
  });

  afterEach(() => {
    tls.close();
    vi.useRealTimers();
  });

  function install(credentials: Issued, authorities = ca.cert): void {
    tls.configure({ ...credentials, ca: authorities });
  }

  async function isUsedAfter(seconds: number): Promise<boolean> {
    await vi.advanceTimersByTimeAsync(1_000 * seconds);
    return tls.current.credentials.certificate.raw.equals(parsed(next).raw);
  }

  it('waits for two minutes at most, which is no problem of its file', async () => {
    expect([await isUsedAfter(119), tls.fileProblem, await isUsedAfter(1)]).toEqual([false, undefined, true]);
  });

  it.each([
    ['a sibling uses it', () => tls.postponement.noteInUse(unixMillis(Date.parse(parsed(next).validFrom)))],
    ['peers refuse the old one as revoked', () => tls.noteRefusal(nodeId('peer'), 'certificate_revoked')],
    ['the old one has expired', () => vi.setSystemTime(Date.now() + 0.2 * HOUR)],
    ['the CAs change too', () => install(next, `${ca.cert}\n${otherCa.cert}`)],
  ])('is used as soon as %s', async (_, happen) => {
    expect(await isUsedAfter(5)).toBe(false);
    happen();
    expect(await isUsedAfter(1)).toBe(true);
  });

  it('is used as soon as the replica no longer relies on it', async () => {
    expect(await isUsedAfter(5)).toBe(false);
    relies = false;
    expect(await isUsedAfter(1)).toBe(true);
  });

  it('is never used if it is taken back, and waits anew when it returns', async () => {
    await isUsedAfter(100);
    install(old);
    expect(await isUsedAfter(100)).toBe(false);
    install(next);
    expect([await isUsedAfter(100), await isUsedAfter(20)]).toEqual([false, true]);
  });
});
