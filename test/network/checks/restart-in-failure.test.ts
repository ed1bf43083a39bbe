import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { nginxSites, PUBLIC_CHECK } from '../lab/nginx-sites.ts';
import { type SitePod, stopPods } from '../lab/site.ts';
import { WATCH_MS } from '../lab/site-reader.ts';

const FAILURE = 'DEGRADED NOT_READY since before the restart';

/** Each old pod has seen the failure begin at its own moment, and the record may have either. */
async function primaryAt({ agent }: SitePod, restartAt: number): Promise<string> {
  const members = (await (await agent.get(MEMBERLIST)).json()) as readonly {
    id: string;
    health: string;
    service?: { status: string; since?: string };
  }[];
  const { health, service } = members.find(({ id }) => id === 'primary') ?? {};
  const since = Date.parse(service?.since ?? '') < restartAt ? 'before the restart' : service?.since;
  return `${health} ${service?.status} since ${since}`;
}

async function shownDuring(pod: SitePod, restartAt: number, work: Promise<unknown>): Promise<readonly string[]> {
  const seen = new Set<string>();
  const ended = work.then(async () => delay(WATCH_MS, true));
  do seen.add(await primaryAt(pod, restartAt));
  while (!(await Promise.race([ended, delay(100, false)])));
  return [...seen];
}

test.for(['server', 'ingress'])(
  'restart: new pods whose %s is still broken keep the member DEGRADED, and the start of the failure',
  async (broken, context) => {
    const { primary, standby, nginx, serveFrom, replace } = await nginxSites(context, [PUBLIC_CHECK]);
    const [peer] = standby.pods;
    if (broken === 'ingress') nginx.respondWith(404);
    else for (const pod of primary.pods) pod.status = 503;
    await eventually({
      what: 'the peer shows the failure',
      deadlineMs: START_MS,
      read: async () => primaryAt(peer, Date.now()),
      until: (shown) => shown === FAILURE,
    });
    const restartAt = Date.now();

    const rolledOut = replace(0).then(async () => replace(1));
    expect(await shownDuring(peer, restartAt, rolledOut)).toEqual([FAILURE]);

    // Without a sibling, only the peer can report the failure. The member may be suspected or dead until the pods are
    // back.
    await stopPods(primary.pods, 'SIGKILL');
    const flags = [...primary.flags, `--join=${standby.address}`, '--label=release=new'];
    const restarted = primary.site.startBoth(primary.key, flags, primary.pods[0].status).then(serveFrom);
    const shown = await shownDuring(peer, restartAt, restarted);
    expect(shown.filter((each) => !/^(?:SUSPECTED|FAILED) /.test(each))).toEqual([FAILURE]);
    await peer.agent.waitFor((all) => all.some(({ state }) => 'release' in state.labels), START_MS, 'the new pods');
    expect(await primaryAt(peer, restartAt)).toBe(FAILURE);
  },
);
