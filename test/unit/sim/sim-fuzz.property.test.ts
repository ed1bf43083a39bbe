// @module-tag long
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseCase } from '../../../sim/fuzz/parse-case.ts';
import { runCase } from '../../../sim/fuzz/run-case.ts';
import { drawCases } from '../../../sim/fuzz/search.ts';
import { SEED } from '../../helpers/general/seed.ts';

const onceFailed = readFileSync(new URL('once-failed.txt', import.meta.url), 'utf8');

describe('cases that once failed', () => {
  for (const [, note, json = ''] of onceFailed.matchAll(/^# (.+)\n(.+)$/gm)) {
    it(`no longer fails: ${note}`, () => {
      const { failure, excused } = runCase(parseCase(json));
      expect(failure).toBeUndefined();
      expect(excused).toEqual(new Map());
    });
  }
});

describe('simulations with random faults', () => {
  it(`violate no invariant in 34 cases of 3 to 12 nodes (seed ${SEED})`, async () => {
    for (const fuzzCase of await drawCases({ least: 3, most: 12 }, SEED, 34)) {
      const { failure } = runCase(fuzzCase);
      expect(failure, `replay: muster sim fuzz --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });

  it(`violate no invariant in 10 cases with outbound members, with and without certificates (seed ${SEED})`, async () => {
    for (const fuzzCase of await drawCases({ least: 3, most: 9, outbound: 'always' }, SEED, 10)) {
      const { failure } = runCase(fuzzCase);
      expect(failure, `replay: muster sim fuzz --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });

  it(`violate no invariant in 6 cases with outbound replicas and rollouts (seed ${SEED})`, async () => {
    const drawn = await drawCases({ least: 3, most: 5, outbound: 'always', replicas: true }, SEED, 40);
    const withReplicas = drawn.filter(({ actions }) => actions.some(({ action }) => action.kind === 'replica'));
    expect(withReplicas.length).toBeGreaterThanOrEqual(6);
    for (const fuzzCase of withReplicas.slice(0, 6)) {
      const { failure } = runCase(parseCase(JSON.stringify(fuzzCase)));
      expect(failure, `replay: muster sim fuzz --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });

  it(`violate no invariant in 6 cases with fixed and mixed schedules (seed ${SEED})`, async () => {
    for (const fuzzCase of await drawCases(
      { least: 3, most: 6, sidecars: 'sometimes', fixedSchedule: 'always' },
      SEED,
      6,
    )) {
      const { failure } = runCase(fuzzCase);
      expect(failure, `replay: muster sim fuzz --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });

  it(`violate no invariant in 6 cases with the production codec (seed ${SEED})`, async () => {
    for (const fuzzCase of await drawCases({ least: 3, most: 10 }, SEED, 6)) {
      const { failure } = runCase(fuzzCase, { wire: true });
      expect(failure, `replay: muster sim fuzz --wire --case '${JSON.stringify(fuzzCase)}'`).toBeUndefined();
    }
  });
});
