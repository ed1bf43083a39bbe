/** Decides who may confirm a deployment. All texts are safe to print. */
import type { Dialogue } from '../../platform/process/dialogue.ts';
import type { DeployFlags } from './target.ts';

interface Stakes {
  /** Whether the cluster lacks the agent's Secret, so that nothing shows that it is the right one. */
  readonly isFirstInstall: boolean;
  /** Whether the server's own fields would change, or a maintenance would end. */
  readonly harmsServer: boolean;
}

/**
 * Asks the question, unless `--yes` answers or refuses it.
 *
 * @returns why nothing may be changed, or undefined to go ahead
 */
export async function refusalOf(
  { isFirstInstall, harmsServer }: Stakes,
  { yes = false, secretsOnly = false }: DeployFlags,
  ask: () => ReturnType<Dialogue['confirm']>,
): Promise<string | undefined> {
  const unchanged = 'nothing was changed';
  const harm = `${unchanged}, because --yes never changes your server or ends a maintenance. Make the folder match the cluster, or confirm on a terminal, without --yes`;
  if (yes && harmsServer) return harm;
  if (yes && (secretsOnly || !isFirstInstall)) return undefined;
  const answer = await ask();
  if (answer === 'yes') return undefined;
  if (answer === 'no') return unchanged;
  if (harmsServer) return harm;
  if (!isFirstInstall) return `${unchanged}, because there is no terminal to ask on. To confirm, add --yes`;
  return `${unchanged}, because nothing shows that this is the right cluster. Confirm on a terminal, or check the API server above and first run with --secrets-only --yes`;
}
