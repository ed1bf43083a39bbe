import { join } from 'node:path';
import { shellWord } from '../../admin/invitation/advice.ts';
import { printable } from '../../base/text.ts';
import { helmPreflight } from '../../preflight/helm-folder.ts';
import { kubectlCommand, type Target } from '../../sites/deploy/target.ts';
import { GENERATED } from '../../sites/render/paths.ts';
import { pluginInstallation, wordOf } from '../sidecar/report.ts';

/** Returns the commands that deploy a site with plain Helm, in lines that are safe to print. */
export function helmLines(target: Target): readonly string[] {
  const { namespace, extras } = target;
  const [folder, context] = [wordOf(target.folder), shellWord(target.context)];
  const plugin = join(target.folder, GENERATED, 'muster', 'helm');
  const renderer = wordOf(join(plugin, 'run'));
  const commands = [
    ...helmPreflight({ folder, renderer, namespace }, ` --context ${context}`),
    `helm plugin list | grep -q '^muster[[:space:]]' || ${pluginInstallation(wordOf(plugin))}`,
    `${kubectlCommand(target, 'apply', '--kustomize')} ${folder}`,
    `helm upgrade --install RELEASE CHART --kube-context ${context} --namespace ${namespace} --values VALUES \\`,
    `  --post-renderer muster --post-renderer-args ${folder}`,
    ...(extras === undefined ? [] : [`${kubectlCommand(target, 'apply', '--kustomize')} ${wordOf(extras)}`]),
  ];
  return [
    'This command does not run Helm. With your release, chart and values, run:',
    ...commands.map((command) => `  ${command}`),
    `Give every upgrade that post-renderer. Helm 3 needs no plugin, and takes --post-renderer ${renderer}`,
  ].map(printable);
}
