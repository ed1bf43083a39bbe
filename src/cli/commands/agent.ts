import type { Command } from 'commander';
import { AUTH_SETTING_LIST } from '../../platform/config/auth-settings.ts';
import type { FlagValues } from '../../platform/config/layer.ts';
import { describeDefault, isRepeatable, type Setting } from '../../platform/config/setting.ts';
import { CONFIG_FILE, SETTING_LIST } from '../../platform/config/settings.ts';
import type { Tracing } from '../../platform/observability/tracing.ts';
import { wantsTracing } from '../../platform/observability/tracing-wanted.ts';
import { version } from '../../platform/process/version.ts';
import type { DemoFlags } from '../demo/flags.ts';
import { standardOutput } from '../terminal/standard-output.ts';
import { AGENT_TOPICS, groupFlags } from './flag-groups.ts';
import { collect, ENTRY_FILE, lazily, plainOption } from './options.ts';

/** Registers `muster agent`, with a flag for every setting. */
export function registerAgent(program: Command): void {
  const agent = program.command('agent').description('start an agent from flags, variables or a file');
  addSettings(agent, SETTING_LIST);
  agent
    .option('--print-config', 'Print the effective configuration, with the source of every value, and exit.')
    .option('--record <file>', 'Record the inputs and effects of the protocol in a new file, for muster sim replay.');
  groupFlags(agent, AGENT_TOPICS);
  agent.addHelpText(
    'after',
    `
On SIGTERM or Ctrl-C, the agent leaves the mesh and exits. Each setting also has
a key in the configuration file, and an environment variable, shown in brackets.

Examples:
  muster agent --node-id eu
  muster agent --node-id us --gossip-bind 127.0.0.1:7947 \\
    --http-bind 127.0.0.1:8081 --join 127.0.0.1:7946
  muster agent --node-id prod-eu --label env=prod \\
    --api-endpoint https://api.prod-eu.example.com:6443
  muster agent --config muster.yaml --join 10.0.3.7
  muster agent --config muster.yaml --print-config`,
  );
  agent.action(async (flags: FlagValues) => {
    // Prepare standard output, so that it is no error if the reader of the configuration closes the pipe early.
    if (flags['printConfig'] === true) standardOutput();
    const tracing = await startTracing();
    const { runAgent } = await import('../../node/agent.ts');
    process.exitCode = await runAgent(flags, tracing);
  });
}

/**
 * Adds `--config` and a flag for each setting. All values stay text, which `src/platform/config` parses and validates.
 */
function addSettings(command: Command, settings: readonly Setting[]): void {
  command.option(
    `${CONFIG_FILE.flag} <${CONFIG_FILE.placeholder}>`,
    `${CONFIG_FILE.summary} [${CONFIG_FILE.variable}]`,
  );
  for (const setting of settings) {
    const { flag, kind, placeholder = kind.placeholder ?? 'name', summary, advice, variable, key } = setting;
    // A boolean flag alone means true.
    const value = kind.shape === 'boolean' ? `[${placeholder}]` : `<${placeholder}>`;
    const sentences = advice === undefined ? summary : `${summary} ${advice}`;
    const option = plainOption(
      `${flag} ${value}`,
      `${sentences} Default: ${describeDefault(setting)}. Key: ${key}. [${variable}]`,
    );
    command.addOption(isRepeatable(setting) ? option.argParser<string[]>(collect) : option);
  }
}

/** Registers `muster up`. */
export function registerUp(program: Command): void {
  program
    .command('up')
    .description('start an agent from an invitation')
    .argument('<file>', 'the invitation, written by "muster invite"')
    .addHelpText(
      'after',
      `
Runs until Ctrl-C. To change a setting, use its environment variable, which
"muster agent --help" lists.

The agent keeps its state in ~/.local/state/muster/MESH/ID, unless you set
MUSTER_DATA_DIR.

It also runs the sign-in server if you set MUSTER_AUTH_KUBECONFIG,
MUSTER_HAS_AUTH_SERVER=true or an identity source such as a users file.

Examples:
  muster up acme/prod-eu.yaml
  MUSTER_API_ENDPOINT=https://api.eu.example.com:6443 \\
    muster up acme/prod-eu.yaml`,
    )
    .action(async (file: string) => {
      const tracing = await startTracing();
      const { runUp } = await import('../up/run.ts');
      process.exitCode = await runUp(file, ENTRY_FILE, tracing);
    });
}

