import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { selfSigned } from '../platform/certificates.ts';
import { releasesWith } from './saved-files.ts';

/** The JSON in a state Secret, as far as tests read it. */
interface StateJson {
  readonly writtenAt: number;
  readonly records: readonly { readonly id: string; readonly address: string }[];
  readonly directives: readonly object[];
  readonly extension: string;
}

/** What scripts/record-release/sidecar.ts has kept of a release (test/released/README.md). */
export class ReleasedSidecar {
  static readonly all: readonly ReleasedSidecar[] = releasesWith('throwaway-sidecar').map(
    ({ release }) => new ReleasedSidecar(release),
  );

  /** Those with refused overrides, and with the components `siblings` and `service-mesh`. */
  static readonly since050: readonly ReleasedSidecar[] = ReleasedSidecar.all.filter(
    ({ release }) => release !== '1905b57',
  );

  /** These releases stored annotations. */
  static readonly since070: readonly ReleasedSidecar[] = ReleasedSidecar.since050.filter(
    ({ release }) => !['87b8278', '191cf2e'].includes(release),
  );

  readonly release: string;

  private constructor(release: string) {
    this.release = release;
  }

  path(name: string): string {
    return join('test/released', this.release, 'throwaway-sidecar', name);
  }

  text(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  get packedState(): Buffer {
    return Buffer.from(this.#secret.data.state, 'base64');
  }

  get state(): StateJson {
    return JSON.parse(gunzipSync(this.packedState).toString()) as StateJson;
  }

  /**
   * Starts an API server that responds to every request with the state Secret, until the test ends.
   *
   * @param folder gets the files of the service account
   * @returns the variables of a pod
   */
  async serveSecret(folder: string): Promise<Readonly<Record<string, string>>> {
    const { cert, key } = await selfSigned('api');
    const server = createServer({ cert, key }, (_, response) => response.end(JSON.stringify(this.#secret)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    for (const [name, text] of Object.entries({ 'ca.crt': cert, namespace: 'shop', token: 'throwaway' }))
      await writeFile(join(folder, name), text);
    return {
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String((server.address() as AddressInfo).port),
      MUSTER_STATE_SECRET: 'muster-agent-state',
      MUSTER_STATE_TOKEN_FILE: join(folder, 'token'),
    };
  }

  get #secret() {
    return parse(this.text('state-secret.yaml')) as { readonly data: { readonly state: string } };
  }
}
