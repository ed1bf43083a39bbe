import buildOnce from '../../helpers/general/build-once.ts';
import { namespaceName, sweepNamespaces } from './namespaces.ts';
import { whatIsMissing } from './preconditions.ts';

/**
 * Builds the program, and removes namespaces that a killed run has left. On a machine where the suite cannot run, it
 * fails instead of skipping, so that a pass always means that the scenarios were run.
 */
export default function setup(): () => void {
  const missing = whatIsMissing(process.getuid?.(), namespaceName('trial'));
  if (missing !== undefined) throw new Error(`the end-to-end suite cannot run: ${missing}`);
  sweepNamespaces();
  buildOnce();
  return sweepNamespaces;
}
