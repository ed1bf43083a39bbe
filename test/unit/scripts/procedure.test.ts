import { expect, test } from 'vitest';
import { procedure } from '../../helpers/general/procedure.ts';

function stepsOf(...names: readonly string[]) {
  const ran: string[] = [];
  const tests = new Map<string, () => Promise<void>>();
  const step = procedure((name, body) => void tests.set(name, body));
  for (const name of names) {
    step(name, () => {
      ran.push(name);
      if (name === 'broken') throw new Error('the cause');
    });
  }
  return { ran, run: async (name: string) => tests.get(name)?.() };
}

test('a step of a procedure first runs those before it that have not run', async () => {
  const { ran, run } = stepsOf('a', 'b', 'c', 'd');
  await run('a');
  await run('c');
  expect(ran).toEqual(['a', 'b', 'c']);
});

test('after a failed step the later ones fail without running, and name it', async () => {
  const { ran, run } = stepsOf('broken', 'later');
  await expect(run('broken')).rejects.toThrow('the cause');
  await expect(run('later')).rejects.toThrow('the step "broken" has failed');
  expect(ran).toEqual(['broken']);
});

test('the tag of a step applies to all later steps', () => {
  const tagged: unknown[] = [];
  const step = procedure((_name, _body, { tags }) => void tagged.push(tags));
  for (const options of [undefined, { tags: 'full' } as const, undefined]) step('any', () => undefined, options);
  expect(tagged).toEqual([undefined, 'full', 'full']);
});
