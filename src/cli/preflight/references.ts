/** The kubelet starts no container of a pod while the agent lacks a Secret, a ConfigMap or a key that is not optional. */
import { short } from '../../base/text.ts';
import { type Finding, problem, warning } from '../doctor/finding.ts';
import { findHolder, type Surroundings } from './agent-input.ts';
import { containersOf, type Reference, type Sidecar } from './objects.ts';

export async function checkReferences(sidecar: Sidecar, around: Surroundings): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [place, secret, configMap] of referencesOf(sidecar)) {
    const { secretName, name = secretName, key, items = [], optional } = secret ?? configMap ?? {};
    if (!name || optional === true) continue;
    const kind = secret === undefined ? 'ConfigMap' : 'Secret';
    const need = `${place} of the agent needs the ${kind} ${short(name)}`;
    const found = around.live && (await findHolder(kind, name, around));
    const held = found?.status === 'found' ? { ...found.data, ...found.stringData, ...found.binaryData } : undefined;
    const lacking = held && [key, ...items.map((item) => item.key)].find((each) => each && !Object.hasOwn(held, each));
    const cause = found?.status === 'missing' ? 'does not exist' : lacking && `has no key ${short(lacking)}`;
    findings.push(
      cause
        ? problem(
            'reference',
            `${need}, which ${cause}, so your server would never start: create it, or add optional: true`,
          )
        : warning('reference', `${need}, and your server cannot start while that is missing: add optional: true`),
    );
  }
  return findings;
}

type Use = readonly [place: string, secret: Reference | undefined, configMap: Reference | undefined];

/** Leaves out the volumes that the pod would need without the agent too. */
function referencesOf({ workload: { spec }, agent }: Sidecar): readonly Use[] {
  const volumes = spec.template.spec.volumes.filter(({ name }) =>
    containersOf(spec.template).every(
      (each) => each.volumeMounts.some((mount) => mount.name === name) === (each === agent),
    ),
  );
  return [
    ...agent.env.map(({ name, valueFrom: from }): Use => [short(name), from?.secretKeyRef, from?.configMapKeyRef]),
    ...agent.envFrom.map(({ secretRef, configMapRef }): Use => ['envFrom', secretRef, configMapRef]),
    ...volumes.flatMap((volume) =>
      (volume.projected?.sources ?? [volume]).map(
        (each): Use => [`the volume ${short(volume.name)}`, each.secret, each.configMap],
      ),
    ),
  ];
}
