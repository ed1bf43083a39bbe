import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

/** What scripts/released-mesh.ts has kept of a release (test/released/README.md). */
export class ReleasedMesh {
  static readonly all: readonly ReleasedMesh[] = readdirSync('test/released')
    .map((release) => new ReleasedMesh(release))
    .filter((mesh) => existsSync(mesh.path('acme')));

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

  /** When the last file was written, in milliseconds since 1970. */
  get writtenAt(): number {
    return (JSON.parse(this.text('dave/profile.txt')) as { readonly signedInAt: number }).signedInAt;
  }

  /** The setting `policy.keys` of its clusters. */
  get policyKeys(): readonly string[] {
    return (parse(this.text('eu.yaml')) as { readonly policy: { readonly keys: readonly string[] } }).policy.keys;
  }
}
