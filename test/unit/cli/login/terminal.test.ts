import { afterEach, expect, it, vi } from 'vitest';
import { onTerminal } from '../../../../src/cli/login/terminal.ts';

const CLEAR = '\r\u001B[K';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

it.each([
  { isTTY: true, expected: `${CLEAR}Signing i${CLEAR}muster login: eu is left out\n${CLEAR}Signing i${CLEAR}` },
  { isTTY: false, expected: 'muster login: eu is left out\n' },
])(
  'the progress of a login fits one line below its warnings, and only a terminal gets it: $isTTY',
  ({ isTTY, expected }) => {
    const written: string[] = [];
    const stderr = { isTTY, columns: 10, write: (text: string) => written.push(text) };
    vi.spyOn(process, 'stderr', 'get').mockReturnValue(stderr as unknown as typeof process.stderr);
    vi.stubEnv('TERM', 'xterm');
    const { showProgress, warn } = onTerminal('muster login', new AbortController().signal);
    showProgress('Signing in: 0 of 2 clusters');
    warn('eu is left out');
    showProgress('');
    expect(written.join('')).toBe(expected);
  },
);
