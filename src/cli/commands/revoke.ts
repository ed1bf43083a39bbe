import type { Command } from 'commander';
import { collect, lazily, PUBLISHING_HELP, withPublishing } from './options.ts';

/** Registers `muster revoke`. */
export function registerRevoke(program: Command): void {
  withPublishing(program.command('revoke'))
    .description('make all clusters refuse the certificates of one, and remove it from the mesh')
    .argument('<id>', 'name of the cluster')
    .option('--undo', 'readmit the cluster with the certificates of its latest invitation')
    .option('--force', 'accept an id that is neither in clusters.yaml nor in the memberlist')
    .option('--cert <file>', 'with --undo: a new certificate from a CA of your own; repeatable', collect)
    .addHelpText(
      'after',
      `
The revocation is never sent through the revoked cluster. --undo needs new
keys: certificates from before the revocation stay refused.

${PUBLISHING_HELP}

Examples:
  muster revoke store-17
  muster invite store-17 --output store-17.yaml
  muster revoke store-17 --undo`,
    )
    .action(lazily(async () => (await import('../policy/revoke.ts')).runRevoke));
}
