/** Compares what the public check says of a server's chain of certificates with what curl does. */
import 'reflect-metadata';
import { execFile } from 'node:child_process';
import { KeyObject, webcrypto } from 'node:crypto';
import { createServer } from 'node:https';
import { promisify } from 'node:util';
import * as x509 from '@peculiar/x509';
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { expiresSoon } from '../../../src/platform/net/public-certificate.ts';
import { requestPublicUrl } from '../../../src/platform/net/public-url.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { fileWith } from '../../helpers/platform/saved-as.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
/** Certificates have whole seconds. */
const NOW = Math.floor(Date.now() / 1_000) * 1_000;
/** The exit codes with which curl refuses a signature or a certificate. */
const CURL_REFUSALS = new Set([35, 60]);

type Days = readonly [from: number, to: number];

async function party(name: string) {
  return { name: `CN=${name}`, keys: await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']) };
}

const [oldRoot, root, issuer, namesake, site] = await Promise.all([
  party('old root'),
  party('root'),
  party('issuer'),
  party('issuer'),
  party('site'),
]);

const timesOf = ([from, to]: Days) => ({ from: NOW + from * DAY_MS, to: NOW + to * DAY_MS });

async function sign(subject: typeof site, by: typeof site, days: Days): Promise<string> {
  const { from, to } = timesOf(days);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: subject.name,
    issuer: by.name,
    notBefore: new Date(from),
    notAfter: new Date(to),
    publicKey: subject.keys.publicKey,
    signingKey: by.keys.privateKey,
    signingAlgorithm: ALGORITHM,
    extensions: [
      subject === site
        ? new x509.SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }])
        : new x509.BasicConstraintsExtension(true, undefined, true),
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

const LEAF: Days = [-30, 60];
const SHORT_LEAF: Days = [-1, 5];
const VALID: Days = [-900, 900];
const EXPIRING: Days = [-900, 10];
const EXPIRED: Days = [-900, -1];
const [trusted, valid, expiring, expired, crossSigned, otherKey] = await Promise.all([
  sign(root, root, VALID),
  sign(issuer, root, VALID),
  sign(issuer, root, EXPIRING),
  sign(issuer, root, EXPIRED),
  sign(root, oldRoot, EXPIRED),
  sign(namesake, root, VALID),
]);

async function visit(leaf: Days, chain: readonly string[]) {
  const cert = [await sign(site, issuer, leaf), ...chain].join('');
  const key = KeyObject.from(site.keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  const { url } = await listen(
    createServer({ cert, key }, (_request, response) => response.end()),
    'https',
  );
  const options = ['-q', '-s', '--noproxy', '*', '--cacert', fileWith(Buffer.from(trusted))];
  const curl = await promisify(execFile)('curl', [...options, url]).then(
    () => 'accepts',
    (error: { code: number }) => (CURL_REFUSALS.has(error.code) ? 'refuses' : error),
  );
  // The second request shows that a later one gets the chain too.
  await requestPublicUrl(new URL(url));
  const { verdict, validity } = await requestPublicUrl(new URL(url));
  return { curl, verdict, validity, warns: validity !== undefined && expiresSoon(validity, NOW) };
}

test.each([
  ['a valid issuer', [valid]],
  ['an expired cross-signature of the root', [valid, crossSigned]],
  ['that cross-signature before the issuer', [crossSigned, valid]],
  ['an expired issuer beside its renewal', [expired, valid]],
])('public check: a chain with %s is harmless, as it is for curl', async (_what, chain) => {
  expect(await visit(LEAF, chain)).toEqual({
    curl: 'accepts',
    verdict: 'passed',
    validity: timesOf(LEAF),
    warns: false,
  });
});

test.each([
  ['alone', [expired]],
  ['after the root', [trusted, expired]],
  ['beside a valid one with another key', [expired, otherKey]],
])('public check: an expired issuer %s, which curl refuses, passes with a warning', async (_what, chain) => {
  const validity = timesOf(EXPIRED);
  expect(await visit(LEAF, chain)).toEqual({ curl: 'refuses', verdict: 'passed', validity, warns: true });
});

test.each([[LEAF], [SHORT_LEAF]])(
  'public check: warns of an issuer that expires soon, above a leaf of the days %j',
  async (leaf) => {
    expect(await visit(leaf, [expiring])).toEqual({
      curl: 'accepts',
      verdict: 'passed',
      validity: timesOf(EXPIRING),
      warns: true,
    });
  },
);

test('public check: an expired leaf fails with its own dates, although its issuer expires soon', async () => {
  const validity = timesOf(EXPIRED);
  expect(await visit(EXPIRED, [expiring])).toEqual({ curl: 'refuses', verdict: 'failed', validity, warns: true });
});

test('public check: a server that sends no issuer is judged by its own certificate', async () => {
  expect(await visit(LEAF, [])).toMatchObject({ verdict: 'passed', validity: timesOf(LEAF), warns: false });
});
