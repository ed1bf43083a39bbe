import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { isRecord } from '../../base/json.ts';
import { withoutSecrets } from '../../base/secrets.ts';
import { ExplainedError, printable, rawMessageOf } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { codeOf } from '../../platform/files/read.ts';

/** A folder may fetch a base from Git, which takes Kustomize up to 27 s each. */
const TIMEOUT_MS = 120_000;
const MAX_CAUSE_LENGTH = 600;

/**
 * Returns the manifests of a Kustomize folder. It asks no cluster.
 *
 * @throws {ExplainedError} if kubectl is missing or fails
 */
export async function kustomize(folder: string): Promise<string> {
  // The path is absolute, so that kubectl takes it neither for a flag nor for a URL.
  const options = { maxBuffer: MAX_BYTES.manifests, timeout: TIMEOUT_MS };
  try {
    return (await promisify(execFile)('kubectl', ['kustomize', resolve(folder)], options)).stdout;
  } catch (error) {
    if (codeOf(error) === 'ENOENT')
      throw new ExplainedError('kubectl is not on the PATH: install it to render folders');
    throw new ExplainedError(printable(`"kubectl kustomize ${folder}" failed: ${causeOf(error)}`));
  }
}

function causeOf(error: unknown): string {
  const { stderr, killed } = isRecord(error) ? error : {};
  if (killed === true) return `it has not ended after ${TIMEOUT_MS / 1_000} s`;
  // Warnings about deprecated fields come before the error, and begin with #.
  const lines = (typeof stderr === 'string' ? stderr : '').replaceAll(/^#.*/gm, '').trim() || rawMessageOf(error);
  const cause = withoutSecrets(lines.replace(/^error: /i, '').replaceAll(/\s+/g, ' '));
  // Kustomize puts the cause last, after every folder that led to it.
  return cause.length > MAX_CAUSE_LENGTH ? `…${cause.slice(-MAX_CAUSE_LENGTH)}` : cause;
}
