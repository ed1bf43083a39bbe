import { ALL_SETTING_LIST, AUTH_SETTING_LIST } from '../src/platform/config/auth-settings.ts';
import { describeDefault, isRepeatable, type Setting } from '../src/platform/config/setting.ts';

/** The heading for the settings below each top-level key. All others belong to the agent. */
const HEADINGS: Readonly<Record<string, string>> = {
  gossip: 'Gossip',
  http: 'HTTP and metrics',
  metrics: 'HTTP and metrics',
  cluster: 'Cluster',
};

/** The settings below `cluster` that only a cluster with sign-in needs. */
const PUBLISHED_FOR_SIGN_IN = /^cluster\.(?:apiPort|hasAuthServer|authUrl|authPublicUrl)$/;

/** Formats that several settings share. The rows have the name, and the page explains it once. */
const FORMATS: Readonly<Record<string, string>> = {
  path: 'a path of 1 to 4096 characters without control characters',
  PEM: 'the path of a file in PEM, or its content',
  address: 'HOST:PORT, such as 127.0.0.1:7946, [::1]:7946 or 0.0.0.0:0',
  'secure URL': 'an https:// URL without credentials, or an http:// one of this machine',
  URL: 'an absolute http:// or https:// URL without credentials, of at most 2048 bytes',
  identifier: '1 to 256 visible ASCII characters without spaces',
  boolean: 'true or false',
};

const code = (text: string): string => `\`${text}\``;
const headingOf = ({ key }: Setting): string => HEADINGS[key.split('.')[0] ?? ''] ?? 'Agent';

function formatOf({ kind: { expects } }: Setting): string {
  const shared = Object.entries(FORMATS).find(([, text]) => expects.startsWith(text));
  if (shared !== undefined) return expects.replace(shared[1], shared[0]);
  return expects.replace(/^a (?:whole number|duration) from /, '');
}

/** The columns of a table, by their titles. */
type Columns = Readonly<Record<string, (setting: Setting) => string>>;

function defaultOf(setting: Setting): string {
  const text = describeDefault(setting);
  return setting.defaultWords ?? (text === 'none' ? text : code(text));
}

const COLUMNS: Columns = {
  'Flag, variable, key': (setting) =>
    `${code(setting.flag)}${isRepeatable(setting) ? ' (repeatable)' : ''}, ${code(setting.variable)}, ${code(setting.key)}`,
  Default: defaultOf,
  Format: formatOf,
};

/** The agent's tables add the first sentence of each description. `--help` always has the full text. */
const WITH_MEANING: Columns = { ...COLUMNS, Meaning: ({ summary }) => summary.split(/(?<=\.) /, 1).join('') };

function section(heading: string, settings: readonly Setting[], columns = COLUMNS): string {
  const titles = Object.keys(columns);
  const rows = settings.map((setting) => Object.values(columns).map((cellOf) => cellOf(setting)));
  const lines = [titles, titles.map(() => '---'), ...rows].map(
    (cells) => `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |\n`,
  );
  return `## ${heading}\n\n${lines.join('')}`;
}

function agentSections(): readonly string[] {
  const settings = ALL_SETTING_LIST.filter(({ key }) => !key.startsWith('auth.') && !PUBLISHED_FOR_SIGN_IN.test(key));
  const tables = ['Agent', ...new Set(Object.values(HEADINGS))].map((heading) => {
    const group = settings.filter((setting) => headingOf(setting) === heading);
    return section(heading, group, WITH_MEANING);
  });
  const formats = Object.entries(FORMATS).map(([name, text]) => `- ${name}: ${text}\n`);
  return [...tables, `## Formats\n\n${formats.join('')}`];
}

function signInSections(): readonly string[] {
  const own = ALL_SETTING_LIST.filter(({ key }) => key.startsWith('auth.'));
  const published = ALL_SETTING_LIST.filter(({ key }) => PUBLISHED_FOR_SIGN_IN.test(key));
  const shared = AUTH_SETTING_LIST.filter(({ key }) => !key.startsWith('auth.')).map(({ flag }) => code(flag));
  return [
    section('Sign-in server', own),
    `The sign-in server also reads ${shared.join(', ')}.\n`,
    section('What the agent publishes', published),
  ];
}

/** All settings as sections of Markdown, by the page that shows them. */
export function settingsTables(): Readonly<Record<string, string>> {
  return {
    'docs/reference/configuration.md': agentSections().join('\n'),
    'docs/sign-in/reference/settings.md': signInSections().join('\n'),
  };
}
