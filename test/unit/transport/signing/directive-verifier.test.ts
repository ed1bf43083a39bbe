import { describe, expect, test } from 'vitest';
import { millis, nodeId } from '../../../../src/base/brands.ts';
import type { Input } from '../../../../src/gossip/contract/input.ts';
import type { Directive } from '../../../../src/store/directive.ts';
import { DirectiveSet } from '../../../../src/store/directive-set.ts';
import { DirectiveVerifier } from '../../../../src/transport/signing/directive-verifier.ts';
import { MESH, PolicyAuthor } from '../../../helpers/directives/policy-author.ts';

const author = new PolicyAuthor();
const VALID = author.sign('alice');
const FORGED = { ...VALID, name: 'forged' };

function setUp(held: readonly Directive[] = []) {
  const clock = { now: 0 };
  const refusals: string[] = [];
  const verifier = new DirectiveVerifier({
    trust: () => ({ mesh: MESH, keys: [author.publicKey] }),
    held: () => new DirectiveSet(held),
    refused: (reason) => refusals.push(reason),
    verified: () => undefined,
    monotonic: () => millis(clock.now),
    patience: 500,
  });
  const send = (source: string, items: readonly Directive[]): Input | Promise<Input> => {
    const message = { source: nodeId(source), mesh: MESH, delta: [], directives: { items } };
    return verifier.screen({ kind: 'diffAnswered', exchange: 1, message });
  };
  return { clock, refusals, send };
}

const passing = (...items: readonly Directive[]) => ({ message: { directives: { items } } });

describe('the verification of directives', () => {
  test('a known one passes at once, with the signature that the node holds', () => {
    const { send } = setUp([VALID]);
    expect(send('peer', [{ ...VALID, signature: new Uint8Array(64) }])).toMatchObject(passing(VALID));
  });

  test('an older one passes, so that the core can tell why a peer with other keys differs', async () => {
    const older = author.sign('alice', { version: 1 });
    expect(await setUp([VALID]).send('peer', [older])).toMatchObject(passing(older));
  });

  test('forged ones cost one batch a second, and other peers are not affected', async () => {
    const { clock, refusals, send } = setUp();
    const flood = Array.from({ length: 256 }, () => FORGED);
    await Promise.all(Array.from({ length: 50 }, async () => send('liar', flood)));
    expect(refusals).toHaveLength(16);
    expect(send('liar', [VALID])).toMatchObject(passing());
    expect(await send('honest', [VALID])).toMatchObject(passing(VALID));
    clock.now = 1_000;
    expect(await send('liar', [VALID])).toMatchObject(passing(VALID));
  });

  test('at most 16 messages of a peer wait, and 64 of all', async () => {
    const { send } = setUp();
    const waiting = (sourceOf: (at: number) => string): readonly Promise<Input>[] =>
      Array.from({ length: 100 }, (_, at) => ({ sent: send(sourceOf(at), [VALID]) })).flatMap(({ sent }) =>
        sent instanceof Promise ? [sent] : [],
      );
    expect(await Promise.all(waiting(() => 'peer'))).toHaveLength(16);
    expect(await Promise.all(waiting((at) => `peer-${at}`))).toHaveLength(64);
  });

  test('a message that has waited for half a deadline goes on without its directives', async () => {
    const { clock, send } = setUp();
    const screened = send('peer', [VALID]);
    clock.now = 500;
    expect(await screened).toMatchObject(passing());
  });
});
