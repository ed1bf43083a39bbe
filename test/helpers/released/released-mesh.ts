import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { FakeCluster } from '../sign-in/fake-cluster.ts';
import { releasesWith } from './saved-files.ts';

type Strings = Readonly<Record<string, string>>;

export interface ReleasedObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels?: Strings; readonly annotations?: Strings };
  readonly spec?: { readonly username: string };
  readonly status?: { readonly serviceAccount: string };
  readonly data?: Strings;
}

/** What scripts/record-release/mesh.ts has kept of a release (test/released/README.md). */
export class ReleasedMesh {
  static readonly all: readonly ReleasedMesh[] = releasesWith('throwaway-mesh').map(
    ({ release }) => new ReleasedMesh(release),
  );

  /** Those with a team, a removal, a renewal, stored values, syncs and audit records. */
  static readonly since020: readonly ReleasedMesh[] = ReleasedMesh.all.filter(({ isSince020 }) => isSince020);

  /** Those with a claim of a sync, the chart's guard and `values-without-keys/`. */
  static readonly since030: readonly ReleasedMesh[] = ReleasedMesh.all.filter(({ isSince030 }) => isSince030);

  /** Those with a profile after a second login. */
  static readonly since0110: readonly ReleasedMesh[] = ReleasedMesh.all.filter((mesh) =>
    existsSync(mesh.path('carol/second-profile.txt')),
  );

  readonly release: string;

  private constructor(release: string) {
    this.release = release;
  }

  path(name: string): string {
    return join('test/released', this.release, 'throwaway-mesh', name);
  }

  text(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  get isSince020(): boolean {
    return this.release !== 'ae4f214';
  }

  get isSince030(): boolean {
    return this.isSince020 && this.release !== 'ee5a96e';
  }

  /** The objects in an output of `kubectl get -o yaml`. */
  items(name: string): readonly ReleasedObject[] {
    return (parse(this.text(name)) as { readonly items: readonly ReleasedObject[] }).items;
  }

  /** An API server with one of its `DirectiveSet` objects. */
  clusterWith(name: string): FakeCluster {
    const cluster = new FakeCluster();
    for (const object of this.items('directive-sets.yaml').filter(({ metadata }) => metadata.name === name))
      cluster.objects.set(`/apis/muster.internal/v1alpha1/directivesets/${name}`, object);
    return cluster;
  }

  /** When the last login was, in milliseconds since 1970. */
  get writtenAt(): number {
    return (JSON.parse(this.text('dave/profile.txt')) as { readonly signedInAt: number }).signedInAt;
  }

  /** The setting `policy.keys` of its clusters. */
  get policyKeys(): readonly string[] {
    return (parse(this.text('eu.yaml')) as { readonly policy: { readonly keys: readonly string[] } }).policy.keys;
  }
}
