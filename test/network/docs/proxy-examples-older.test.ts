// @module-tag external
import { haproxyVersions } from '../lab/haproxy-versions.ts';
import { testProxyExamples } from './proxy-examples.ts';

testProxyExamples({
  failover: haproxyVersions('docs/use/failover-proxy.md').slice(0, -1),
  haproxy: haproxyVersions('examples/README.md').slice(0, -1),
});
