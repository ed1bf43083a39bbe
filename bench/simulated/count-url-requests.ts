import { serviceUrlOf } from '../../sim/engine/identity.ts';
import { WAN } from '../../sim/engine/latency.ts';
import { EPOCH } from '../../sim/engine/node-clock.ts';
import { directTransport } from '../../sim/engine/transport.ts';
import { World } from '../../sim/engine/world.ts';
import { apply } from '../../sim/faults/apply.ts';
import { unixMillis } from '../../src/base/brands.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../src/gossip/contract/config.ts';
import { encodeMetadata } from '../../src/wire/metadata.ts';
import { withReplicaNotes } from '../../src/wire/replica-notes.ts';

// Counts the requests that one failing server gets from a simulated mesh with one agent in each other cluster
// (bench/README.md).

const CLUSTERS = 300;
const PODS = ['app1', 'app2'];
const MINUTE_MS = 60_000;
const TOGGLE_MS = 2_000;

function failPods(world: World): void {
  for (const host of PODS) {
    apply(world, { kind: 'replica', host, sidecar: {} }, { join: ['n0:7946'] });
    world.setServer(host, 'ready');
  }
  world.runUntil(45_000);
  for (const host of PODS) world.setServer(host, 'failing');
}

/** The member `n0` keeps publishing `READY`, although its URL returns 503. No sidecar would do that. */
function toggle(world: World, what: 'question' | 'URL'): void {
  const host = world.host('n0');
  world.ingress.add(host);
  world.setService(host.name, 'failing');
  world.runUntil(5_000);
  const publish = (id: number): void => {
    const ready = encodeMetadata({
      apiEndpoint: '',
      apiPort: 6443,
      labels: {},
      service: { status: 'READY', since: unixMillis(EPOCH), message: '' },
      serviceUrl: `${serviceUrlOf(host)}/${what === 'URL' ? id : ''}`,
    });
    const questions = what === 'URL' || id % 2 === 0 ? [{ topic: 'service' as const, id, fields: [] }] : [];
    world.send(host.name, { kind: 'metadataChanged', metadata: withReplicaNotes(ready, { replaced: [], questions }) });
    world.at(world.now + TOGGLE_MS, () => publish(id + 1));
  };
  publish(0);
}

function count(name: string, minutes: number, fail: (world: World) => void): void {
  const world = new World({ seed: 1, config: DEFAULT_GOSSIP_CONFIG, latency: WAN, transport: directTransport });
  for (let index = 0; index < CLUSTERS; index += 1) world.addHost(`n${index}`);
  world.startFormed();
  fail(world);
  const start = world.now;
  const times: number[] = [];
  world.ingress.listen(() => times.push(world.now - start));
  world.runUntil(start + minutes * MINUTE_MS);
  const per = (ms: number): number[] =>
    Array.from(
      { length: (minutes * MINUTE_MS) / ms },
      (_, slot) => times.filter((at) => Math.floor(at / ms) === slot).length,
    );
  const peak = Math.max(...per(1_000));
  process.stdout.write(`${name}: ${per(MINUTE_MS).join(', then ')} requests a minute, ${peak} in the busiest second\n`);
}

count('the server fails', 1, failPods);
for (const what of ['question', 'URL'] as const) count(`it toggles its ${what}`, 2, (world) => toggle(world, what));
