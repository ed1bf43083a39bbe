/** The key of the last login, which later ones use again. Only its path is stored. */
import { statSync } from 'node:fs';

interface LastLogin {
  readonly request?: { readonly key?: string | undefined } | undefined;
}

/** Undefined if the login had no key, or one that can not be read again, as from standard input or a pipe of the shell. */
export function lastKeyOf(login: LastLogin | undefined): string | undefined {
  const path = login?.request?.key;
  if (path === undefined || /^\/(?:dev\/(?:stdin$|fd\/)|proc\/)/.test(path)) return undefined;
  try {
    return statSync(path).isFile() ? path : undefined;
  } catch {
    return undefined;
  }
}

/** The command that follows a login, in quotes. */
export function loginCommand(login: LastLogin, url?: string): string {
  const needsKey = login.request?.key !== undefined && (url !== undefined || lastKeyOf(login) === undefined);
  return `"muster login${url === undefined ? '' : ` ${url}`}${needsKey ? ' --key FILE' : ''}"`;
}
