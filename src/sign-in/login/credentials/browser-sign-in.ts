import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { EventEmitter, on } from 'node:events';
import type { ServerResponse } from 'node:http';
import { win32 } from 'node:path';
import { finished } from 'node:stream/promises';
import { ExplainedError, errorMessage } from '../../../base/text.ts';
import { ProviderUnusable } from '../../../platform/security/provider-metadata.ts';
import {
  type CodeFlow,
  extrasToRetry,
  type FlowExtras,
  isAccountRefused,
  ProviderRefusal,
} from '../../protocol/code-flow.ts';
import { createProofKey } from '../../protocol/request-proof.ts';
import type { Invocation } from '../invocation.ts';
import { serveLoopback } from './loopback.ts';
import { ASK_OPERATOR, flowAt, type Provider, readProvider } from './provider.ts';
import type { User } from './user.ts';

/** How long the person may take at the provider. */
const PATIENCE_MS = 5 * 60_000;
/** The range of dynamic ports (RFC 6335, section 6). */
const DYNAMIC_PORTS = [49_152, 65_536] as const;
const BACK = 'Close this window and return to the terminal.';

/** The advice that is appended to a refusal whose cause may be that the wrong account was used. */
export const OTHER_ACCOUNT = 'to sign in with another account, add --choose-account to "muster login"';

interface BrowserFlags {
  /**
   * Whether to open a browser. If false, the person opens the sign-in address on another machine, and pastes the
   * address to which the provider redirects.
   */
  readonly browser: boolean;
  readonly chooseAccount?: boolean;
}

/** The parts of a sign-in at the provider that do not depend on the redirect address. */
interface Attempt {
  readonly provider: Provider;
  readonly flow: CodeFlow;
  readonly nonce: string;
  readonly extras: FlowExtras;
}

/**
 * Signs in at an OpenID Connect provider, with a redirect to this machine (RFC 8252). The id token's nonce is the
 * thumbprint of a new key, and auth servers accept the token only with a proof made by that key.
 *
 * @param source the provider, as an auth server describes it
 * @throws {Error}
 */
export async function signInWithBrowser(
  source: object,
  { browser, chooseAccount = false }: BrowserFlags,
  invocation: Invocation,
): Promise<User> {
  const provider = readProvider(source);
  const { key, thumbprint: nonce } = await createProofKey();
  try {
    const flow = await flowAt(provider);
    const idToken = await (browser ? browsed : pasted)(
      { provider, flow, nonce, extras: { chooseAccount } },
      invocation,
    );
    return { type: 'oidc', idToken, key };
  } catch (error) {
    if (error instanceof ProviderUnusable)
      throw new ExplainedError(`${error.message}; check your network, or ${ASK_OPERATOR}`);
    // Print the advice before rethrowing, so that the provider's own message is the last line of the output.
    if (isAccountRefused(error)) invocation.warn(`ask the provider's administrator for access; ${OTHER_ACCOUNT}`);
    else if (error instanceof ProviderRefusal)
      invocation.warn(
        `log in again; if the provider still refuses, show its reason to the operator of the sign-in server`,
      );
    throw error;
  }
}

/**
 * Returns the redirect URI, whose path contains the issuer's host. This prevents a mix-up attack, in which a hostile
 * provider sends the browser on to an honest provider to steal its authorization code: the honest provider does not
 * accept this path.
 */
function redirectOf({ redirectHost, issuer }: Provider, port: number): string {
  return new URL(`http://${redirectHost}:${port}/callback/${new URL(issuer).hostname}`).href;
}

/**
 * Opens the browser, waits for the provider's redirect, and returns the id token. The outcome is also shown in the
 * browser. A browser on another machine, as over SSH, cannot reach the redirect address, so the person may paste that
 * address instead.
 */
