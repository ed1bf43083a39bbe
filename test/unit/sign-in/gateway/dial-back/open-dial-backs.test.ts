import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { OpenDialBacks } from '../../../../../src/sign-in/gateway/dial-back/open-dial-backs.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';

const OWNER = { client: 'store', process: 'first' };
const HOUR_MS = 3_600_000;

function setUp() {
  freeze('setTimeout', 'clearTimeout');
  const open = new OpenDialBacks();
  const dialBack = (owner = OWNER) => {
    const socket = Object.assign(new PassThrough(), { bytesRead: 0 });
    open.add(owner, socket as unknown as Socket);
    return socket;
  };
  open.linkOpened(OWNER);
  return { open, dialBack, quiet: dialBack() };
}

describe('a quiet dial-back', () => {
  it('ends 20 s after the relay has given up its link, unlike those of other processes and members', () => {
    const { open, dialBack, quiet } = setUp();
    open.linkClosed(OWNER, true);
    const others = [
      { ...OWNER, process: 'second' },
      { ...OWNER, client: 'shop' },
    ];
    for (const other of others) open.linkOpened(other);
    const sockets = [quiet, ...others.map((other) => dialBack(other))];
    vi.advanceTimersByTime(20_000);
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
  });

  it('stays if its process links again in time, replaces its link, or closes it to drain', () => {
    const { open, quiet } = setUp();
    open.linkClosed(OWNER, true);
    vi.advanceTimersByTime(19_999);
    open.linkOpened(OWNER);
    vi.advanceTimersByTime(HOUR_MS);
    open.linkOpened(OWNER);
    open.linkClosed(OWNER, true);
    vi.advanceTimersByTime(HOUR_MS);
    open.linkClosed(OWNER, false);
    vi.advanceTimersByTime(HOUR_MS);
    expect(quiet.destroyed).toBe(false);
  });

  it('stays without a link while its process sends on another one', () => {
    const { open, dialBack, quiet } = setUp();
    const busy = dialBack();
    open.linkClosed(OWNER, true);
    busy.bytesRead += 1;
    vi.advanceTimersByTime(20_000);
    expect(quiet.destroyed).toBe(false);
    vi.advanceTimersByTime(20_000);
    expect(quiet.destroyed).toBe(true);
  });
});
