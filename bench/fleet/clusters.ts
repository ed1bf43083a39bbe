import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { CLUSTER_LIST } from '../../src/admin/folder/files.ts';
import { inviteCluster } from '../../src/admin/invitation/invite.ts';
import { parseInviteFlags } from '../../src/cli/invite/flags.ts';
import { newUserKey } from '../../src/platform/security/user-key.ts';
import { recordingInvocation } from '../../test/helpers/admin/recording-invocation.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import { kubeconfigFor } from '../../test/helpers/general/server-process.ts';
import { makeCa, makeCertificate } from '../../test/helpers/platform/certificates.ts';
import { type StandInApiServer, startApiServer } from './api-server.ts';

export const MESH = 'acme';
export const RELAYS = 2;
/** So many outbound members have the label `sample`. */
export const SAMPLE = 4;
export const INVITED_DAYS = 90;

export type Defer = (end: () => unknown) => void;

export interface FleetCluster {
  readonly id: string;
  /** The configuration of its agent and its auth server. */
  readonly file: string;
  readonly agentUrl: string;
  readonly authUrl: string;
  readonly api: StandInApiServer;
}

/** Invites the relays and then the outbound members to the mesh in `home`, and starts their API servers. */
export async function inviteFleet(
  home: string,
  outbound: number,
  intervalMs: number,
  defer: Defer,
): Promise<readonly FleetCluster[]> {
  const ca = await makeCa();
  const certificate = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(home, name), text, { mode: 0o600 });
    return join(home, name);
  };
  const apiCaFile = await write('api-ca.crt', ca.cert);
  // Without any user an auth server is not ready, so the first policy would cost more than each later one.
  const users = [{ name: 'alice', publicKey: newUserKey().publicKey, grants: [{ role: 'view', period: '1h' }] }];
  const usersFile = await write('users.json', JSON.stringify({ users }));
  const ports = (await reservePorts(3 * (RELAYS + outbound))).map(String);
  const clusters: FleetCluster[] = [];
  const list = join(home, MESH, CLUSTER_LIST);
  let [ofRelays, ofOutbound] = ['', ''];
  for (let at = 0; at < RELAYS + outbound; at += 1) {
    const isRelay = at < RELAYS;
    const id = isRelay ? `relay-${at}` : `edge-${at - RELAYS}`;
    const [gossipPort = '', authPort = '', httpPort = ''] = ports.splice(0, 3);
    const flags = parseInviteFlags(id, {
      ...(isRelay ? { host: '127.0.0.1', gossipPort, authPort } : { outbound: true }),
      label: ['env=prod', ...(!isRelay && at < RELAYS + SAMPLE ? ['sample=yes'] : [])],
      days: String(INVITED_DAYS),
    });
    if (!flags.ok) throw new Error(flags.error.join('; '));
    const invited = await inviteCluster(join(home, MESH), flags.value, recordingInvocation());
    if (!invited.ok) throw new Error(invited.error);
    // Each invitation parses the whole list, so the outbound entries are kept out of it until the end.
    const listed = await readFile(list, 'utf8');
    if (isRelay) ofRelays = listed;
    ofOutbound += listed.slice(ofRelays.length);
    await writeFile(list, ofRelays);
    const given = parse(invited.value.config) as Record<string, object>;
    const api = await startApiServer(id, certificate);
    defer(api.close);
    const access = kubeconfigFor({ server: api.url, 'certificate-authority': apiCaFile });
    const config = {
      ...given,
      ...(isRelay && {
        dataDir: join(home, id),
        cluster: { ...given['cluster'], apiEndpoint: api.url, apiCaFile },
      }),
      gossip: { ...given['gossip'], interval: `${intervalMs}ms`, ...(isRelay && { bind: `127.0.0.1:${gossipPort}` }) },
      log: { format: 'json', level: isRelay ? 'info' : 'error' },
      http: { bind: `127.0.0.1:${httpPort}`, allowWrites: true },
      auth: {
        ...given['auth'],
        usersFile,
        bind: `127.0.0.1:${authPort}`,
        kubeconfig: await write(`${id}.kubeconfig`, access),
      },
    };
    const file = await write(`${id}.json`, JSON.stringify(config));
    clusters.push({
      id,
      file,
      api,
      agentUrl: `http://127.0.0.1:${httpPort}`,
      authUrl: `https://127.0.0.1:${authPort}`,
    });
  }
  await appendFile(list, ofOutbound);
  return clusters;
}
