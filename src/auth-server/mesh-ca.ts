import type { Logger } from 'pino';
import { isPem } from '../base/secrets.ts';
import { readPem } from '../files/read.ts';
import { watchFiles } from '../files/watch.ts';
import { parseCertificates } from '../security/credentials.ts';
import { warnOfNameConstraints } from '../security/name-constraints.ts';

/** Warns of name constraints in the CAs of the mesh, at the start and whenever they change. The auth server reads them for each use. */
export class MeshCaCheck {
  readonly #logger: Logger;
  #checked: string | undefined;
  #unwatch = (): void => undefined;

  constructor(source: string | undefined, logger: Logger) {
    this.#logger = logger;
    this.configure(source);
  }

  /** @param source `gossip.tls.ca`: PEM, or the path of its file */
  configure(source: string | undefined): void {
    this.#unwatch();
    if (source === undefined) return;
    this.#unwatch = watchFiles(isPem(source) ? [] : [source], () => void this.#check(source));
    void this.#check(source);
  }

  close(): void {
    this.#unwatch();
  }

  async #check(source: string): Promise<void> {
    // Each use of an unreadable file reports that itself.
    const pem = await readPem(source, 'certificate authority').catch(() => '');
    if (pem === this.#checked) return;
    this.#checked = pem;
    warnOfNameConstraints(parseCertificates(pem) ?? [], this.#logger);
  }
}
