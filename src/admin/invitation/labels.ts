/** The labels of an invited cluster, from `--label` and its last invitation. */
import { labelKeyProblem } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import { metadataSizeProblem } from '../../config/conflicts.ts';
import { LABELS } from '../../config/kinds.ts';
import { splitAtCommas } from '../../config/layer.ts';
import { formatProblem } from '../../config/problem.ts';

export type Labels = Readonly<Record<string, string>>;

export interface LabelChanges {
  readonly set: Labels;
  /** Keys. */
  readonly dropped: readonly string[];
}

const isDrop = (item: string): boolean => item.endsWith('-') && labelKeyProblem(item.slice(0, -1)) === undefined;

/** Reads `KEY=VALUE` as the agent does, and `KEY-` as `kubectl label` does. */
export function parseLabelChanges(texts: readonly string[] = []): Result<LabelChanges, readonly string[]> {
  // An unset variable in a script must not pass for "no labels".
  const items = texts.flatMap((text) => (text.trim() === '' ? [text] : splitAtCommas(text)));
  const dropped = items.filter(isDrop).map((item) => item.slice(0, -1));
  const set = LABELS.read(
    items.filter((item) => !isDrop(item)).map((text) => ({ at: '--label', text })),
    quote,
  );
  if (!set.ok) return err(set.error.map(formatProblem));
  const both = dropped.find((key) => Object.hasOwn(set.value, key));
  return both === undefined ? ok({ set: set.value, dropped }) : err([`--label: label ${quote(both)} is given twice`]);
}

export function changedLabels(previous: Labels | undefined, { set, dropped }: LabelChanges): Labels {
  return Object.fromEntries(Object.entries({ ...previous, ...set }).filter(([key]) => !dropped.includes(key)));
}

/** An error message, safe to print, if an agent would refuse these labels together. */
export function labelsProblem(labels: Labels, outbound: boolean): string | undefined {
  const all = LABELS.read(
    Object.entries(labels).map(([name, text]) => ({ at: '--label', name, text })),
    quote,
  );
  if (!all.ok) return all.error.map(formatProblem).join('; ');
  const size = metadataSizeProblem({ apiEndpoint: '', labels }, { outbound });
  return size && `--label: ${size}`;
}

/**
 * Notices of changes that the user may not expect, since labels decide which rules apply. Safe to print.
 *
 * @param inFile the labels of the file that the invitation replaces
 */
export function labelNotices(
  { set, dropped }: LabelChanges,
  listed: Labels = {},
  inFile: Labels = {},
): readonly string[] {
  const unknown = dropped.filter((key) => !Object.hasOwn(listed, key) && !Object.hasOwn(inFile, key));
  const restored = Object.entries(listed).filter(
    ([key, value]) =>
      Object.hasOwn(inFile, key) && inFile[key] !== value && !Object.hasOwn(set, key) && !dropped.includes(key),
  );
  return [
    ...unknown.map((key) => `there is no label ${key} to drop`),
    ...restored.map(
      ([key, value]) => `the label ${key} is ${quote(value)} again, as in clusters.yaml; change it with --label`,
    ),
  ];
}
