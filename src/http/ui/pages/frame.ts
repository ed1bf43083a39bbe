import type { UnixMillis } from '../../../base/brands.ts';
import { MEMBERS_PATH } from '../../../fleet/paths.ts';
import type { MembershipPort } from '../../../fleet/port.ts';
import { shownAddress } from '../../../fleet/relays.ts';
import { shownTime } from './time.ts';

/**
 * Data for the parts that all pages share.
 *
 * @param version of Muster
 */
export function frame(port: MembershipPort, now: UnixMillis, version: string) {
  const { mesh, nodeId } = port;
  return { mesh, nodeId, nodeHref: memberHref(nodeId), version, time: shownTime(now, now), notices: notices(port) };
}

/**
 * The path of a member's page. Undefined for the ids `.` and `..`, which browsers resolve as relative paths even if they are
 * percent-encoded.
 */
export function memberHref(id: string): string | undefined {
  return id === '.' || id === '..' ? undefined : `${MEMBERS_PATH}${encodeURIComponent(id)}`;
}

/** An id without bidirectional control characters, for places such as titles, where markup cannot isolate it from the surrounding text. */
export function plainName(id: string): string {
  return id.replaceAll(/[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, '');
}

/** A problem that affects the whole memberlist, and what to do about it. */
interface Notice {
  readonly what: string;
  readonly advice: string;
}

/** Notices for the top of a page. */
function notices(port: MembershipPort): readonly Notice[] {
  const { isolated, leaving, firstRoundTried, waitingFor, duplicateIds, linkedRelays } = port.status();
  const paths =
    linkedRelays === undefined
      ? 'its gossip port can be reached from the others, and theirs from here'
      : 'its relays are up, and can be reached from here';
  return [
    ...(leaving
      ? [{ what: 'This node is leaving the mesh.', advice: 'Look at the page of another one from now on.' }]
      : []),
    ...(isolated
      ? [
          {
            what: 'This node is isolated: it hears from no other, so what it shows may be old.',
            advice: `See whether ${paths}. "muster doctor" on its host checks this, and its certificate.`,
          },
        ]
      : []),
    ...(waitingFor.length > 0
      ? [
          {
            what: `This node is alone and still waiting for ${waitingFor.join(', ')}.`,
            advice: 'See whether an agent of this mesh listens there. It is tried again until it answers.',
          },
        ]
      : []),
    ...duplicateIds.map(({ id, addresses }) => ({
      what: `Two live agents use the id ${id}, at ${addresses.map(shownAddress).join(' and ')}. The list shows one of them.`,
      advice: 'Give one of the two another --node-id, or its own file of "muster invite".',
    })),
    ...port
      .warnings()
      .map((what) => ({ what, advice: '"muster doctor" on the host of this node shows whether it is solved.' })),
    ...(firstRoundTried || leaving
      ? []
      : [{ what: 'This node has only just started.', advice: 'The list is whole once it has asked the others.' }]),
  ];
}