async function startTracing(): Promise<Tracing | undefined> {
  if (!wantsTracing(process.env)) return undefined;
  const { Tracing } = await import('../../platform/observability/tracing.ts');
  return new Tracing(version);
}

/** Registers `muster auth-server`, with a flag for each of its settings. */
export function registerAuthServer(program: Command): void {
  const command = program
    .command('auth-server')
    .description('run the sign-in server, which lets people sign in to this Kubernetes cluster')
    .option('--print-manifest', 'print the Kubernetes objects that it needs with these settings, and exit');
  addSettings(command, AUTH_SETTING_LIST);
  groupFlags(command, {
    'First steps:': /^--(?:config|print-manifest|auth-(?:bind|kubeconfig))$/,
    'Identity sources:': /^--auth-(?:users|oidc|tailscale)-/,
    'Access to the cluster:': /^--(?:auth-(?:grantable|imperson|trusted)|headlamp|api-)/,
    'Addresses and certificates:': /^--auth-/,
    'Shared with the agent:': /^--(?!help$)/,
  });
  command
    .addHelpText(
      'after',
      `
Reads the same file as muster agent. The cluster needs deploy/auth-server.yaml
(docs/sign-in/without-helm.md). With --auth-grantable-roles or --auth-impersonate
it needs the output of --print-manifest instead.

Examples:
  muster auth-server --config acme/prod-eu.yaml --print-manifest |
    kubectl apply -f -
  muster auth-server --auth-kubeconfig auth-server.kubeconfig \\
    --auth-users-file users.yaml`,
    )
    .action(lazily(async () => (await import('../auth-server/run.ts')).runAuthServer));
}

export function registerDoctor(program: Command): void {
  program
    .command('doctor')
    .description('diagnose the agent on this host and its connections')
    .option('--config <file>', "the agent's configuration file; MUSTER_ variables also apply")
    .option('-o, --output <text|json>', 'output format; default text')
    .option('--http <url>', "URL or HOST:PORT of the agent's HTTP server; default: from its settings [MUSTER_HTTP]")
    .addHelpText(
      'after',
      `
Checks the agent's settings and certificate, your server, and the connections to
and from the other clusters. Exits with 3 if it finds a problem, but not for a
warning. If the agent requires a token, set MUSTER_TOKEN.

On a machine with a login and no agent, it checks your sessions, gateways and
contexts. In a script, the missing agent still counts as a problem.

Examples:
  muster doctor
  muster doctor --http 127.0.0.1:8081
  muster doctor --config acme/prod-eu.yaml`,
    )
    .action(lazily(async () => (await import('../doctor/doctor.ts')).runDoctor));
}

export function registerDemo(program: Command): void {
  program
    .command('demo')
    .description('try a mesh of imaginary clusters on this machine')
    .option('--nodes <count>', 'number of agents, 1 to 50; default 5')
    .option('--for <duration>', 'stop this long after the agents are ready; exit with 1 unless all are HEALTHY')
    .addHelpText(
      'after',
      `
On a terminal, keys select a cluster (arrows or a number), fail its login server, kill, pause or restart its agent,
cut its network or change its labels. Press ? for a list. The fourth cluster is outbound: it only dials out.

Examples:
  muster demo
  muster demo --nodes 12
  muster demo --for 10s`,
    )
    .action(async (flags: DemoFlags) => {
      const { runDemo } = await import('../demo/demo.ts');
      process.exitCode = await runDemo(flags, ENTRY_FILE);
    });
}
