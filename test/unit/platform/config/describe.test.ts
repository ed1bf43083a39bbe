import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { registerAgent } from '../../../../src/cli/commands/agent.ts';
import { SETTING_LIST } from '../../../../src/platform/config/settings.ts';
import { configOf } from './inputs.ts';

describe('the table of settings', () => {
  it('has these flags, environment variables and keys', () => {
    expect(SETTING_LIST.map(({ flag, variable, key }) => `${flag} ${variable} ${key}`)).toEqual([
      '--node-id MUSTER_NODE_ID nodeId',
      '--mesh MUSTER_MESH mesh',
      '--replicated MUSTER_REPLICATED replicated',
      '--siblings MUSTER_SIBLINGS siblings',
      '--rolling-update MUSTER_ROLLING_UPDATE rollingUpdate',
      '--outbound MUSTER_OUTBOUND outbound',
      '--relay MUSTER_RELAYS relays',
      '--no-relay MUSTER_NO_RELAY noRelay',
      '--gossip-bind MUSTER_GOSSIP_BIND gossip.bind',
      '--gossip-advertise MUSTER_GOSSIP_ADVERTISE gossip.advertise',
      '--gossip-proxy MUSTER_GOSSIP_PROXY gossip.proxy',
      '--gossip-tls-cert MUSTER_GOSSIP_TLS_CERT gossip.tls.cert',
      '--gossip-tls-key MUSTER_GOSSIP_TLS_KEY gossip.tls.key',
      '--gossip-tls-ca MUSTER_GOSSIP_TLS_CA gossip.tls.ca',
      '--gossip-tls-identity MUSTER_GOSSIP_TLS_IDENTITY gossip.tls.identity',
      '--gossip-insecure MUSTER_GOSSIP_INSECURE gossip.insecure',
      '--join MUSTER_JOIN gossip.bootstrapPeers',
      '--gossip-schedule MUSTER_GOSSIP_SCHEDULE gossip.schedule',
      '--gossip-factor MUSTER_GOSSIP_FACTOR gossip.factor',
      '--gossip-interval MUSTER_GOSSIP_INTERVAL gossip.interval',
      '--rpc-timeout MUSTER_RPC_TIMEOUT gossip.rpcTimeout',
      '--staleness-threshold MUSTER_STALENESS_THRESHOLD gossip.stalenessThreshold',
      '--dead-threshold MUSTER_DEAD_THRESHOLD gossip.deadThreshold',
      '--dead-retention MUSTER_DEAD_RETENTION gossip.deadRetention',
      '--left-retention MUSTER_LEFT_RETENTION gossip.leftRetention',
      '--gossip-reflection MUSTER_GOSSIP_REFLECTION gossip.reflection',
      '--http-bind MUSTER_HTTP_BIND http.bind',
      '--http-insecure MUSTER_HTTP_INSECURE http.insecure',
      '--http-allow-writes MUSTER_HTTP_ALLOW_WRITES http.allowWrites',
      '--http-token-file MUSTER_HTTP_TOKEN_FILE http.tokenFile',
      '--http-session-key-file MUSTER_HTTP_SESSION_KEY_FILE http.sessionKeyFile',
      '--http-oidc-issuer MUSTER_HTTP_OIDC_ISSUER http.oidc.issuer',
      '--http-oidc-audience MUSTER_HTTP_OIDC_AUDIENCE http.oidc.audience',
      '--http-oidc-jwks MUSTER_HTTP_OIDC_JWKS http.oidc.jwks',
      '--http-oidc-write-scope MUSTER_HTTP_OIDC_WRITE_SCOPE http.oidc.writeScope',
      '--http-oidc-clock-tolerance MUSTER_HTTP_OIDC_CLOCK_TOLERANCE http.oidc.clockTolerance',
      '--http-tls-cert MUSTER_HTTP_TLS_CERT http.tls.cert',
      '--http-tls-key MUSTER_HTTP_TLS_KEY http.tls.key',
      '--http-cors-origin MUSTER_HTTP_CORS_ORIGINS http.corsOrigins',
      '--http-trusted-proxy MUSTER_HTTP_TRUSTED_PROXIES http.trustedProxies',
      '--http-base-path MUSTER_HTTP_BASE_PATH http.basePath',
      '--http-rate MUSTER_HTTP_RATE http.rate',
      '--http-burst MUSTER_HTTP_BURST http.burst',
      '--http-readers-bind MUSTER_HTTP_READERS_BIND http.readersBind',
      '--http-readers-dir MUSTER_HTTP_READERS_DIR http.readersDir',
      '--metrics-bind MUSTER_METRICS_BIND metrics.bind',
      '--metrics-members MUSTER_METRICS_MEMBERS metrics.members',
      '--metrics-labels MUSTER_METRICS_LABELS metrics.labels',
      '--api-endpoint MUSTER_API_ENDPOINT cluster.apiEndpoint',
      '--api-ca-file MUSTER_API_CA_FILE cluster.apiCaFile',
      '--api-tls-server-name MUSTER_API_TLS_SERVER_NAME cluster.apiTlsServerName',
      '--api-check-url MUSTER_API_CHECK_URL cluster.apiCheckUrl',
      '--api-token-file MUSTER_API_TOKEN_FILE cluster.apiTokenFile',
      '--api-port MUSTER_API_PORT cluster.apiPort',
      '--has-auth-server MUSTER_HAS_AUTH_SERVER cluster.hasAuthServer',
      '--auth-url MUSTER_AUTH_URL cluster.authUrl',
      '--auth-public-url MUSTER_AUTH_PUBLIC_URL cluster.authPublicUrl',
      '--service-url MUSTER_SERVICE_URL cluster.serviceUrl',
      '--service-check-url MUSTER_SERVICE_CHECK_URL cluster.serviceCheckUrl',
      '--service-check-host MUSTER_SERVICE_CHECK_HOST cluster.serviceCheckHost',
      '--service-check-header MUSTER_SERVICE_CHECK_HEADERS cluster.serviceCheckHeaders',
      '--service-check-verify MUSTER_SERVICE_CHECK_VERIFY cluster.serviceCheckVerify',
      '--service-public-check MUSTER_SERVICE_PUBLIC_CHECK cluster.servicePublicCheck',
      '--service-tolerance MUSTER_SERVICE_TOLERANCE cluster.serviceTolerance',
      '--service-maintenance MUSTER_SERVICE_MAINTENANCE cluster.serviceMaintenance',
      '--prefer MUSTER_PREFER cluster.prefer',
      '--check-last-known MUSTER_CHECK_LAST_KNOWN cluster.checkLastKnown',
      '--label MUSTER_LABELS cluster.labels',
      '--annotation MUSTER_ANNOTATIONS cluster.annotations',
      '--policy-key MUSTER_POLICY_KEYS policy.keys',
      '--data-dir MUSTER_DATA_DIR dataDir',
      '--state-secret MUSTER_STATE_SECRET stateSecret',
      '--state-token-file MUSTER_STATE_TOKEN_FILE stateTokenFile',
      '--overrides-file MUSTER_OVERRIDES_FILE overridesFile',
      '--drain-timeout MUSTER_DRAIN_TIMEOUT drainTimeout',
      '--log-level MUSTER_LOG_LEVEL log.level',
      '--log-format MUSTER_LOG_FORMAT log.format',
    ]);
  });
});

describe('the command-line flags', () => {
  const program = new Command();
  registerAgent(program);
  const options = program.commands[0]?.options ?? [];

  it('include --config and one for every setting', () => {
    const others = ['--print-config', '--record'];
    expect(options.map(({ long }) => long)).toEqual(['--config', ...SETTING_LIST.map(({ flag }) => flag), ...others]);
    expect(options.filter(({ parseArg }) => parseArg !== undefined).map(({ long }) => long)).toEqual([
      '--relay',
      '--join',
      '--http-cors-origin',
      '--http-trusted-proxy',
      '--metrics-labels',
      '--service-check-header',
      '--label',
      '--annotation',
      '--policy-key',
    ]);
    expect(options.map(({ flags }) => flags)).toContain('--gossip-factor <count>');
  });

  it('may be given without a value when they are boolean', () => {
    expect(options.find(({ long }) => long === '--http-insecure')?.optional).toBe(true);
    expect(configOf({ flags: { httpInsecure: true } }).http.insecure).toBe(true);
    expect(configOf({ flags: { httpInsecure: 'false' } }).http.insecure).toBe(false);
  });
});
