import { describe, expect, it } from 'vitest';
import { siblingsNameOf } from '../../../../src/platform/config/effective.ts';
import { configOf, linesOf } from './inputs.ts';

describe('the settings of the service', () => {
  it.each(['tcp://127.0.0.1:389', 'TCP://[::1]:80/', 'grpc://dex:5557', 'grpcs://dex:443/api.Dex', 'HTTP://dex'])(
    'take the check %s',
    (serviceCheckUrl) => {
      expect(configOf({ flags: { serviceCheckUrl } }).cluster.serviceCheckUrl).toBe(serviceCheckUrl);
    },
  );

  it.each([
    ['serviceCheckUrl', 'tcp://127.0.0.1', 'tcp://HOST:PORT'],
    ['serviceCheckUrl', 'tcp://dex:1/healthz', 'tcp://HOST:PORT'],
    ['serviceCheckUrl', 'grpc://dex:1?service=a', '/SERVICE'],
    ['serviceCheckUrl', 'grpc://dex:65536', 'port from 1 to 65535'],
    ['serviceCheckUrl', 'grpc://ana:sesame@dex:1', 'credentials, got "…@dex:1"'],
    ['serviceCheckHost', 'https://login.example.com', 'a host with an optional port'],
    ['serviceCheckHost', 'a\r\nx: y', 'a host with an optional port'],
    ['servicePublicCheck', 'https://shop.example.com/healthz', 'a path without a scheme and host'],
    ['servicePublicCheck', '//other.example.com/', 'a path without a scheme and host'],
    ['servicePublicCheck', 'healthz', 'such as /healthz'],
    ['servicePublicCheck', '/a\r\nx: y', 'that a URL allows'],
    ['serviceTolerance', '121s', '2m'],
    ['siblings', 'pods:7946', 'without scheme or port'],
    ['serviceMaintenance', 'a '.repeat(101), 'at most 200 characters'],
    ['serviceMaintenance', '\u001B[2J', 'without control characters'],
  ])('refuse %s %j', (name, value, cause) => {
    expect(linesOf({ flags: { [name]: value } })).toEqual([expect.stringContaining(cause)]);
  });

  it.each([
    ['Umzug – Zürich', 'Umzug – Zürich'],
    ['|\n    new\n    database\n', 'new database'],
    ['true', 'true'],
    ['False', undefined],
    ['off', undefined],
    ['""', undefined],
  ])('read the maintenance %j as %j', (text, reason) => {
    expect(configOf({ file: `cluster:\n  serviceMaintenance: ${text}` }).cluster.serviceMaintenance).toBe(reason);
  });
});

describe('siblings', () => {
  const TLS =
    'gossip: { bind: "[::]:7946", bootstrapPeers: ["hub:7946"], tls: { cert: a.crt, key: a.key, ca: ca.crt } }';

  it.each([
    [{ siblings: 'pods', replicated: true }, TLS, 'pods', undefined],
    [{ siblings: 'pods.shop.svc.', replicated: true, outbound: true }, TLS, 'pods.shop.svc.', undefined],
    [{ siblings: '', replicated: true }, `${TLS}\nsiblings: pods`, undefined, undefined],
    [{ siblings: 'pods' }, TLS, undefined, 'has no effect without --replicated'],
    [{ siblings: 'pods', replicated: true }, 'mesh: acme', undefined, 'has no effect without certificates'],
  ])('are called only by a replica with certificates, and other agents warn: %j', (flags, file, name, warning) => {
    const config = configOf({ flags, file });
    expect([siblingsNameOf(config), config.warnings?.[0]?.message]).toEqual([name, warning]);
  });
});
