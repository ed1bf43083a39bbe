import { expect, it } from 'vitest';
import { supervisorSettings } from '../../../../src/node/supervisor/settings.ts';
import { configOf, problemsOf } from './inputs.ts';

it.each(['10.0.3.7', 'Muster.example.com', 'node_1', '[2001:db8::7]'])('--join %s takes the default port', (host) => {
  expect(configOf({ env: { MUSTER_JOIN: host } })).toEqual(configOf({ env: { MUSTER_JOIN: `${host}:7946` } }));
});

it.each(['7946', ':7946', 'a:', '10.0.3', '::1:7946', 'http://a', 'a.outbound.invalid'])(
  '--join refuses %s',
  (text) => {
    expect(problemsOf({ env: { MUSTER_JOIN: text } })).toMatchObject([{ code: 'MUSTER_CONFIG_VALUE' }]);
  },
);

it.each(['GOSSIP', 'HTTP'])('a bind of :PORT for %s is a wildcard, and has its guard', (server) => {
  const [bind, allowed] = [`MUSTER_${server}_BIND`, { [`MUSTER_${server}_INSECURE`]: 'true' }];
  expect(problemsOf({ env: { [bind]: ':7000' } })).toMatchObject([{ code: `MUSTER_CONFIG_${server}_OPEN` }]);
  const [short, long] = [':7000', '[::]:7000'].map((text) => configOf({ env: { ...allowed, [bind]: text } }));
  expect(short).toEqual(long);
});

it.each([':', '::7000', '::1', ':70000', '7000'])('a bind of %s is refused', (text) => {
  expect(problemsOf({ env: { MUSTER_HTTP_BIND: text } })).toMatchObject([{ code: 'MUSTER_CONFIG_VALUE' }]);
});

it('the supervisor reads a bind of :PORT as the agent does', () => {
  expect(supervisorSettings(['--metrics-bind', ':7000'], {}).metrics[0]).toEqual({ host: '::', port: 7000 });
});
