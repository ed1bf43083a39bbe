import type { Command } from 'commander';
import { lazily, TOKEN_HELP, WHICH_REMOVAL_HELP, withNode } from './options.ts';

const RIGHTS_HELP = `Without authentication the agent needs --http-allow-writes.
${TOKEN_HELP}`;

/** Registers `muster join`, `muster leave` and `muster forget`. */
export function registerControl(program: Command): void {
  withNode(program.command('join').description('add bootstrap addresses to a running agent'))
    .argument('<address...>', 'HOST (port 7946), HOST:PORT, dns://NAME:PORT or dns+srv://_SERVICE._PROTO.NAME')
    .addHelpText(
      'after',
      `
The agent keeps the addresses until it stops. To keep them longer, add them to
its configuration. The command does not wait until another agent responds.
${RIGHTS_HELP}

Examples:
  muster join 10.0.3.7:7946
  muster join dns://muster.example.com:7946 && muster wait --for 'healthy>=2'`,
    )
    .action(lazily(async () => (await import('../control/membership.ts')).runJoin));

  withNode(program.command('leave').description('make an agent leave its mesh until it is restarted'))
    .option('-y, --yes', 'do not ask for confirmation; required without a terminal')
    .addHelpText(
      'after',
      `
Its cluster disappears from the memberlists of the others, with its outages. To
keep it there as LEFT, stop the agent with SIGTERM instead. The agent keeps
running, but it is not ready and its own memberlist no longer changes. An agent
with --replicated cannot leave.
${RIGHTS_HELP}

${WHICH_REMOVAL_HELP}

Examples:
  muster leave
  muster leave --yes --http http://127.0.0.1:8081`,
    )
    .action(lazily(async () => (await import('../control/membership.ts')).runLeave));

  withNode(program.command('forget').description('remove a dead member from all memberlists at once'))
    .argument('<id>', 'id of the member, which must be DEAD')
    .addHelpText(
      'after',
      `
Its outages disappear from the history too.
${RIGHTS_HELP}

${WHICH_REMOVAL_HELP}

Examples:
  muster forget prod-us
  muster members --state DEAD -o name | xargs -n 1 muster forget`,
    )
    .action(lazily(async () => (await import('../control/membership.ts')).runForget));
}

const LASTING_HELP = `With a data folder, changes last until the labels in the configuration change,
and otherwise until the agent stops. Without authentication the agent needs
--http-allow-writes. With --replicated, labels come only from the configuration.
${TOKEN_HELP}`;

/** Registers `muster label` with its subcommands. */
export function registerLabel(program: Command): void {
  const label = program
    .command('label')
    .description('show or change the labels of a cluster')
    .addHelpText(
      'after',
      `
A sidecar refuses changes. Edit the labels in its overrides.yaml instead.

Examples:
  muster label list
  muster label set env=prod
  muster label unset canary`,
    );

  withNode(label.command('list').description('list the labels'))
    .option('-o, --output <text|json|yaml>', 'output format; default text')
    .addHelpText(
      'after',
      `
${TOKEN_HELP}

Examples:
  muster label list
  muster label list -o json`,
    )
    .action(lazily(async () => (await import('../control/label.ts')).runLabelList));

  withNode(label.command('set').description('add or change labels'))
    .argument('<key=value...>', 'labels, in Kubernetes syntax')
    .addHelpText(
      'after',
      `
${LASTING_HELP}

Examples:
  muster label set env=prod
  muster label set tier=edge topology.kubernetes.io/region=eu-west-1`,
    )
    .action(lazily(async () => (await import('../control/label.ts')).runLabelSet));

  withNode(label.command('unset').description('remove labels'))
    .argument('<key...>', 'keys of labels')
    .addHelpText(
      'after',
      `
${LASTING_HELP}

Examples:
  muster label unset canary
  muster label unset canary tier`,
    )
    .action(lazily(async () => (await import('../control/label.ts')).runLabelUnset));

  const usual = label.configureOutput();
  label.configureOutput({
    outputError: (text, write) => usual.outputError?.(text + labelAdvice(label.args[0]), write),
  });
}

/**
 * Returns a hint at the right subcommand for a user who has typed the syntax of `kubectl label`. The hint does not
 * repeat the argument, which may be a secret.
 */
function labelAdvice(argument = ''): string {
  if (argument.startsWith('-')) return '';
  if (argument.includes('=')) return 'To set a label, run:\n  muster label set KEY=VALUE\n';
  return argument.endsWith('-') ? 'To remove a label, run:\n  muster label unset KEY\n' : '';
}
