import { basename, dirname, resolve } from 'node:path';
import { short } from '../../base/text.ts';
import { InvalidManifests, type Manifest, parseManifests } from '../../manifests/manifests.ts';
import { FILE_HOLDER } from '../../manifests/objects.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { unroutedUrl } from '../../preflight/routes.ts';
import { type Image, type Plan, podPatchesOf } from '../../sites/render/entries.ts';
import { checkOfProbe, chooseWorkload, refuseWrongGuess, titleOf } from '../../sites/server/choice.ts';
import { checkDoubts, workloadDoubts } from '../../sites/server/doubts.ts';
import { FLAG_REMEDIES } from '../../sites/server/remedies.ts';
import { textForKustomize } from './manifest-text.ts';

const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
const MAX_SYNTAX_WARNINGS = 3;

/** What the user asks of `muster sidecar`. All values are validated. */
export interface SidecarRequest {
  readonly invitation: EffectiveConfig;
  /**
   * The manifests with the workload. `file` is `-` for standard input. A rendered chart is not copied into the folder.
   */
  readonly manifests: { readonly file: string; readonly text: string; readonly isChart: boolean };
  /** The cluster's folder. */
  readonly output: string;
  readonly serviceUrl: string;
  readonly checkUrl: string | undefined;
  readonly image: Omit<Image, 'name'> | undefined;
  readonly gateway: Plan['gateway'];
  readonly labels: Plan['labels'];
  readonly prefer?: string | undefined;
  readonly namespace: string | undefined;
  /** The name of the workload, if the manifests have several. */
  readonly name: string | undefined;
  /** The name of the container whose probe becomes the health check. */
  readonly container: string | undefined;
}

/** Returns the address at which other clusters call the agent. An outbound member has none. */
export function gossipAddressOf({ outbound, gossip: { advertise } }: EffectiveConfig): Plan['address'] {
  return outbound ? undefined : { host: advertise.host, port: Number(advertise.port) };
}

/**
 * Decides what the cluster's folder will hold. The returned `doubts` matter only once the folder is written.
 *
 * @param warn gets the warnings that hold even if nothing is written
 * @throws {InvalidManifests} if the manifests cannot be used
 */
export function planSidecar(
  request: SidecarRequest,
  image: Image,
  warn: (warning: string) => void,
): { readonly plan: Plan; readonly doubts: readonly string[] } {
  const { invitation, output, serviceUrl, checkUrl, gateway, container } = request;
  const { file, text, isChart } = request.manifests;
  const manifests = parseManifests(text);
  const choice = chooseWorkload(manifests, request.name, FLAG_REMEDIES);
  if (checkUrl !== undefined) refuseWrongGuess(choice, checkUrl);
  const { workload } = choice;
  const namespace = workload.metadata.namespace || request.namespace;
  if ((request.namespace ?? namespace) !== namespace)
    throw new InvalidManifests(
      `${titleOf(workload)} is in the namespace ${namespace}, but --namespace is ${request.namespace}`,
    );
  const check = checkUrl === undefined ? checkOfProbe(choice, container) : { url: checkUrl };
  const name = file !== '-' && dirname(resolve(file)) === resolve(output) ? basename(file) : 'server.yaml';
  if (!isChart) refuseKeys(manifests, text, warn);
  const copy = isChart ? undefined : textForKustomize(text, namespace);
  const manifest = copy && { name, text: copy.text };
  const doubts = [
    ...workloadDoubts(choice),
    ...checkDoubts(choice, check, container),
    ...(copy?.warnings.slice(0, MAX_SYNTAX_WARNINGS) ?? []),
    unroutedUrl(serviceUrl, manifests),
  ].filter((doubt) => doubt !== undefined);
  // Merge in the invitation's labels, because the labels in overrides.yaml replace them as a whole.
  const labels = request.labels && { ...invitation.cluster.labels, ...request.labels };
  const podPatches = podPatchesOf(workload, invitation.sources.drainTimeout.kind !== 'default');
  const address = gossipAddressOf(invitation);
  const member = `${invitation.mesh}/${invitation.nodeId}`;
  const settings = { member, labels, prefer: request.prefer, serviceUrl, check };
  return { plan: { workload, manifest, namespace, address, gateway, image, ...settings, podPatches }, doubts };
}

/**
 * Refuses manifests with a private key, and warns of an unencrypted Secret, because the folder is meant to be committed
 * to Git.
 */
function refuseKeys(manifests: readonly Manifest[], text: string, warn: (warning: string) => void): void {
  const secrets = manifests.filter(({ kind, content }) => kind === 'Secret' && content['sops'] === undefined);
  const values = secrets.flatMap(({ content }) => Object.values(FILE_HOLDER.safeParse(content).data?.data ?? {}));
  if ([text, ...values.map((value) => Buffer.from(value, 'base64').toString())].some((each) => PRIVATE_KEY.test(each)))
    throw new InvalidManifests('it has a private key, which must not go into the folder: apply that object by itself');
  const plain = secrets.find(({ content }) => (content['data'] ?? content['stringData']) !== undefined);
  if (plain) warn(`your manifest has the Secret ${short(plain.name ?? '')}: encrypt it before you commit the folder`);
}
