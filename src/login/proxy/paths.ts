import { delimiter, dirname, join, relative, resolve } from 'node:path';
import { splitPaths, thisSystem, usualKubeconfigs } from '../../kubernetes/kubeconfig/paths.ts';
import { profileFolder } from '../profile/credential-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The folder with the kubeconfigs of `muster proxy`. */
export function proxyFolder(env: Environment): string {
  return resolve(join(profileFolder(env), 'proxy'));
}

/** Whether KUBECONFIG names files of `muster proxy`, and no others. */
export function usesOnlyProxy(env: Environment): boolean {
  const paths = splitPaths(env['KUBECONFIG'] ?? '', delimiter);
  return paths.length > 0 && paths.every((path) => isOfProxy(path, env));
}

function isOfProxy(path: string, env: Environment): boolean {
  return relative(proxyFolder(env), dirname(path)) === '';
}

/** The files that kubectl reads, without those of `muster proxy`: a login in a shell that uses the proxy must not put tickets there. */
export function personalKubeconfigs(env: Environment): readonly [string, ...string[]] {
  const paths = splitPaths(env['KUBECONFIG'] ?? '', delimiter);
  const [first, ...others] = new Set(paths.filter((path) => !isOfProxy(path, env)));
  return first === undefined ? usualKubeconfigs({}, thisSystem(env)) : [first, ...others];
}
