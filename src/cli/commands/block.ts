import type { Command } from 'commander';
import { CA_HELP, collect, lazily, PUBLISHING_HELP, REASON_HELP, selectorOption, withPublishing } from './options.ts';

/** Registers `muster block`, `muster unblock` and `muster sessions`. */
export function registerBlock(program: Command): void {
  withPublishing(program.command('block'))
    .description("end a user's sessions in all clusters, and refuse new ones")
    .argument('<user>', 'name, e-mail address or subject of the user, in any letter case')
    .option('--subject <subject>', 'a stable id of the user at the provider, or a public key; repeatable', collect)
    .option('--reason <text>', REASON_HELP)
    .addHelpText(
      'after',
      `
A block wins over every grant, and applying a policy never undoes it. It also
matches the user's public keys and the subjects of the user's sessions, so a new
name does not escape it. It does not end a stream that goes straight to an API
server.

${PUBLISHING_HELP}

Examples:
  muster block alice@example.com
  muster block alice@example.com --subject 00u1a2b3c4
  muster block alice@example.com --reason "INC-12: laptop stolen"
  muster block deploy-bot --dir acme --yes`,
    )
    .action(lazily(async () => (await import('../policy/block.ts')).runBlock));
  withPublishing(program.command('unblock'))
    .description('let a blocked user sign in again')
    .argument('<user>', 'name or subject of the user, in any letter case')
    .option('--reason <text>', REASON_HELP)
    .addHelpText(
      'after',
      `
Sessions and logins from before the block stay ended.

${PUBLISHING_HELP}

Examples:
  muster unblock alice@example.com`,
    )
    .action(lazily(async () => (await import('../policy/block.ts')).runUnblock));
  program
    .command('sessions')
    .description('list who is signed in to which cluster')
    .option('--user <user>', 'only this name, e-mail address or subject, in any letter case; repeatable', collect)
    .option('--cluster <id>', 'only this cluster; repeatable', collect)
    .addOption(selectorOption('only clusters with these labels'))
    .option('-o, --output <table|wide|json|yaml>', 'output format; default table')
    .option('--dir <folder>', 'the folder with ca.crt and clusters.yaml; default: the only one here')
    .option('--key <file>', 'the policy key, or - for standard input; default: policy.key in the folder')
    .option('--server <server>', 'id, URL or HOST:PORT of the sign-in server to use; default: any of clusters.yaml')
    .option('--ca <file>', CA_HELP)
    .option('--mesh <name>', 'use your login to this mesh, not a policy key')
    .addHelpText(
      'after',
      `
Uses the policy key if a flag names it, or if a folder here has it. Otherwise it
uses your last login, which a rule of the policy must make an auditor. Names the
clusters that give no list, and then exits with 3. Where an auditor has no
session, their login works only until its id token expires.

In a pipe, each session has one line, and a role that ends before its session
is followed by "until TIME". The JSON has "sessions" and "missing". A session has
id, username, subject, source, account, grants, since and until, and aliases,
impersonation.user and reason if they apply.

Examples:
  muster sessions
  muster sessions --user alice@example.com -o wide
  muster sessions --dir acme -l env=prod -o json`,
    )
    .action(lazily(async () => (await import('../policy/sessions.ts')).runSessions));
}
