import { type Finding, problem, warning } from '../base/finding.ts';
import { short } from '../base/text.ts';
import { MEMBER_ANNOTATION, OBJECT, type Sidecar } from '../manifests/objects.ts';
import { readSettings } from '../platform/config/read.ts';
import { SETTING_LIST } from '../platform/config/settings.ts';
import { agentEnvironment, mountedFile, type Surroundings } from './agent-input.ts';
import { podInput } from './settings.ts';

const CONFIG_MAP = OBJECT.pick({ metadata: true });

/**
 * Refuses a folder that was written for another member than the one in the cluster's Secret. Its agent would publish
 * another site's URL and labels, and nothing would look wrong.
 */
export async function checkMember(sidecar: Sidecar, { manifests, live }: Surroundings): Promise<readonly Finding[]> {
  const overrides = manifests.find((each) => each.kind === 'ConfigMap' && recordedIn(each.content) !== undefined);
  const recorded = recordedIn(overrides?.content);
  if (live === undefined || overrides?.name === undefined || recorded === undefined) return [];
  // A Secret in the input is ignored, because applying it would replace the keys of the member that runs there.
  const { env } = agentEnvironment(sidecar);
  const file = await mountedFile(sidecar, env['MUSTER_CONFIG'], { manifests: [], live });
  if (file.status !== 'found') return [];
  const { draft } = readSettings(podInput(env, file.text), SETTING_LIST);
  const [mesh, id] = [draft.find('mesh'), draft.find('nodeId')];
  const installed = `${mesh}/${id}`;
  if (mesh === undefined || id === undefined || installed === recorded) return [];
  const fact = `this folder is for ${short(recorded)}, but ${file.holder} in the cluster is for ${installed}`;
  const annotation = `set the annotation ${MEMBER_ANNOTATION} in the folder to ${installed}`;
  // A rename replaces only the Secret, so the cluster still has this folder's record.
  const stored = await live.get(CONFIG_MAP, 'ConfigMap', overrides.name);
  if (stored.ok && recordedIn(stored.value) === recorded) {
    return [
      warning('member', `${fact}. If you have renamed the cluster, ${annotation}. Otherwise apply its own folder`),
    ];
  }
  return [problem('member', `${fact}: point kubectl at the right cluster. If you have renamed it, ${annotation}`)];
}

function recordedIn(object: unknown): string | undefined {
  return CONFIG_MAP.safeParse(object).data?.metadata.annotations?.[MEMBER_ANNOTATION];
}
