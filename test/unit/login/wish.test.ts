import { describe, expect, it } from 'vitest';
import { WISH } from '../../../src/auth/identity/wish.ts';
import { notGranted, unknownWish, type WishFlags, wishOf } from '../../../src/login/wish.ts';

describe('the flags of muster login that choose grants', () => {
  it.each<[WishFlags, object]>([
    [{}, {}],
    [
      { role: ['view', 'view'], for: '1.5h' },
      { role: 'view', period: '1.5h' },
    ],
    [{ role: ['view', 'system:monitoring'] }, { roles: ['view', 'system:monitoring'] }],
    [
      { role: ['admin'], reason: ' INC-12: Zürich ' },
      { role: 'admin', reason: 'INC-12: Zürich' },
    ],
    [
      { role: ['admin'], reason: '🔥'.repeat(256) },
      { role: 'admin', reason: '🔥'.repeat(256) },
    ],
  ])('sends only the fields that are needed, which the server accepts: %#', (flags, body) => {
    const wish = wishOf(flags);
    expect(wish.ok && JSON.parse(JSON.stringify(wish.value))).toStrictEqual(body);
    expect(WISH.parse(body)).toEqual(body);
  });

  it.each<[WishFlags, string]>([
    [{ role: [''] }, '--role: must be the name of a ClusterRole, got ""'],
    [{ role: ['view,edit'] }, 'repeat --role for several'],
    [{ role: ['\u001B[2Jview'] }, 'got "\\u{1b}[2Jview"'],
    [{ role: Array.from({ length: 21 }, (_, at) => `role-${at}`) }, 'at most 20 times'],
    [{ for: '30' }, '--for: must be a duration of at least 10m, such as 30m or 8h, got "30"'],
    [{ for: '9m59s' }, 'at least 10m'],
    [{ reason: 'INC-12' }, '--reason: needs --role'],
    [{ reason: ' ' }, '--reason: must not be empty'],
    [{ reason: 'a\nb' }, '--reason: must be one line'],
    [{ reason: 'a'.repeat(257) }, 'at most 256 characters, got 257'],
  ])('refuses invalid ones: %#', (flags, message) => {
    expect(wishOf(flags)).toEqual({ ok: false, error: expect.stringContaining(message) });
  });

  it('names the roles that no cluster grants', () => {
    expect(notGranted('acme', {})).toBe('no cluster of acme lets you sign in');
    expect(notGranted('acme', { role: 'edit' })).toBe('no cluster of acme lets you sign in as edit');
    expect(notGranted('acme', { roles: ['edit', 'admin'] })).toBe(
      'no cluster of acme lets you sign in as edit or admin',
    );
  });

  it('explains only the refusal of a field that an earlier release does not know', () => {
    const wish = { roles: ['view', 'edit'], reason: 'INC-12' };
    const unknown = { status: 400, message: 'the body: Unrecognized keys: "roles", "reason"' };
    expect(unknownWish(wish, unknown)).toContain(
      'earlier release, which does not take more than one --role or --reason',
    );
    expect(unknownWish(wish, { status: 400, message: 'The role edit needs a reason' })).toBeUndefined();
    expect(unknownWish({ role: 'view' }, unknown)).toBeUndefined();
  });
});
