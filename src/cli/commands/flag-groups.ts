import { type Command, Help, type Option } from 'commander';

const OTHER = 'Other options:';

/**
 * Maps each heading of the help to a pattern for flag names. A flag goes under the first heading that matches, so a new
 * setting rarely needs an entry.
 */
type Topics = Readonly<Record<string, RegExp>>;

export const AGENT_TOPICS: Topics = {
  'First steps:':
    /^--(?:(?:print-)?config|node-id|mesh|join|gossip-(?:bind|advertise)|http-bind|api-endpoint|label|service-(?:check-)?url)$/,
  'Your service:': /^--(?:service-|annotation$|prefer$|check-last-known$)/,
  'API server and sign-in server:': /^--(?:api|auth|has-auth)-/,
  'Certificates and keys:': /^--(?:gossip-tls-|gossip-insecure|policy-)/,
  'Pods and outbound clusters:': /^--(?:replicated|siblings|rolling-update|outbound|(?:no-)?relay|gossip-proxy)$/,
  'State and overrides:': /^--(?:data|state|overrides)-/,
  'Gossip and failure detection:': /^--(?:gossip|rpc)-|-(?:threshold|retention)$/,
  'HTTP server:': /^--http-/,
  'Log and metrics:': /^--(?:log-|metrics-|record$)/,
};

/** Groups the flags in a command's help by topic. Call it after the last flag is added. */
export function groupFlags(command: Command, topics: Topics): void {
  const headings = [...Object.keys(topics), OTHER];
  const headingOf = ({ long = '' }: Option): string => headings.find((each) => topics[each]?.test(long)) ?? OTHER;
  const rankOf = (option: Option): number => headings.indexOf(headingOf(option));
  for (const option of command.options) option.helpGroup(headingOf(option));
  const usual = new Help();
  command
    .optionsGroup(OTHER)
    .helpOption('-h, --help')
    .configureHelp({
      visibleOptions: () => usual.visibleOptions(command).toSorted((a, b) => rankOf(a) - rankOf(b)),
      // Commander would order the headings by the registration of their flags.
      groupItems: (_registered, visible, groupOf) => usual.groupItems(visible, visible, groupOf),
    });
}
