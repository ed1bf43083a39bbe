import { spawn } from 'node:child_process';
import { win32 } from 'node:path';

/** The command line that opens an address. It needs no shell, which would end the address at its first `&`. */
export function browserCommand(
  address: string,
  { BROWSER, SystemRoot = 'C:\\Windows' }: Readonly<Record<string, string | undefined>>,
  platform: NodeJS.Platform,
): readonly [string, ...string[]] {
  if (BROWSER) return [BROWSER, address];
  // Without its path, Windows would look for the program in the working directory first.
  if (platform === 'win32') {
    return [win32.join(SystemRoot, 'System32', 'rundll32.exe'), 'url.dll,FileProtocolHandler', address];
  }
  return [platform === 'darwin' ? 'open' : 'xdg-open', address];
}

/** A failure is no error: the person then opens the address. */
export function openBrowser(address: string): void {
  const [command, ...args] = browserCommand(address, process.env, process.platform);
  try {
    spawn(command, args, { stdio: 'ignore', detached: true })
      .on('error', () => undefined)
      .unref();
  } catch {
    // Some failures are thrown, such as that for a batch file on Windows.
  }
}
