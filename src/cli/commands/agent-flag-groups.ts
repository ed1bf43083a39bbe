import { type Command, Help, type Option } from 'commander';

const FIRST = 'First steps:';
const OTHER = 'Other options:';

/** In the order in which a new user needs them. */
const FIRST_FLAGS = [
  '--config',
  '--node-id',
  '--mesh',
  '--join',
  '--gossip-bind',
  '--gossip-advertise',
  '--http-bind',
  '--api-endpoint',
  '--label',
  '--service-url',
  '--service-check-url',
  '--print-config',
];

/** Any other flag goes under the first heading that matches its name, so a new setting rarely needs an entry. */
const TOPICS: Readonly<Record<string, RegExp>> = {
  'Your service:': /^--(?:service-|annotation$|check-last-known$)/,
  'API server and sign-in server:': /^--(?:api|auth|has-auth)-/,
  'Certificates and keys:': /^--(?:gossip-tls-|gossip-insecure|policy-)/,
  'Pods and outbound clusters:': /^--(?:replicated|siblings|rolling-update|outbound|(?:no-)?relay|gossip-proxy)$/,
  'State and overrides:': /^--(?:data|state|overrides)-/,
  'Gossip and failure detection:': /^--(?:gossip|rpc)-|-(?:threshold|retention)$/,
  'HTTP server:': /^--http-/,
  'Log and metrics:': /^--(?:log-|metrics-|record$)/,
};
const HEADINGS = [FIRST, ...Object.keys(TOPICS), OTHER];

/** Lists the flags of `muster agent` by topic. Call it after the last flag is added. */
export function groupAgentFlags(agent: Command): void {
  for (const option of agent.options) option.helpGroup(headingOf(option));
  const usual = new Help();
  agent
    .optionsGroup(OTHER)
    .helpOption(true)
    .configureHelp({
      ...agent.configureHelp(),
      visibleOptions: (command) => usual.visibleOptions(command).toSorted((a, b) => rankOf(a) - rankOf(b)),
      // Commander would order the headings by the registration of their flags.
      groupItems: (_registered, visible, groupOf) => usual.groupItems(visible, visible, groupOf),
    });
}

function headingOf({ long = '' }: Option): string {
  if (FIRST_FLAGS.includes(long)) return FIRST;
  return Object.entries(TOPICS).find(([, names]) => names.test(long))?.[0] ?? OTHER;
}

function rankOf(option: Option): number {
  const first = FIRST_FLAGS.indexOf(option.long ?? '');
  return first >= 0 ? first : FIRST_FLAGS.length + HEADINGS.indexOf(headingOf(option));
}