async function browsed(
  { provider, flow, nonce, extras }: Attempt,
  { inform, watchTerminal, onProvider, superseded }: Invocation,
): Promise<string> {
  const browser = new EventEmitter<{ return: [url: string, response?: ServerResponse] }>();
  const overdue = AbortSignal.timeout(PATIENCE_MS);
  const server = await serveLoopback(provider.redirectHost, provider.redirectPorts, ({ url = '' }, response) => {
    browser.emit('return', url, response);
  });
  const signal = superseded === undefined ? overdue : AbortSignal.any([overdue, superseded]);
  const redirect = redirectOf(provider, server.port);
  const done = new AbortController();
  try {
    const returns = on(browser, 'return', { signal }) as AsyncIterable<[string, ServerResponse?]>;
    let { address, pending } = await flow.begin(redirect, { nonce, ...extras });
    inform(`Sign in with your browser. If none opens, open this address:\n${address.href}`);
    const hasTerminal = watchTerminal((line) => line.trim() !== '' && browser.emit('return', line.trim()), done.signal);
    inform(
      hasTerminal
        ? 'If the browser is on another machine, its last page cannot be displayed. Paste the address of that page here.'
        : 'If the browser is on another machine, log in with --no-browser.',
    );
    onProvider?.();
    openBrowser(address.href);
    for await (const [url, response] of returns) {
      const returned = URL.parse(url, redirect) ?? new URL('/', redirect);
      const retry = extrasToRetry(returned, pending);
      // Ignore requests with the wrong path or `state`, because any web page that knows the port can send a request.
      if (returned.origin + returned.pathname !== redirect || returned.searchParams.get('state') !== pending.state) {
        if (response === undefined)
          inform(`That is not the last page of this sign-in. Its address begins with ${redirect}`);
        response?.writeHead(404).end();
      } else if (retry !== undefined) {
        ({ address, pending } = await flow.begin(redirect, { nonce, ...retry }));
        if (response === undefined) inform(`${onceMore(retry.refused)}\n${address.href}`);
        response?.writeHead(303, { location: address.href }).end();
      } else {
        done.abort();
        const tokens = flow.finish(returned, pending);
        return response === undefined ? (await tokens).idToken : await withLastPage(response, tokens);
      }
    }
  } catch (error) {
    if (!overdue.aborted) throw error;
  } finally {
    done.abort();
    server.close();
  }
  throw new ExplainedError(
    `no sign-in within 5 minutes; log in again. If the provider has refused the redirect address, register ${redirect} there`,
  );
}

function onceMore(refused: string): string {
  return `The provider refuses ${refused}, so sign in once more without it.`;
}

async function withLastPage(response: ServerResponse, tokens: ReturnType<CodeFlow['finish']>): Promise<string> {
  const show = async (status: number, text: string): Promise<void> => {
    const escaped = text.replaceAll(/[<>&]/g, (character) => `&#${character.codePointAt(0)};`);
    response.writeHead(status, { 'content-type': 'text/html; charset=utf-8' });
    // Ignore a failure to send the page, because the person may have closed the window.
    await finished(response.end(`<!doctype html><title>Muster</title><p>${escaped}`)).catch(() => undefined);
  };
  try {
    const { idToken } = await tokens;
    await show(200, BACK);
    return idToken;
  } catch (error) {
    await show(403, `You are not signed in: ${errorMessage(error).replace(/\.$/, '')}. ${BACK}`);
    throw error;
  }
}

/**
 * Signs in with a browser on another machine, and returns the id token. No server listens for the redirect: the person
 * pastes its address.
 */
async function pasted(
  { provider, flow, nonce, extras }: Attempt,
  { inform, openPrompt, superseded }: Invocation,
): Promise<string> {
  const redirect = redirectOf(provider, provider.redirectPorts[0] ?? randomInt(...DYNAMIC_PORTS));
  const prompt = openPrompt('Address: ');
  const stopReading = (): void => prompt.close();
  superseded?.addEventListener('abort', stopReading);
  try {
    for (let asked = extras; ;) {
      const { address, pending } = await flow.begin(redirect, { nonce, ...asked });
      superseded?.throwIfAborted();
      inform(`Open this address in a browser, and sign in there:\n${address.href}`);
      inform('The last page cannot be displayed. Paste its address here.');
      const text = (await prompt.read())?.trim();
      if (text === undefined)
        throw new ExplainedError('no address was given; log in again on a terminal, or use --key in a script');
      if (!text.startsWith(redirect) || !URL.canParse(text))
        throw new ExplainedError(
          `the address must begin with ${redirect}; log in again, and paste that of the last page`,
        );
      const retry = extrasToRetry(new URL(text), pending);
      if (retry === undefined) return (await flow.finish(new URL(text), pending)).idToken;
      inform(onceMore(retry.refused));
      asked = retry;
    }
  } finally {
    superseded?.removeEventListener('abort', stopReading);
    prompt.close();
  }
}

/**
 * Returns the command line that opens a URL in a browser. It avoids a shell, which would cut the URL at its first `&`.
 */
export function browserCommand(
  address: string,
  { BROWSER, SystemRoot = 'C:\\Windows' }: Readonly<Record<string, string | undefined>>,
  platform: NodeJS.Platform,
): readonly [string, ...string[]] {
  if (BROWSER) return [BROWSER, address];
  // Use the full path of rundll32.exe, or Windows would look for it in the working directory first.
  if (platform === 'win32') {
    return [win32.join(SystemRoot, 'System32', 'rundll32.exe'), 'url.dll,FileProtocolHandler', address];
  }
  return [platform === 'darwin' ? 'open' : 'xdg-open', address];
}

/** Tries to open a browser. If that fails, the person opens the address that was shown. */
export function openBrowser(address: string): void {
  const [command, ...args] = browserCommand(address, process.env, process.platform);
  try {
    spawn(command, args, { stdio: 'ignore', detached: true })
      .on('error', () => undefined)
      .unref();
  } catch {
    // `spawn` throws some errors instead of emitting them, as for a batch file on Windows. They are ignored too.
  }
}
