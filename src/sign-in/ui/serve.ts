import { randomUUID } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ExplainedError } from '../../base/text.ts';
import { listen } from '../../http/middleware/server.ts';
import { leaveToOwner, makeFolder } from '../../platform/files/owner.ts';
import { codeOf } from '../../platform/files/read.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import { Frontend } from '../gateway/headlamp/frontend.ts';
import { openBrowser } from '../login/credentials/browser-sign-in.ts';
import type { Invocation } from '../login/invocation.ts';
import { proxyFolder } from '../login/profile/kubeconfigs.ts';
import { Profiles } from '../login/profile/profile.ts';
import { Connector } from '../login/proxy/connector.ts';
import { LOOPBACK } from '../login/proxy/forwarder.ts';
import { HEADLAMP_PATH } from '../protocol/paths.ts';
import { ApiServers } from './api-servers.ts';
import { createUiApp, secretPath } from './app.ts';
import { FollowedLogin } from './login.ts';
import { RemoteFleet } from './remote-fleet.ts';

interface PageOptions {
  /** The default is the mesh of the most recent login. */
  readonly mesh?: string;
  /** The folder of Headlamp's frontend. */
  readonly headlamp?: string;
  /** The port on loopback, or 0 for any. */
  readonly port: number;
}

interface ServedPage {
  readonly mesh: string;
  /** The URL of the page. It contains a secret. */
  readonly address: string;
  openInBrowser(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Serves the pages of a mesh on loopback, with the person's login.
 *
 * @throws {ExplainedError}
 */
export async function servePage(
  { mesh: named, headlamp, port }: PageOptions,
  invocation: Invocation,
): Promise<ServedPage> {
  const mesh = await meshOf(named);
  const base = secretPath();
  const frontend = headlamp === undefined ? undefined : await Frontend.open(headlamp, base + HEADLAMP_PATH);
  if (frontend?.problem !== undefined) {
    throw new ExplainedError(`Headlamp would show a blank page, because ${frontend.problem.replaceAll(base, '')}`);
  }
  const login = new FollowedLogin(mesh, invocation);
  const connector = new Connector(process.env, invocation.warn);
  const servers = new ApiServers(mesh, login, connector);
  const app = createUiApp({ base, login, fleet: new RemoteFleet(mesh, login), servers, frontend });
  const bound = await listen(app, { host: LOOPBACK, port }).catch((error: unknown) => {
    const problem = codeOf(error) === 'EADDRINUSE' ? 'is in use' : `cannot be used (${codeOf(error)})`;
    throw new ExplainedError(`port ${port} ${problem}; give another --port, or none`, { cause: error });
  });
  const address = `http://${bound}${base}/`;
  const launcher = join(proxyFolder(process.env), `ui-${randomUUID()}.html`);
  // Check the login every second, so that the terminal reports its end even while no page is open.
  const stopFollowing = everySecond(() => void login.present().catch(() => undefined));
  return {
    mesh,
    address,
    openInBrowser: async () => launch(launcher, address),
    close: async () => {
      stopFollowing();
      await rm(launcher, { force: true });
      app.server.close().closeAllConnections();
      await connector.close();
    },
  };
}

/**
 * Returns the mesh of `--mesh`, or else of the most recent login.
 *
 * @throws {ExplainedError} if the user is not signed in to it
 */
async function meshOf(mesh: string | undefined): Promise<string> {
  const profiles = new Profiles();
  const found = (await profiles.all()).find((each) => each.mesh === (mesh ?? each.mesh));
  if (found === undefined) throw new ExplainedError(await profiles.notSignedIn(mesh));
  return found.mesh;
}

/**
 * Opens the secret address in the browser through a private HTML file that redirects to it. As an argument of the
 * browser, the address would be visible to every user in the process list.
 */
async function launch(file: string, address: string): Promise<void> {
  makeFolder(dirname(file));
  const page = `<!doctype html><title>Muster</title><meta http-equiv="refresh" content="0; url=${address}">\n`;
  await writeFile(file, page, { mode: 0o600, flag: 'wx' });
  leaveToOwner(file);
  openBrowser(pathToFileURL(file).href);
}
