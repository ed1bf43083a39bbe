import type { Invocation } from '../../../src/sign-in/login/invocation.ts';

/** An invocation with nobody at the terminal. `shown` has its warnings and other texts, in their order. */
export function recordedInvocation(overrides: Partial<Invocation> = {}): Invocation & { readonly shown: string[] } {
  const shown: string[] = [];
  return {
    shown,
    ended: new AbortController().signal,
    warn: (message) => shown.push(message),
    inform: (text) => shown.push(text),
    showProgress: () => undefined,
    confirm: async () => 'unasked',
    openPrompt: () => ({ read: async () => undefined, close: () => undefined }),
    isSeen: false,
    watchTerminal: () => false,
    ...overrides,
  };
}
