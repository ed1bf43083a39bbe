import { type Command, Help } from 'commander';
import { AUTH_SETTING_LIST } from '../../platform/config/auth-settings.ts';
import type { FlagValues } from '../../platform/config/layer.ts';
import { describeDefault, isRepeatable, type Setting } from '../../platform/config/setting.ts';
import { CONFIG_FILE, SETTING_LIST } from '../../platform/config/settings.ts';
import type { Tracing } from '../../platform/observability/tracing.ts';
import { wantsTracing } from '../../platform/observability/tracing-wanted.ts';
import { version } from '../../platform/process/version.ts';
import type { DemoFlags } from '../demo/flags.ts';
import { groupAgentFlags } from './agent-flag-groups.ts';
import { collect, ENTRY_FILE, lazily, plainOption } from './options.ts';

/** The widest column of flags in the help. */
const FLAG_COLUMN = 34;

/** Registers `muster agent`, with a flag for every setting. */
export function registerAgent(program: Command): void {
  const agent = program
    .command('agent')
    .description('run an agent until SIGTERM or SIGINT; then it leaves the mesh and exits')
    .option('--print-config', 'print the effective configuration, with the source of every value, and exit')
    .option('--record <file>', 'record the inputs and effects of the protocol in a new file, for muster sim replay');
  addSettings(agent, SETTING_LIST);
  groupAgentFlags(agent);
  agent.addHelpText(
    'after',
    `
Every setting can also be set by the environment variable in brackets, and in the file of --config.

Examples:
  muster agent --node-id eu
  muster agent --node-id us --gossip-bind 127.0.0.1:7947 --http-bind 127.0.0.1:8081 --join 127.0.0.1:7946
  muster agent --node-id prod-eu --api-endpoint https://api.prod-eu.example.com:6443 --label env=prod
  muster agent --config muster.yaml --join 10.0.3.7
  muster agent --config muster.yaml --print-config`,
  );
  agent.action(async (flags: FlagValues) => {
    const tracing = await startTracing();
    const { runAgent } = await import('../../agent/agent.ts');
    process.exitCode = await runAgent(flags, tracing);
  });
}

/** Adds `--config` and a flag for each setting. All values stay text, which `src/platform/config` parses and validates. */
function addSettings(command: Command, settings: readonly Setting[]): void {
  command.configureHelp({ formatItem });
  command.option(
    `${CONFIG_FILE.flag} <${CONFIG_FILE.placeholder}>`,
    `${CONFIG_FILE.summary} [${CONFIG_FILE.variable}]`,
  );
  for (const setting of settings) {
    const { flag, kind, placeholder = kind.placeholder ?? 'name', summary, advice, variable } = setting;
    // A boolean flag alone means true.
    const value = kind.shape === 'boolean' ? `[${placeholder}]` : `<${placeholder}>`;
    const sentences = advice === undefined ? summary : `${summary} ${advice}`;
    const option = plainOption(`${flag} ${value}`, `${sentences} Default: ${describeDefault(setting)}. [${variable}]`);
    command.addOption(isRepeatable(setting) ? option.argParser<string[]>(collect) : option);
  }
}

/** Commander wraps no description if one flag leaves too little room. So a long flag gets a line of its own. */
function formatItem(term: string, widest: number, description: string, help: Help): string {
  const width = Math.min(widest, FLAG_COLUMN);
  const format = (shown: string): string => Help.prototype.formatItem.call(help, shown, width, description, help);
  return help.displayWidth(term) > width ? `  ${term}\n${format('')}` : format(term);
}

/** Registers `muster up`. */
export function registerUp(program: Command): void {
  program
    .command('up')
    .description('run all that a cluster needs, with the file that `muster invite` has printed')
    .argument('<file>', 'the configuration file')
    .addHelpText(
      'after',
      `
Runs muster agent. It also runs muster auth-server if the configuration has a
policy key and access to Kubernetes, or an identity source such as a users file.
Both end with this command; if the sign-in server ends by itself, it is started
again. Set further settings by their environment variables. An outbound cluster
needs no port but that of MUSTER_HTTP_BIND, on loopback.

Examples:
  muster up prod-eu.yaml
  MUSTER_API_ENDPOINT=https://api.eu.example.com:6443 muster up prod-eu.yaml`,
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
  command
    .addHelpText(
      'after',
      `
Reads the same file as muster agent. The cluster needs deploy/auth-server.yaml
(docs/sign-in/without-helm.md). With --auth-grantable-roles or --auth-impersonate
it needs the output of --print-manifest instead.

Examples:
  muster auth-server --config prod-eu.yaml --print-manifest | kubectl apply -f -
  muster auth-server --auth-kubeconfig auth-server.kubeconfig \\
    --auth-users-file users.yaml`,
    )
    .action(lazily(async () => (await import('../auth-server/run.ts')).runAuthServer));
}

export function registerDoctor(program: Command): void {
  program
    .command('doctor')
    .description('check the agent on this host, its certificate, its servers and its connections to other agents')
    .option('--config <file>', 'the configuration file of the agent; its environment variables count too')
    .option('--http <url>', "URL or HOST:PORT of the agent's HTTP server; default: that of its settings [MUSTER_HTTP]")
    .addHelpText(
      'after',
      `
Asks each agent whether it reaches this one, so it also finds ports that are
closed on the way back. Exits with 3 if it finds a problem. If the agent
requires a token, set MUSTER_TOKEN. The id, mesh and address are those of the
running agent.

On a machine with a login and no agent, it checks your sessions, gateways and
contexts. In a script, the missing agent still counts as a problem.

Examples:
  muster doctor
  muster doctor --http 127.0.0.1:8081
  muster doctor --config prod-eu.yaml`,
    )
    .action(lazily(async () => (await import('../doctor/doctor.ts')).runDoctor));
}

export function registerDemo(program: Command): void {
  program
    .command('demo')
    .description('run several agents on this machine, one for each imaginary cluster, until Ctrl-C')
    .option('--nodes <count>', 'number of agents, 1 to 50; default 5')
    .option(
      '--for <duration>',
      'stop this long after all agents are ready; exit 1 if they do not all show each other as HEALTHY by then',
    )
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
