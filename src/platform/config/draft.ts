import { invariant } from '../../base/invariant.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import type { ALL_SETTINGS, AnySettingKey } from './auth-settings.ts';
import { type FileSlips, type Layer, splitAtCommas } from './layer.ts';
import { type ConfigProblem, type ConfigProblemCode, problemSource, type Source } from './problem.ts';
import { type Host, isRepeatable, type Setting, type ValueOf } from './setting.ts';
import { readTrimmed } from './white-space.ts';

/**
 * The most problems that are reported for one value. Without a limit, a long invalid list could exceed the number of
 * arguments that `push(...problems)` accepts.
 */
const MAX_PROBLEMS = 100;

/** The effective value of a setting. */
export interface Settled {
  readonly source: Source;
  /** Absent when there is no default, or when the default depends on another setting. */
  readonly value?: unknown;
}

type Table = typeof ALL_SETTINGS;
type Value<Key extends AnySettingKey> = ValueOf<Table[Key]>;
type KeyWithDefault = {
  [Key in AnySettingKey]: Table[Key] extends { defaultText: unknown } ? Key : never;
}[AnySettingKey];

/**
 * The part of a key after the prefix, such as `bind` for `http.bind`. It is `never` for a key that is not directly
 * below the prefix.
 */
type NameIn<Prefix extends string, Key> = Key extends `${Prefix}${infer Name}`
  ? Exclude<Name, `${string}.${string}`>
  : never;

/** The values directly below a prefix. A setting without a default may be absent. */
export type Group<Prefix extends string> = { readonly [Key in KeyWithDefault as NameIn<Prefix, Key>]: Value<Key> } & {
  readonly [Key in Exclude<AnySettingKey, KeyWithDefault> as NameIn<Prefix, Key>]?: Value<Key>;
};

/**
 * The settings that have been read and are valid on their own, with typed values. Conflicts between them are checked on
 * this draft, before the configuration is assembled.
 */
export class Draft {
  readonly #settled: ReadonlyMap<string, Settled>;
  readonly slips: FileSlips;

  constructor(settled: ReadonlyMap<string, Settled>, slips: FileSlips = { blank: new Map(), negations: [] }) {
    this.#settled = settled;
    this.slips = slips;
  }

  /** The value of a setting, or undefined when it has none or an invalid one. */
  find<Key extends AnySettingKey>(key: Key): Value<Key> | undefined {
    return this.#settled.get(key)?.value as Value<Key> | undefined;
  }

  /** The value of a setting that must have one. Call it only when the configuration has no problems. */
  get<Key extends AnySettingKey>(key: Key): Value<Key> {
    const value = this.find(key);
    invariant(value !== undefined, `${key} has a value`);
    return value;
  }

  /**
   * The values directly below a prefix such as `http.oidc.`, by name. Call it only when the configuration has no
   * problems.
   */
  group<Prefix extends '' | `${string}.`>(prefix: Prefix): Group<Prefix> {
    const entries = [...this.#settled]
      .filter(([key, { value }]) => value !== undefined && key.startsWith(prefix) && !key.includes('.', prefix.length))
      .map(([key, { value }]) => [key.slice(prefix.length), value]);
    return Object.fromEntries(entries) as Group<Prefix>;
  }

  /**
   * Builds a problem that points to where the setting was given. Returns an empty list if the setting is invalid,
   * because that has been reported already.
   */
  problem(code: ConfigProblemCode, key: AnySettingKey, message: string): ConfigProblem[] {
    const source = this.source(key);
    return source === undefined ? [] : [{ code, source: problemSource(source, key), message }];
  }

  /** Returns a copy of this draft in which the settings in `keys` have the values and sources from `other`. */
  with(keys: readonly string[], other: Draft): Draft {
    const kept = [...this.#settled].filter(([key]) => !keys.includes(key));
    const taken = [...other.#settled].filter(([key]) => keys.includes(key));
    return new Draft(new Map([...kept, ...taken]), this.slips);
  }

  /** The source of a value, or undefined when the value is invalid. */
  source(key: AnySettingKey): Source | undefined {
    return this.#settled.get(key)?.source;
  }
}

/**
 * Determines the value of a setting: the first layer that has one wins, then the default. Lists and maps are not merged
 * across layers. The values of the other layers are validated too, so that an error there does not first appear when
 * the overriding value is removed.
 *
 * @param layers - in order of precedence, highest first
 */
export function settle(
  setting: Setting,
  layers: readonly Layer[],
  host: Host,
): Result<Settled, readonly ConfigProblem[]> {
  const problems: ConfigProblem[] = [];
  let settled: Settled | undefined;
  for (const { given } of layers) {
    const one = given.get(setting.key);
    if (one === undefined) continue;
    const read = one.texts === undefined ? undefined : readTrimmed(setting.kind, one.texts);
    if (read?.ok === false) problems.push(...read.error.slice(0, MAX_PROBLEMS));
    // An empty value overrides the layers of lower precedence. Its source is recorded as `default`, so that the checks
    // for conflicts treat the setting as not set.
    if (read?.ok === true && read.value === undefined) settled ??= { source: { kind: 'default' } };
    settled ??= { source: one.source, value: read?.ok === true ? read.value : undefined };
  }
  if (problems.length > 0) return err(problems);
  return settled === undefined ? settleDefault(setting, host) : ok(settled);
}

function settleDefault(setting: Setting, host: Host): Result<Settled, readonly ConfigProblem[]> {
  const source: Source = { kind: 'default' };
  const { defaultText, kind } = setting;
  if (defaultText === undefined) return ok({ source });
  const given = typeof defaultText === 'string' ? { at: setting.flag, text: defaultText } : defaultText(host);
  const texts = isRepeatable(setting) ? splitAtCommas(given.text).map((text) => ({ at: given.at, text })) : [given];
  const read = kind.read(texts, quote);
  if (read.ok) return ok({ source, value: read.value });
  return err(
    read.error.map(({ code, source, message }) => ({ code, source, message: `${message}; set ${setting.flag}` })),
  );
}
