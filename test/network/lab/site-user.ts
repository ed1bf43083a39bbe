/** A user of the sites of nginx-sites.ts, who has curl and a host of their own. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { BothBehindNginx } from './nginx-sites.ts';
import type { SitePod } from './site.ts';
import { curl } from './site-history.ts';
import { PREFERRING_PRIMARY } from './site-reader.ts';

/** What a user gets from a site that works. */
export const SERVED_BY = { primary: '200 primary', standby: '200 standby' };

/** The user verifies certificates, and asks the lab's name server. */
export async function userOf({ lab, inside, primary, standby }: BothBehindNginx) {
  const host = lab.host(4);
  const caFile = join(await lab.agents.directory(), 'ca.crt');
  writeFileSync(caFile, `${primary.nginx.ca}\n${standby.nginx.ca}\n`);
  const [ip, ...command] = [...host.inside, ...inside, 'curl', '-sS', '--noproxy', '*', '--cacert', caFile];

  /** Returns the status, followed by the body if that is 200, or else the error of curl. */
  const visit = async (url: string): Promise<string> => {
    const flags = ['--max-time', String(HANG_MS / 1_000), '--write-out', '%{stderr}%{http_code}', url];
    try {
      const { stdout: body, stderr: status } = await promisify(execFile)(ip, [...command, ...flags]);
      return status === '200' ? `${status} ${body}` : status;
    } catch (error) {
      return (error as { stderr: string }).stderr;
    }
  };
  return {
    host,
    caFile,
    visit,
    visitPrimary: async () => visit(`https://${primary.name}`),
    /** Visits the first URL in a pod's list. */
    visitFirst: async (pod: SitePod): Promise<string> => {
      const [first] = (await curl(pod, PREFERRING_PRIMARY)) as readonly { readonly url: string }[];
      return first === undefined ? 'the list is empty' : visit(first.url);
    },
  };
}

export type SiteUser = Awaited<ReturnType<typeof userOf>>;
