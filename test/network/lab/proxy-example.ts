import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { codeBlock, OWN_FOLDER } from '../../cluster/lab/manual.ts';

interface Container {
  readonly image: string;
  readonly command: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  readonly readinessProbe?: { readonly httpGet: { readonly path: string } };
}

/** The versions of haproxy with which a page says that its example is tested. */
export function haproxyVersions(page: string): readonly string[] {
  const versions =
    /(?:tested|works) with haproxy ([\d., ]+and [\d.]+)/.exec(readFileSync(page, 'utf8'))?.[1]?.match(/\d+\.\d+/g) ??
    [];
  if (versions.length === 0) throw new Error(`${page} names no version of haproxy`);
  return versions;
}

/** Installs a version of haproxy. @returns a PATH on which it comes first */
export async function pathWithHaproxy(version: string): Promise<string> {
  const { stdout } = await promisify(execFile)('scripts/install/haproxy.sh', [version]);
  return `${stdout.trim()}:${process.env['PATH']}`;
}

/** The containers of examples/failover, each with its own variables and the settings of a hand-made copy. */
export function failoverContainers() {
  const block = codeBlock(OWN_FOLDER, 'Run the proxy', 'yaml').replace('muster-readers', '127.0.0.1');
  const settings = [...block.matchAll(/- (\w+)=(.*)/g)].map(([, name = '', value = '']) => ({ name, value }));
  const example = resolve('examples/failover');
  const manifest = readFileSync(join(example, 'proxy.yaml'), 'utf8').replaceAll('/etc/failover', example);
  const deployment = parseAllDocuments(manifest)[0]?.toJS() as {
    spec: { template: { spec: { containers: Container[] } } };
  };
  return deployment.spec.template.spec.containers.map(({ image, command, env = [], readinessProbe }) => ({
    image,
    command,
    readyPath: readinessProbe?.httpGet.path,
    variables: Object.fromEntries([...settings, ...env].map(({ name, value }) => [name, value])),
  }));
}
