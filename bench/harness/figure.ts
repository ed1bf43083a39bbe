/** What one run after the other gave for one thing that is measured. */
export interface Figure {
  readonly what: string;
  /** Such as `ms`, or `CPU µs/call`. */
  readonly unit: string;
  /** One value a run, or a sample; NaN if the run did not give one. */
  readonly values: readonly number[];
  /** The same runs of a ceiling or a rival: value by value, this one divided by that one. */
  readonly against?: { readonly what: string; readonly ratios: readonly number[] };
}

/** What a list of values comes to. */
export interface Summary {
  readonly median: number;
  readonly low: number;
  readonly high: number;
}

/** Leaves missing values out. Without any value, all are NaN. */
export function summarize(values: readonly number[]): Summary {
  const sorted = values.filter((value) => !Number.isNaN(value)).toSorted((one, other) => one - other);
  const [low, high] = [sorted[0], sorted.at(-1)];
  const [below, above] = [sorted[Math.floor((sorted.length - 1) / 2)], sorted[Math.ceil((sorted.length - 1) / 2)]];
  if (low === undefined || high === undefined || below === undefined || above === undefined) {
    return { median: Number.NaN, low: Number.NaN, high: Number.NaN };
  }
  return { median: (below + above) / 2, low, high };
}

/** Sets two lists of values against each other, run by run. */
export function ratios(values: readonly number[], others: readonly number[]): number[] {
  return values.flatMap((value, run) => {
    const other = others[run];
    return other === undefined ? [] : [value / other];
  });
}

/** A figure that is set against the same runs of `other`, and the figure of that. */
export function pair(
  what: string,
  other: string,
  unit: string,
  values: readonly number[],
  others: readonly number[],
): Figure[] {
  return [
    { what, unit, values, against: { what: other, ratios: ratios(values, others) } },
    { what: `the same with ${other}`, unit, values: others },
  ];
}

export function mean(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0) / values.length;
}
