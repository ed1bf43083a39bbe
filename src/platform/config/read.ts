import type { Result } from '../../base/result.ts';
import { shownPath } from '../../base/secrets.ts';
import { quote, rawMessageOf, shortMessage } from '../../base/text.ts';
import { ALL_SETTING_LIST } from './auth-settings.ts';
import { Draft, type Settled, settle } from './draft.ts';
import { readFileLayer } from './file.ts';
import { type Environment, type FlagValues, flagAttribute, type Layer, readEnvironment, readFlags } from './layer.ts';
import type { ConfigProblem } from './problem.ts';
import type { Host, Server, Setting } from './setting.ts';
import { CONFIG_FILE } from './settings.ts';
import { withoutFinalBreaks } from './white-space.ts';
import { headOf } from './yaml-head.ts';

/** The inputs from which a configuration is read. */
export interface ConfigInput extends Host {
  /** See {@link FlagValues}. Flags that are not settings are ignored. */
  readonly flags: FlagValues;
  readonly env: Environment;
  /** Returns the text of a file, or throws. Called at most once for each file. */
  readonly readFile: (path: string) => string;
  /** Whether an optional file exists. Without this function, every file is assumed to exist. */
  readonly exists?: (path: string) => boolean;
  /** Whether `readFile` returns a copy from the agent's saved state. Default: false. */
  readonly isStored?: boolean;
}

/**
 * The steps from the input to the configuration of one server. They are separate, because a reload mixes previous and
 * new settings.
 */
export interface ConfigReader<Config> {
  readonly server: Server;
  /** Reads and validates the settings. */
  read(input: ConfigInput): Result<Draft, readonly ConfigProblem[]>;
  assemble(draft: Draft, input: ConfigInput): Config;
  /** The keys of the settings whose change makes a difference to this server. */
  changes(before: Draft, after: Draft, input: ConfigInput): readonly string[];
}

/**
 * Reads settings from flags, environment and file, in that order of precedence. The file may contain any setting of
 * Muster, and the returned draft has those that are valid.
 *
 * @param settings the settings of this server. Only these are read from flags, and only their invalid values are
 *   reported
 * @param isUsed returns false for a setting that has no effect in this configuration, so that an invalid value of it is
 *   ignored
 */
export function readSettings(
  input: ConfigInput,
  settings: readonly Setting[],
  isUsed: (key: string, draft: Draft) => boolean = () => true,
): { readonly draft: Draft; readonly problems: ConfigProblem[] } {
  const environment = readEnvironment(ALL_SETTING_LIST, input.env);
  const withFile = (file: Layer) => {
    const layers = [readFlags(settings, input.flags), environment, file];
    const problems = layers.flatMap((layer) => layer.problems);
    const settled = new Map<string, Settled>();
    const invalid = new Map<string, readonly ConfigProblem[]>();
    for (const setting of ALL_SETTING_LIST) {
      const outcome = settle(setting, layers, input);
      if (outcome.ok) settled.set(setting.key, outcome.value);
      else if (settings.some(({ key }) => key === setting.key)) invalid.set(setting.key, outcome.error);
    }
    const draft = new Draft(settled, file.slips);
    for (const [key, errors] of invalid) if (isUsed(key, draft)) problems.push(...errors);
    return { draft, problems };
  };
  const file = readFile(input, (head) => withFile(head).problems);
  const { draft, problems } = withFile(file);
  return { draft, problems: file.isHead === true ? problems.map(withLowerBound) : problems };
}

/** Corrects the count at the end of a message, because the rest of the file may have more. */
function withLowerBound(problem: ConfigProblem): ConfigProblem {
  return { ...problem, message: problem.message.replace(/, got (\d+)$/, ', got at least $1') };
}

type Given<Fields> = { readonly [Name in keyof Fields]?: Exclude<Fields[Name], undefined> };

/** Omits the fields that are undefined. */
export function given<Fields extends object>(fields: Fields): Given<Fields> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Given<Fields>;
}

/** The path of the configuration file, or undefined when none is given. */
export function configFileOf({ flags, env }: Pick<ConfigInput, 'flags' | 'env'>): string | undefined {
  const flag = flags[flagAttribute(CONFIG_FILE.flag)];
  const variable = withoutFinalBreaks(env[CONFIG_FILE.variable] ?? '');
  if (flag !== undefined) return withoutFinalBreaks(String(flag));
  return variable === '' ? undefined : variable;
}

/** Returns only the head of a large file, with `isHead`, if that already has a mistake. */
function readFile(
  { flags, env, readFile }: ConfigInput,
  problemsWith: (file: Layer) => readonly ConfigProblem[],
): Layer & { readonly isHead?: true } {
  const path = configFileOf({ flags, env });
  if (path === undefined) return { given: new Map(), problems: [] };
  let content: string;
  try {
    content = readFile(path);
    const lack = whyEmpty(content);
    if (lack !== undefined) throw new Error(`${lack}: write it again, for example with "muster invite"`);
  } catch (error) {
    const isFlag = flags[flagAttribute(CONFIG_FILE.flag)] !== undefined;
    const source = isFlag ? CONFIG_FILE.flag : CONFIG_FILE.variable;
    const reason = shortMessage(rawMessageOf(error));
    const message = `must name a file that can be read, got ${quote(shownPath(path))} (${reason})`;
    return { given: new Map(), problems: [{ code: 'MUSTER_CONFIG_FILE_UNREADABLE', source, message }] };
  }
  const head = headOf(content);
  const first = head === undefined ? undefined : readFileLayer(ALL_SETTING_LIST, path, head);
  if (first && problemsWith(first).some(({ source }) => source.startsWith(`${path}:`)))
    return { ...first, isHead: true };
  return readFileLayer(ALL_SETTING_LIST, path, content);
}

/**
 * Returns why a file seems to have lost its content by accident, or undefined if it does not. A file whose settings are
 * commented out is not an accident.
 */
function whyEmpty(content: string): string | undefined {
  const text = content.trim();
  // A shell empties the file to which it redirects output, before the command writes to it or fails.
  if (text === '') return 'it is empty';
  if (!text.startsWith('#') || text.includes('\n')) return undefined;
  // `echo $(muster invite …)` joins all lines to the first one, which is a comment.
  const keys = new Set(ALL_SETTING_LIST.map(({ key }) => `${key.split('.', 1)[0]}:`));
  const [, ...words] = text.replace(/^#+\s*/, '').split(/\s+/);
  return words.some((word) => keys.has(word)) ? 'it has lost its line breaks, so all of it is one comment' : undefined;
}
