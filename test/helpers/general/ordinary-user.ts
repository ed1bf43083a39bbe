/** Nothing is read-only for root, who runs the tests in CI. */
export async function asOrdinaryUser<Value>(action: () => Promise<Value>): Promise<Value> {
  const user = process.geteuid?.();
  if (user === 0) process.seteuid?.(65_534);
  try {
    return await action();
  } finally {
    if (user === 0) process.seteuid?.(0);
  }
}
