import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Issued } from './certificates.ts';

export const EXEC_V1 = 'client.authentication.k8s.io/v1';

const SCRIPT = `
const fs = require('node:fs');
const [, file, statuses] = process.argv;
const info = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
const runs = JSON.parse(fs.readFileSync(file, 'utf8'));
const all = JSON.parse(statuses);
const status = all[runs.length] ?? all.at(-1);
fs.writeFileSync(file, JSON.stringify([...runs, { info, who: process.env.WHO }]));
console.log(JSON.stringify({ kind: 'ExecCredential', apiVersion: info.apiVersion, status }));
`;

interface Run {
  /** The value of `KUBERNETES_EXEC_INFO`. */
  readonly info: unknown;
  /** The value of `WHO`. */
  readonly who?: string;
}

/** A credential plugin that returns the next status on each run, and the last one from then on. */
export async function credentialPlugin(folder: string, ...statuses: readonly object[]) {
  const file = join(await mkdtemp(join(folder, 'plugin-')), 'runs');
  await writeFile(file, '[]');
  const args = ['-e', SCRIPT, file, JSON.stringify(statuses)];
  return {
    exec: { apiVersion: EXEC_V1, command: process.execPath, args, interactiveMode: 'Never' },
    runs: async () => JSON.parse(await readFile(file, 'utf8')) as readonly Run[],
  };
}

/** The status of an `ExecCredential` with a client certificate. */
export function certificateStatus({ cert, key }: Issued): object {
  return { clientCertificateData: cert, clientKeyData: key };
}
