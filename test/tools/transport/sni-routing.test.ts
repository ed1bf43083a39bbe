import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { formed, joinCauses, namedAgents } from '../../helpers/node/named-agents.ts';
import { type Haproxy, startHaproxy } from '../../helpers/transport/haproxy.ts';

const IDS = ['eu', 'us', 'ap'];

let router: Haproxy<never>;
/** Those of the agents, and last that of the router. */
let ports: readonly number[];

/** Runs the configuration of the guide, with names and ports of this test. */
beforeAll(async () => {
  ports = await reservePorts(IDS.length + 1);
  const configuration = await readFile('examples/gateway/haproxy.cfg', 'utf8');
  router = await startHaproxy(
    {},
    configuration
      // The helper has its own, and two would log each line twice.
      .replace(/^(?:#.*\n)*global\n.*\n/, '')
      .replace(':443', `127.0.0.1:${ports.at(-1)}`)
      .replaceAll('.example.com', '.test')
      .replaceAll(/10\.0\.(\d)\.7:\d+/g, (_, number) => `127.0.0.1:${ports[Number(number) - 1]}`),
  );
});

afterAll(async () => router.stop());

const publicOf = (id: string): string => `${id}.test:${ports.at(-1)}`;

function behindRouter(id: string, ...join: readonly string[]): readonly string[] {
  const bind = `127.0.0.1:${ports[IDS.indexOf(id)]}`;
  return ['--gossip-bind', bind, '--gossip-advertise', publicOf(id), '--join', join.map(publicOf).join()];
}

describe('SNI routing: behind one port of haproxy', () => {
  test('three agents form a mesh by their names, recognise themselves, and reconnect to one that was dead', async () => {
    const { start, envOf } = namedAgents();
    const [eu, us, ap] = await Promise.all([
      start('eu', behindRouter('eu', ...IDS)),
      start('us', behindRouter('us', ...IDS)),
      start('ap', behindRouter('ap', ...IDS)),
    ]);
    await formed(eu, us, ap);
    expect((await eu.memberlist()).map(({ address }) => address)).toEqual(IDS.toSorted().map(publicOf));
    for (const code of ['WRONG_PEER', 'DUPLICATE_ID']) {
      expect([eu, us, ap].flatMap((agent) => agent.logged(code))).toEqual([]);
    }

    const env = {
      ...(await envOf('eu')),
      MUSTER_HTTP_BIND: eu.http,
      MUSTER_GOSSIP_BIND: `127.0.0.1:${ports[0]}`,
      MUSTER_GOSSIP_ADVERTISE: publicOf('eu'),
      MUSTER_JOIN: IDS.map(publicOf).join(),
    };
    const { stdout } = await runMuster(['doctor'], { env });
    expect(stdout.match(/\w+ at \S+: connections work in both directions/g)?.toSorted()).toEqual(
      ['ap', 'us'].map((id) => `${id} at ${publicOf(id)}: connections work in both directions`),
    );

    ap.kill('SIGKILL');
    await eu.waitFor((members) => members[0]?.peerState === 'DEAD', HANG_MS, 'ap is dead');
    await formed(eu, us, await start('ap', behindRouter('ap')));
  });

  test('muster join reaches an agent by its name', async () => {
    const { start } = namedAgents();
    const [eu, us, ap] = await Promise.all([
      start('eu', behindRouter('eu', 'eu')),
      start('us', behindRouter('us', 'ap')),
      start('ap', behindRouter('ap')),
    ]);
    expect(await (await eu.get('/readyz')).json()).toEqual({ status: 'ready' });
    expect(await runMuster(['join', publicOf('ap')], { env: { MUSTER_HTTP: eu.http } })).toMatchObject({ code: 0 });
    await formed(eu, us, ap);
  });

  test('a replica looks for siblings at its advertised name', async () => {
    const before = router.log().length;
    await namedAgents().start('us', [...behindRouter('us'), '--replicated']);
    const read = (): string => router.log().slice(before);
    // The log has a line when a connection ends: each handshake with a sibling replaces the former connection.
    await eventually({ what: 'three connections', read, until: (log) => log.split(' us/agent ').length > 3 });
    expect(read()).not.toContain('<NOSRV>');
  });

  test('JOIN_FAILED has a cause for a name that the router does not know', async () => {
    const eu = await namedAgents().start('eu', behindRouter('eu', 'typo'));
    expect(await joinCauses(eu)).toEqual([
      expect.stringMatching(`^typo.test@127.0.0.1:${ports.at(-1)}: .*(?:balancer|router)`),
    ]);
  });
});
