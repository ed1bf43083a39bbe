import type { Random } from '../../src/base/random.ts';
import { shuffle } from '../../src/base/random.ts';
import { WORLD } from '../engine/latency.ts';
import { Expected, parsePercent, type Words } from './words.ts';

/** A host: `n7`, `half` (the last host of the first half), `last`, or the name of a host that the scenario adds. */
export type HostPlace = string;

/** Hosts that are the same in every run with the same number of nodes. */
export type FixedTerm =
  | { readonly kind: 'one'; readonly place: HostPlace }
  /** A range includes both ends. */
  | { readonly kind: 'range'; readonly from: HostPlace; readonly to: HostPlace }
  | { readonly kind: 'all' }
  /** The hosts of a region of the network `world`. Hosts are assigned to regions in turn. */
  | { readonly kind: 'region'; readonly region: string };

export type HostTerm =
  | FixedTerm
  /** Hosts that are drawn again each time, from the run's seed: one, or a percentage. */
  | { readonly kind: 'draw'; readonly percent: number | 'one'; readonly of: FixedTerm };

/** A set of hosts that adapts to the size of the mesh. */
export type HostSet = readonly HostTerm[];

const ALL: FixedTerm = { kind: 'all' };
/** Letters and a number. No keyword of the grammar has this form. */
const NAME = /^[a-z]{1,20}-?\d{1,6}$/;
const NUMBERED = /^n(\d{1,6})$/;
const PLACES = 'a host such as n3, half or last';
const HOSTS = "hosts, such as n3, n0..half, 'all', 'random' or 30%";

/** Parses a non-empty set of hosts, up to the first word that is not one. `draws`: whether random hosts are allowed. */
export function parseHosts(words: Words, { draws }: { readonly draws: boolean }): HostSet {
  const terms: HostTerm[] = [];
  for (let term = takeTerm(words, draws); term !== undefined; term = takeTerm(words, draws)) terms.push(term);
  if (terms.length === 0) throw new Expected(draws ? HOSTS : HOSTS.replace(", 'random' or 30%", ''), words.next);
  return terms;
}

/** Parses a single host. */
export function parsePlace(words: Words): HostPlace {
  const word = words.take(PLACES);
  if (!isPlace(word)) throw new Expected(PLACES, word);
  return word;
}

function takeTerm(words: Words, draws: boolean): HostTerm | undefined {
  const word = words.next ?? '';
  const fixed = fixedTerm(word);
  if (fixed !== undefined) {
    words.take(HOSTS);
    return fixed;
  }
  const percent = word === 'random' ? 'one' : parsePercent(word);
  if (!draws || percent === undefined) return undefined;
  words.take(HOSTS);
  if (!words.takeIf('of')) return { kind: 'draw', percent, of: ALL };
  const of = words.take(HOSTS);
  const pool = fixedTerm(of);
  if (pool === undefined) throw new Expected('hosts to draw from, such as n1..last', of);
  return { kind: 'draw', percent, of: pool };
}

function fixedTerm(word: string): FixedTerm | undefined {
  if (word === 'all') return ALL;
  if (WORLD.regions.includes(word)) return { kind: 'region', region: word };
  if (isPlace(word)) return { kind: 'one', place: word };
  const [from, to, ...more] = word.split('..');
  if (from === undefined || to === undefined || more.length > 0 || !isOrdered(from) || !isOrdered(to)) return undefined;
  return { kind: 'range', from, to };
}

function isPlace(word: string): boolean {
  return word === 'half' || word === 'last' || NAME.test(word);
}

/** Hosts with other names have no order, so they cannot be the ends of a range. */
function isOrdered(word: string): boolean {
  return word === 'half' || word === 'last' || NUMBERED.test(word);
}

/** The names of these hosts in a mesh of `nodes` nodes, without duplicates, in the order of the terms. */
export function resolveHosts(hosts: HostSet, nodes: number, random: Random): readonly string[] {
  const names = new Set<string>();
  for (const term of hosts) {
    for (const name of term.kind === 'draw' ? drawn(term, nodes, random) : resolveFixed(term, nodes)) names.add(name);
  }
  return [...names];
}

/** The name of a host in a mesh of `nodes` nodes. */
export function resolvePlace(place: HostPlace, nodes: number): string {
  if (place === 'half') return `n${Math.max(0, Math.floor(nodes / 2) - 1)}`;
  return place === 'last' ? `n${nodes - 1}` : place;
}

function resolveFixed(term: FixedTerm, nodes: number): readonly string[] {
  if (term.kind === 'one') return [resolvePlace(term.place, nodes)];
  const isRange = term.kind === 'range';
  const from = isRange ? (numberOf(resolvePlace(term.from, nodes)) ?? 0) : 0;
  const to = isRange ? (numberOf(resolvePlace(term.to, nodes)) ?? 0) : nodes - 1;
  const names: string[] = [];
  for (let number = from; number <= to; number += 1) {
    if (term.kind !== 'region' || WORLD.regions[number % WORLD.regions.length] === term.region)
      names.push(`n${number}`);
  }
  return names;
}

function drawn({ percent, of }: Extract<HostTerm, { kind: 'draw' }>, nodes: number, random: Random): readonly string[] {
  const pool = [...resolveFixed(of, nodes)];
  const count = percent === 'one' ? 1 : Math.round((pool.length * percent) / 100);
  shuffle(pool, random);
  return pool.slice(0, count);
}

/** The places that the terms contain. */
export function placesOf(hosts: HostSet): readonly HostPlace[] {
  return hosts.flatMap((term) => {
    const fixed = term.kind === 'draw' ? term.of : term;
    if (fixed.kind === 'all' || fixed.kind === 'region') return [];
    return fixed.kind === 'one' ? [fixed.place] : [fixed.from, fixed.to];
  });
}

/** The regions that the terms contain. */
export function regionsOf(hosts: HostSet): readonly string[] {
  return hosts.flatMap((term) => {
    const fixed = term.kind === 'draw' ? term.of : term;
    return fixed.kind === 'region' ? [fixed.region] : [];
  });
}

/** The number in a host name such as `n7`, or undefined for other names. */
export function numberOf(place: HostPlace): number | undefined {
  const [, digits] = NUMBERED.exec(place) ?? [];
  return digits === undefined ? undefined : Number(digits);
}
