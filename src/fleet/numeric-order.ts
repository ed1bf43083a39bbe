/** Created at its first use: it loads data of ICU into memory, which most agents never need. */
let numeric: Intl.Collator | undefined;

/** Compares numbers in texts by value: `10.0.0.9:7946` before `10.0.0.10:7946`. */
export function numericOrder(a: string, b: string): number {
  numeric ??= new Intl.Collator('en', { numeric: true });
  return numeric.compare(a, b);
}
