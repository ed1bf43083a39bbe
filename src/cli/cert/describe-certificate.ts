import type { X509Certificate } from 'node:crypto';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Describes a certificate in a few lines. They may contain unsafe characters. */
export function describeCertificate(certificate: X509Certificate, now: Date): readonly string[] {
  const { subjectAltName, subject, issuer, validFrom, validTo } = certificate;
  return [
    certificate.ca ? `CA        ${oneLine(subject)}` : `Identity  ${subjectAltName ?? 'none'}`,
    `Issuer    ${oneLine(issuer)}`,
    `Valid     ${dateOf(validFrom)} to ${dateOf(validTo)}, ${expiryOf(validTo, now)}`,
    `Key       ${keyOf(certificate)}`,
  ];
}

function oneLine(name: string): string {
  return name.split('\n').join(', ');
}

function dateOf(time: string): string {
  return new Date(time).toISOString().slice(0, 10);
}

/** `expires in 12 days`, and hours within the last two days. */
function expiryOf(validTo: string, now: Date): string {
  const left = Date.parse(validTo) - now.getTime();
  const [length, unit] = Math.abs(left) < 2 * DAY_MS ? ([HOUR_MS, 'hours'] as const) : ([DAY_MS, 'days'] as const);
  const when = new Intl.RelativeTimeFormat('en').format(Math.trunc(left / length), unit);
  return `${left < 0 ? 'expired' : 'expires'} ${when}`;
}

function keyOf({ publicKey }: X509Certificate): string {
  const { kty, crv } = publicKey.export({ format: 'jwk' });
  return [kty, crv ?? publicKey.asymmetricKeyDetails?.modulusLength].join(' ');
}
