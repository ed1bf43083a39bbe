/** What `muster sidecar` prints. Commands are indented. */
import { dirname, join } from 'node:path';
import { isSea } from 'node:sea';
import { shellWord } from '../../admin/invitation/advice.ts';
import { asLines, printable, short } from '../../base/text.ts';
import { OWN_COMPONENT } from '../../sites/render/component.ts';
import { type Image, optionsOf, type Plan } from '../../sites/render/entries.ts';
import { titleOf } from '../../sites/server/choice.ts';
import { headerNotes } from '../../sites/server/doubts.ts';

/**
 * Returns the text that says what was written, and which commands deploy it.
 *
 * @param imageNote lines that say where the tag of the image comes from
 */
export function reportOf(plan: Plan, invitation: string, output: string, imageNote: readonly string[]): string {
  const { workload, namespace, check, address, gateway } = plan;
  const folder = wordOf(output);
  const title = titleOf(workload);
  const inNamespace = namespace === undefined ? '' : ` --namespace ${namespace}`;
  const source =
    check.container === undefined ? '' : `, from the readiness probe of the container ${short(check.container)}`;
  const notes = [
    `Wrote ${folder} for ${title} in ${namespace === undefined ? "kubectl's current namespace" : `the namespace ${namespace}`}.`,
    `Components: the agent, ${optionsOf(plan).join(', ')}.`,
    ...imageNote,
    `Check: ${check.url}${check.host === undefined ? '' : ` with the host ${check.host}`}${source}.`,
    ...(check.url.startsWith('http') ? ["A redirect fails this check, although it passes the kubelet's."] : []),
    ...headerNotes(check),
  ];
  const renderer = wordOf(join(dirname(output), 'muster', 'helm'));
  const deploy = plan.manifest
    ? [
        `  kubectl kustomize ${folder} | muster preflight - --cluster &&`,
        `    kubectl apply --kustomize ${folder} &&`,
        `    kubectl rollout status ${title}${inNamespace}`,
      ]
    : [
        `  kubectl apply --kustomize ${folder}${inNamespace}`,
        `  helm plugin list | grep -q '^muster[[:space:]]' || ${pluginInstallation(renderer)}`,
        'Run the preflight of docs/install/helm-flux-argo.md before your next "helm upgrade", and give every upgrade these flags:',
        `  --post-renderer muster --post-renderer-args ${folder}`,
        `Helm 3 needs no plugin, and takes --post-renderer ${renderer}/run`,
      ];
  const reach =
    gateway === undefined
      ? [
          `Point ${address?.host} at the EXTERNAL-IP of the load balancer:`,
          `  kubectl get service muster-agent${inNamespace}`,
        ]
      : [`Point ${address?.host} at your gateway, which needs a TLS passthrough listener on port ${address?.port}.`];
  if (gateway !== undefined && address?.port === 443)
    reach.push(
      'On Cilium and NGINX Gateway Fabric, such a listener on 443 disables your HTTPS listener. Use port 7946 there.',
    );
  const lines = [
    ...notes,
    '',
    'Keep the invitation out of Git. Point kubectl at this cluster, and run:',
    `  kubectl create secret generic muster-agent${inNamespace} --from-file=muster.yaml=${wordOf(invitation)}`,
    ...deploy,
    ...(address === undefined ? [] : reach),
  ];
  return asLines(lines.map(printable));
}

/** Says what an upgrade does to the tag or digest that the user has given. */
export function imageNoteOf({ newTag, digest }: Image, omitsTag: boolean): readonly string[] {
  if (omitsTag)
    return [`Image: ${newTag} is the component's version, so no newTag was written, and upgrades change the tag.`];
  if (newTag === undefined && digest === undefined) return [];
  const key = digest === undefined ? 'newTag' : 'digest';
  return [`Image: ${key} in kustomization.yaml pins it, so change that with every upgrade.`];
}

/**
 * Returns the command that installs Muster's Helm plugin. `helm plugin install` only links to a folder, and one plugin
 * serves all releases, so the folder must be a permanent one.
 */
export function pluginInstallation(renderer: string): string {
  // Copy the plugin if this program runs from a cache that may be deleted, as the single executable and npx do.
  if (isSea() || OWN_COMPONENT.includes('_npx'))
    return `{ mkdir -p "$(helm env HELM_PLUGINS)" && cp -R ${renderer} "$(helm env HELM_PLUGINS)/muster"; }`;
  return `helm plugin install ${wordOf(join(OWN_COMPONENT, 'helm'))}`;
}

/** Quotes a path for the shell, and puts `./` before a leading dash so that no program mistakes it for a flag. */
export function wordOf(path: string): string {
  return shellWord(path.startsWith('-') ? `./${path}` : path);
}
