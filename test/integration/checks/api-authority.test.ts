import { createServer } from 'node:https';
import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { isApiMessage } from '../../../src/base/metadata.ts';
import { AUTHORITY_TOO_LARGE } from '../../../src/checks/probes/api-server/authority.ts';
import { entriesOf } from '../../../src/cli/kubeconfig/entries.ts';
import { OwnMetadata } from '../../../src/driver/own-metadata.ts';
import { listen, monitor } from '../../helpers/node/api-monitor.ts';
import { type Issued, makeCa, makeCertificate, parsed } from '../../helpers/platform/certificates.ts';
import { listed, listOf } from '../../unit/cli/fixture.ts';

const NAMES = [{ type: 7 as const, ip: '127.0.0.1' }];
const pemOf = (...issued: readonly Issued[]): string => issued.map((each) => parsed(each).toString()).join('');
const [ca, next, ...others] = await Promise.all([makeCa(), makeCa(), ...Array.from({ length: 10 }, makeCa)]);
const bundle = pemOf(...others, ca, next);

/** An endpoint whose certificate is from `issuer`, which it sends too if `isSent` is set. */
async function endpointOf(issuer: Issued, isSent = false): Promise<string> {
  const { cert, key } = await makeCertificate({ issuer, names: NAMES });
  const tls = { key, cert: isSent ? `${cert}\n${issuer.cert}` : cert };
  const server = createServer(tls, (_request, response) => response.end('ok'));
  return (await listen(server, 'https')).url;
}

describe('the CA that an agent publishes', () => {
  it('is the whole bundle if that fits, since it may have the next CA', async () => {
    const found = await monitor(await endpointOf(ca), { authority: () => pemOf(ca, next) })('READY');
    expect(found.certificateAuthority).toBe(pemOf(ca, next));
  });

  it.each([false, true])(
    'of a large bundle is the one that verifies the endpoint (intermediate: %s)',
    async (isSent) => {
      const issuer = isSent ? await makeCertificate({ issuer: ca, isCa: true, names: [] }) : ca;
      const found = await monitor(await endpointOf(issuer, isSent), { authority: () => bundle })('READY');
      expect(found).toMatchObject({ certificateAuthority: pemOf(ca), apiServer: { message: '' } });
    },
  );

  it('keeps that of another API server at the same address, while the bundle has it', async () => {
    const known = () => ({ certificateAuthority: pemOf(next) });
    const url = await endpointOf(ca);
    const published = async (pem: string) =>
      (await monitor(url, { authority: () => pem, known })('READY')).certificateAuthority;
    expect(await published(bundle)).toBe(pemOf(ca, next));
    expect(await published(pemOf(...others, ca))).toBe(pemOf(ca));
  });

  it.each([
    [50, pemOf(ca), ''],
    [60, undefined, AUTHORITY_TOO_LARGE],
  ])('beside %i long labels is the needed one, or else a warning', async (count, published, message) => {
    const labels = Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`${at}`.padEnd(63, 'x'), 'v'.repeat(63)]),
    );
    const own = new OwnMetadata({ apiEndpoint: await endpointOf(ca), apiPort: 443, labels });
    const lines: string[] = [];
    const found = await monitor(own.current.apiEndpoint, {
      authority: () => pemOf(...others.slice(0, 4), ca),
      hasRoomFor: (pem) => own.hasRoomForAuthority(pem),
      logger: pino({}, { write: (line) => lines.push(line) }),
    })('READY');
    expect([found.certificateAuthority, found.apiServer?.message]).toEqual([published, message]);
    expect(lines.filter((line) => line.includes('API_CA_TOO_LARGE'))).toHaveLength(published === undefined ? 1 : 0);
  });

  it('is missed by the memberlist and by muster kubeconfig, which does not take the endpoint for a public one', () => {
    expect(isApiMessage(AUTHORITY_TOO_LARGE)).toBe(true);
    const member = listed('a', { apiServer: { status: 'READY', message: AUTHORITY_TOO_LARGE } });
    expect(listOf(member).members[0]?.verdict).toMatchObject({ health: 'WARNING', problems: [{ kind: 'api-server' }] });
    const { entries, warnings } = entriesOf([member], { name: 'acme', members: [member] });
    expect(entries.map(({ isPublic }) => isPublic)).toEqual([undefined]);
    expect(warnings).toEqual([`kubectl may refuse the API server of a: ${AUTHORITY_TOO_LARGE}`]);
  });
});
