import { describe, expect, it } from 'vitest';
import { SESSION_KEY_FILE, type SessionKeys, Sessions } from '../../../../src/http/access/sessions.ts';

const OLD = 'old-'.padEnd(43, '0123456789');
const NEW = 'new-'.padEnd(43, '0123456789');

function sessionsWith(...current: SessionKeys) {
  const keys = { current };
  const sessions = new Sessions(() => 0, keys);
  return {
    keys,
    sessions,
    logIn: (): string => sessions.begin({ kind: 'jwt', rights: 'read' }).cookie,
    accepts: (cookie: string): boolean => sessions.read(cookie, undefined) !== undefined,
  };
}

describe('session keys', () => {
  it('open a cookie that an earlier build has sealed, and not a changed one', () => {
    const cookie =
      '_0f9Fa64jsZ9HtzbpNHwTHAgn0V4gv2tmaKVAtIuAO0WPDtvnSu8OrOQuhM6CGrQaoJvCTgPz-IhPk1YRD9RK9vtmL7DC8_3llGPS8DX8kBOTAyHDEiU5PhGRfHR86fyVgrvI-2rMTaBOFM5zEY';
    expect(sessionsWith(NEW, OLD).sessions.read(cookie, undefined)).toMatchObject({
      rights: 'read',
      expiresAt: 28_800_000,
    });
    expect(sessionsWith(NEW, OLD).accepts(`${cookie.slice(0, 30)}${cookie.slice(34)}`)).toBe(false);
  });

  it('let another process with the same key read a session, and no other', () => {
    const cookie = sessionsWith(OLD).logIn();
    expect(sessionsWith(OLD).accepts(cookie)).toBe(true);
    expect(sessionsWith(NEW).accepts(cookie)).toBe(false);
    expect(new Sessions(() => 0).read(cookie, undefined)).toBeUndefined();
  });

  it('rotate: the first key encrypts, and all are accepted', () => {
    const { keys, logIn, accepts } = sessionsWith(OLD);
    const before = logIn();
    keys.current = [NEW, OLD];
    const cookies = [before, logIn()];
    expect(cookies.map(accepts)).toEqual([true, true]);
    keys.current = [NEW];
    expect(cookies.map(accepts)).toEqual([false, true]);
  });

  it('end a session of a former key at its logout', () => {
    const { keys, sessions, logIn, accepts } = sessionsWith(OLD);
    const cookie = logIn();
    keys.current = [NEW, OLD];
    const session = sessions.read(cookie, undefined);
    if (session === undefined) throw new Error('the session is refused');
    sessions.end(session);
    expect(accepts(cookie)).toBe(false);
  });
});

describe('the session key file', () => {
  it('may have comments, spaces, a byte order mark and CRLF', () => {
    expect(SESSION_KEY_FILE.parse(`\uFEFF# new\r\n ${NEW} \r\n\r\n${OLD}`)).toEqual({ ok: true, value: [NEW, OLD] });
  });

  it.each([
    ['# none', 'it has no key'],
    [`${OLD}\n${NEW.slice(1)}`, 'line 2: must be 43 to 512 visible characters without spaces'],
    [`${OLD} ${NEW}`, 'line 1: must be 43 to 512 visible characters without spaces'],
    [`${OLD}\n`.repeat(9), 'line 9: the file may have at most 8 keys'],
  ])('is refused without printing a key: %.20j', (text, error) => {
    expect(SESSION_KEY_FILE.parse(text)).toEqual({ ok: false, error });
  });
});
