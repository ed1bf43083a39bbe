import type { Command } from 'commander';
import { collect, lazily, PUBLISHING_HELP, withPolicyKey, withPublishing } from './options.ts';

/** Registers `muster policy` with its subcommands. */
export function registerPolicy(program: Command): void {
  const policy = program
    .command('policy')
    .description('manage the signed policy that says who gets which roles in which clusters')
    .addHelpText(
      'after',
      '\nExamples:\n  muster policy check policy.yaml\n  muster policy apply policy.yaml\n  muster policy status',
    );
  policy
    .command('init')
    .description('create the policy key of a mesh that has none, or the next one')
    .option('--dir <folder>', 'the folder of the mesh; default: the only one here')
    .option('--key <file>', 'in a mesh without a folder: the file to create')
    .option('--next', 'create policy.next.key, to replace the key with "muster policy rotate"')
    .addHelpText(
      'after',
      `
"muster init" creates the key of a new mesh. A key is never overwritten. Whoever
has it decides who may sign in to each cluster that has its public key.

Examples:
  muster policy init --dir acme
  muster policy init --dir acme --next
  muster policy init --key ~/policy.key`,
    )
    .action(lazily(async () => (await import('../policy/init.ts')).runPolicyInit));
  policy
    .command('admin')
    .description('add the policy key of an administrator or a CI job to the folder, with a name')
    .argument('<name>', 'who holds the key, such as alice or ci')
    .argument('[public-key]', 'as "muster key new" prints it; default: that of policy.key')
    .option('--dir <folder>', 'the folder of the mesh; default: the only one here')
    .option('--ca-key <file>', 'the key of the CA, or - for standard input; default: ca.key in the folder')
    .addHelpText(
      'after',
      `
Writes the name and the key to admins.json, signed with the key of the CA. A
cluster obeys the key after you invite it again with --keep-keys and install its
new file. "muster policy rotate --from NAME" takes an administrator out again.

Examples:
  muster policy admin alice
  muster policy admin bob "$BOB_PUBLIC_KEY"`,
    )
    .action(lazily(async () => (await import('../policy/admin.ts')).runAdmin));
  policy
    .command('check')
    .description('check a policy for mistakes, without a key or a cluster')
    .argument('<file>', 'the policy, or - for standard input')
    .option('--strict', 'also fail if there are warnings about the content')
    .addHelpText('after', '\nExamples:\n  muster policy check policy.yaml')
    .action(lazily(async () => (await import('../policy/check.ts')).runCheck));
  const explain = policy
    .command('explain')
    .description('say which roles a policy gives to somebody, where, and by which rule')
    .argument('[file]', 'the policy, or - for standard input; default: the one in force')
    .option('--user <name>', 'a user of the policy')
    .option('--claims <file>', 'the output of "muster whoami --claims", or - for standard input')
    .option('--claim <name=value>', 'a claim of a person; repeatable', collect)
    .option('--label <key=value>', 'a label of one cluster, in place of the members; repeatable', collect)
    .option('--cluster <id>', 'the id of one cluster');
  withPolicyKey(explain)
    .addHelpText(
      'after',
      `
With a file and --label or --cluster it works offline. Otherwise it asks the mesh
for its members and blocks.

Examples:
  muster policy explain --user deploy-bot
  muster policy explain policy.yaml --claim groups=developers --label env=prod
  muster policy explain policy.yaml --claims claims.json --dir acme`,
    )
    .action(lazily(async () => (await import('../policy/explain.ts')).runExplain));
  withPublishing(policy.command('apply'))
    .description('sign a policy, and send it to all clusters')
    .argument('<file>', 'the policy, or - for standard input')
    .option('--dry-run', 'only show the difference from the policy in force')
    .option('--force', "in a team, with --yes: also replace a policy that is not in the file's Git history")
    .addHelpText(
      'after',
      `
Checks the file, shows the difference from the policy in force, and sends it to
any sign-in server, without a login. Blocks and revocations stay as they are.
Fails if somebody else applies another policy at the same time.

${PUBLISHING_HELP}

Examples:
  muster policy apply policy.yaml
  muster policy apply policy.yaml --dry-run
  printenv POLICY_KEY | muster policy apply policy.yaml --dir acme --key - --yes
  muster policy apply policy.yaml --server localhost:8443
  muster policy apply policy.yaml --server https://muster.eu.example.com:8443 \\
    --ca ca.crt --key policy.key`,
    )
    .action(lazily(async () => (await import('../policy/apply.ts')).runApply));
  withPolicyKey(policy.command('status'))
    .description('show what is in force, and name the clusters that do not enforce it')
    .option('--show <policy|blocks|revocations>', 'print only this; or unblocks, readmissions, removals')
    .option('--wait <duration>', 'wait this long at most until all clusters enforce it')
    .option('-o, --output <text|json|yaml>', 'output format; default text')
    .addHelpText(
      'after',
      `
Exits with 3 if a cluster lags, is down or cut off, does not obey the key or
reports a problem. All clusters in the memberlist and in clusters.yaml count,
except revoked and removed ones. With --show, they do not matter. It also exits
with 3 if only a retired key has signed something that is in force.

In the JSON, a cluster's state is "current" if it enforces the policy and all
blocks and revocations. Otherwise it is lagging, problem, down, left, absent,
other-key or unsupported.

Examples:
  muster policy status
  muster policy status --wait 2m -o json
  muster policy status --show policy > policy.yaml
  muster policy status --show blocks`,
    )
    .action(lazily(async () => (await import('../policy/status.ts')).runStatus));
  withPublishing(policy.command('rotate'))
    .description('sign the policy, all blocks and all revocations again with a new key')
    .option(
      '--from <public-key>',
      'a former key whose file is not in the folder, or a name in admins.json; repeatable',
      collect,
    )
    .option('--reviewed <file>', 'after a theft: sign only the entries of this output of "status -o yaml"')
    .addHelpText(
      'after',
      `
The new key is that of --key, or else policy.next.key. Give its public key to the
clusters first, and remove the old one only after this command has succeeded: a
cluster discards all that a removed key has signed.

It reads the policy, blocks and revocations of all clusters that it reaches, and
verifies and shows them before it signs. Servers refuse what the old key signs
later. When all clusters have the new signatures, policy.next.key becomes
policy.key. Otherwise it exits with 3: run it again when they are back.

In a team, --from NAME signs again with your own key what that administrator has
signed, and removes them from admins.json. What the others have signed stays.

With --reviewed it signs no policy: run "muster policy apply" afterwards.

Examples:
  muster policy init --next
  muster policy rotate
  muster policy rotate --from bob
  muster policy rotate --reviewed reviewed.yaml`,
    )
    .action(lazily(async () => (await import('../policy/rotate.ts')).runRotate));
}
