import { expect, test } from 'vitest';
import { haproxyVersions } from '../lab/haproxy-versions.ts';
import { failoverContainers } from '../lab/proxy-example.ts';
import { testProxyExamples } from './proxy-examples.ts';

const failover = haproxyVersions('docs/use/failover-proxy.md').slice(-1);

test('examples/failover: the Deployment pins the newest version that is tested', () => {
  expect(failoverContainers()[0]?.image.split(':')[1]).toBe(failover[0]);
});

testProxyExamples({ failover, haproxy: haproxyVersions('examples/README.md').slice(-1) });
