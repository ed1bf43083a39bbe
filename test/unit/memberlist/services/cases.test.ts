/**
 * Plays the texts in `cases`. A case begins with `# title`. Each of its lines has inputs, separated by commas, and
 * perhaps `-> text`, which the last input must print. An input is a key of `OF_AGENT`, or a member's id and a key of
 * `OF_MEMBER`, followed by its argument.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { judgedJson } from '../../../../src/memberlist/json/memberlist-json.ts';
import { outageLines, outagesJson } from '../../../../src/memberlist/json/outage-text.ts';
import { type Behaviour, NOT_READY, READY, Rig, type STATES } from '../rig.ts';

const FOLDER = `${import.meta.dirname}/cases`;

const OF_AGENT: Record<string, (rig: Rig, argument: string) => unknown> = {
  /** Prints the members that have led the list one after the other. */
  wait: (rig, seconds) => rig.run(Number(seconds)),
  list: (rig) => rig.order().join(' '),
  /** Prints the members whose entry has the mark `heldBack`. */
  holds: (rig) =>
    rig.list
      .services(rig.query)
      .services.flatMap(({ id, heldBack }) => (heldBack ? id : []))
      .join(' ') || 'none',
  reports: (rig) => rig.reports.map(({ id, kind }) => `${id} ${kind}`).join('; ') || 'none',
  isolated: (rig, state) => Object.assign(rig.status, { isolated: state === 'on' }),
  stalled: (rig, state) => Object.assign(rig.status, { stalled: state === 'on' }),
  silent: (rig, state) => Object.assign(rig, { isSilent: state === 'on' }),
  offline: (rig, state) => Object.assign(rig, { isIsolated: state === 'on' }),
};

const OF_MEMBER: Record<string, (rig: Rig, id: string, argument: string) => unknown> = {
  is: (rig, id, state) => rig.change(id, {}, state as keyof typeof STATES),
  returns: (rig, id, reply) => Object.assign(rig.urls, { [id]: Number(reply) || (reply as Behaviour) }),
  moves: (rig, id, serviceUrl) => rig.change(id, { serviceUrl }),
  passes: (rig, id) => rig.change(id, { service: READY }),
  warns: (rig, id, message) => rig.change(id, { service: { ...READY, message } }),
  withdraws: (rig, id) => rig.change(id, { service: undefined }),
  fails: (rig, id, message) => rig.change(id, { service: { ...NOT_READY.service, message } }),
  closes: (rig, id, serviceMaintenance) => rig.change(id, { serviceMaintenance }),
  opens: (rig, id) => rig.change(id, { serviceMaintenance: undefined }),
  /** Starts a signed maintenance, or without a reason ends it. */
  signed: (rig, id, reason) => {
    rig.maintenances = new Map(reason === '' ? [] : [[nodeId(id), reason]]);
    rig.list.update();
  },
  /** Prints the member's category, the status of its service, and the cause. */
  row: (rig, id) => {
    const { category, service } =
      rig.list.port
        .members()
        .map(judgedJson)
        .find((each) => each.id === id) ?? {};
    return [`${category} ${service?.status}`, ...(service?.cause === undefined ? [] : [service.cause])].join(': ');
  },
  history: (rig, id) => {
    const { members, until } = rig.history.read();
    const lines = outageLines(outagesJson(id, members.get(id) ?? { since: 0, periods: [] }, until));
    return lines.map(({ name, length, cause }) => `${name} (${length}): ${cause}`).join('; ') || 'none';
  },
};

/** Returns the lines of a case with what they have printed. `mesh` starts afresh, with the preferred members first. */
function play(lines: readonly string[]): readonly string[] {
  let rig = new Rig();
  const take = (input: string): unknown => {
    const [first = '', ...rest] = input.split(' ');
    const [second = '', ...argument] = rest;
    if (first === 'mesh') return (rig = new Rig(rest));
    if (first in OF_AGENT) return OF_AGENT[first]?.(rig, rest.join(' '));
    if (second in OF_MEMBER) return OF_MEMBER[second]?.(rig, first, argument.join(' '));
    throw new Error(`unknown input "${input}"`);
  };
  return lines.map((line) => {
    const [inputs = '', expected] = line.split(' -> ');
    const printed = inputs.split(', ').map(take).at(-1);
    return expected === undefined ? line : `${inputs} -> ${String(printed)}`;
  });
}

describe.each(readdirSync(FOLDER))('%s', (file) => {
  const cases = readFileSync(`${FOLDER}/${file}`, 'utf8').split(/^# /m).slice(1);
  it.each(cases.map((text) => text.trim().split('\n')).map(([title, ...lines]) => [title, lines] as const))(
    '%s',
    (_, lines) => {
      expect(lines.join()).toContain(' -> ');
      expect(play(lines)).toEqual(lines);
    },
  );
});
