import { describe, expect, it } from 'vitest';
import { millis } from '../../../../src/base/brands.ts';
import { parseHostPort } from '../../../../src/platform/net/address.ts';
import { ConnectLimits } from '../../../../src/transport/grpc/connect-limits.ts';

const placed = (address: string) => [address, parseHostPort(address) ?? { host: '', port: 0 }] as const;

function limits() {
  let now = 0;
  const limited = new ConnectLimits(() => millis(now));
  return {
    pass: (ms: number) => {
      now += ms;
    },
    answered: (address: string) => limited.answered(...placed(address)),
    avoid: (address: string) => limited.avoid(address),
    /** How many of `count` connections are admitted, each to another port. */
    admitted: (host: string, count: number, firstPort = 1) =>
      Array.from({ length: count }, (_, index) => limited.admit(...placed(`${host}:${firstPort + index}`))).filter(
        Boolean,
      ).length,
  };
}

describe('connect limits: a node', () => {
  it('makes 16 connections to a host that does not answer, and then one every 2 s', () => {
    const { admitted, pass } = limits();
    expect(admitted('192.0.2.1', 300)).toBe(16);
    expect(admitted('192.0.2.2', 300)).toBe(16);
    pass(20_000);
    expect(admitted('192.0.2.1', 300)).toBe(10);
    pass(3_600_000);
    expect(admitted('192.0.2.1', 300)).toBe(16);
  });

  it('counts all DNS names that have not answered as one host', () => {
    const { admitted } = limits();
    const names = Array.from({ length: 300 }, (_, index) => `n${index}.example.com`);
    expect(names.filter((name) => admitted(name, 1) === 1)).toHaveLength(16);
  });

  it('counts each configured bootstrap name by itself, also behind one SNI router or proxy', () => {
    const limited = new ConnectLimits(
      () => millis(0),
      (address) => address.startsWith('seed'),
    );
    const admitted = (name: string, host: string): number =>
      Array.from({ length: 100 }).filter((_, port) => limited.admit(`${name}:${port}`, { host, port })).length;
    const routed = ['seed1', 'seed2', 'member1', 'member2'].map((name) => admitted(`${name}@192.0.2.1`, '192.0.2.1'));
    const proxied = ['seed1', 'seed2', 'member1', 'member2'].map((name) => admitted(name, name));
    expect(routed).toEqual([16, 16, 16, 0]);
    expect(proxied).toEqual([16, 16, 16, 0]);
  });

  it('counts no answered connections, and never limits an address that has answered', () => {
    const { admitted, answered } = limits();
    for (let port = 1; port <= 100; port += 1) {
      expect(admitted('192.0.2.1', 1, port)).toBe(1);
      answered(`192.0.2.1:${port}`);
    }
    expect(admitted('192.0.2.1', 300, 1_000)).toBe(16);
    for (let turn = 0; turn < 50; turn += 1) expect(admitted('192.0.2.1', 100)).toBe(100);
  });

  it('counts each port on loopback as a host of its own', () => {
    const { admitted } = limits();
    expect(admitted('127.0.0.1', 100)).toBe(100);
    expect(Array.from({ length: 100 }, () => admitted('127.0.0.1', 1)).filter(Boolean)).toHaveLength(15);
  });

  it('does not connect for 30 s to a peer that violated the protocol', () => {
    const { admitted, answered, avoid, pass } = limits();
    answered('192.0.2.1:1');
    avoid('192.0.2.1:1');
    pass(29_999);
    expect([admitted('192.0.2.1', 1), admitted('192.0.2.1', 1, 2)]).toEqual([0, 1]);
    pass(1);
    expect(admitted('192.0.2.1', 1)).toBe(1);
  });
});
