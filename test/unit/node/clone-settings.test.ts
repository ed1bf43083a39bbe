import { expect, it } from 'vitest';
import { cloneSettingsOf } from '../../../src/node/clone-settings.ts';
import { configOf } from '../platform/config/inputs.ts';

const NAMED = {
  MUSTER_GOSSIP_INSECURE: 'true',
  MUSTER_GOSSIP_BIND: '10.0.3.7:7946',
  MUSTER_GOSSIP_ADVERTISE: 'eu.example.com:7946',
};
const ASKS_FIRST = { checksAddress: true, startsFollowing: true };

it.each([
  ['a host with a name asks before it publishes', {}, ASKS_FIRST],
  ['so does one that advertises another port', { MUSTER_GOSSIP_ADVERTISE: '10.0.3.7:7947' }, ASKS_FIRST],
  [
    'a host at its own IP address starts at once',
    { MUSTER_GOSSIP_ADVERTISE: '10.0.3.7:7946' },
    { checksAddress: true },
  ],
  ['a pod never asks', { KUBERNETES_SERVICE_HOST: '10.96.0.1' }, {}],
  ['nor does a replica', { MUSTER_REPLICATED: 'true' }, {}],
])('the check for clones: %s', (_, env, settings) => {
  expect(cloneSettingsOf(configOf({ env: { ...NAMED, ...env } }))).toEqual(settings);
});
