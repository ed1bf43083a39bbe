import type { Command } from 'commander';
import { collect, lazily, PUBLISHING_HELP, REASON_HELP, WHICH_REMOVAL_HELP, withPublishing } from './options.ts';

/** Registers `muster revoke` and `muster remove`. */
export function registerRevoke(program: Command): void {
  withPublishing(program.command('revoke'))
    .description('lock a cluster out by revoking its certificates')
    .argument('<id>', 'name of the cluster')
    .option('--undo', 'readmit the cluster with the certificates of its latest invitation')
    .option('--force', 'accept an id that is neither in clusters.yaml nor in the memberlist')
    .option('--cert <file>', 'with --undo: a new certificate from a CA of your own; repeatable', collect)
    .option('--reason <text>', REASON_HELP)
    .addHelpText(
      'after',
      `
The revocation is never sent through the revoked cluster. --undo needs new
keys: certificates from before the revocation stay refused.

${PUBLISHING_HELP}

${WHICH_REMOVAL_HELP}

Examples:
  muster revoke store-17 --http http://127.0.0.1:7980
  muster invite store-17 --output acme/store-17.yaml
  muster revoke store-17 --undo --http http://127.0.0.1:7980`,
    )
    .action(lazily(async () => (await import('../policy/revoke.ts')).runRevoke));

  withPublishing(
    program.command('remove'),
    'how long to wait for the cluster to stop, and for the others to confirm; default 30s, and longer while they confirm',
  )
    .description('retire a stopped cluster for good, and refuse its certificates')
    .argument('<id>', 'name of the cluster')
    .option('--reason <text>', REASON_HELP)
    .addHelpText(
      'after',
      `
Uninstall Muster in the cluster first. The cluster leaves all memberlists,
clusters.yaml and the reports, and the next login removes its context.
"muster invite" can use the name again.

The command changes nothing inside the cluster. If it was only switched off,
its sessions keep their roles, and its sign-in server admits people on a restart.

A revoked cluster stays revoked. A cluster whose certificates are not from
"muster invite" is revoked too, because its issuer could renew them.

A mesh holds up to 10,000 blocks and revocations. Each removed name counts as
one, so reuse the names of short-lived clusters.

${PUBLISHING_HELP}

${WHICH_REMOVAL_HELP}

Examples:
  muster remove store-17 --http http://127.0.0.1:7980
  muster remove ci-3 --yes --http http://127.0.0.1:7980`,
    )
    .action(lazily(async () => (await import('../policy/revoke.ts')).runRemove));
}
