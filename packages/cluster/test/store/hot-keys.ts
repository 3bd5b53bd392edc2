/** The guide's sale. `before` is awaited in each run, after the read, and gets the number of that run. */
export function sale(store, { key = 'tea', before = undefined, ...options } = {}) {
  const stock = store.map('stock');
  const call = { runCount: 0, left: undefined };
  call.left = store.transaction(async (tx) => {
    call.runCount += 1;
    const left = tx.get(stock, key) ?? 0;
    await before?.(call.runCount);
    if (left < 1) throw new Error('sold out');
    tx.set(stock, key, left - 1);
    return left - 1;
  }, options);
  return call;
}

export const times = (count, make = (at) => at) =>
  Array.from({ length: count }, (_, at) => make(at));
export const sorted = (numbers) => numbers.toSorted((a, b) => a - b);
export const leftOf = (sales) => Promise.all(sales.map(({ left }) => left));
export const meanRuns = (sales) =>
  sales.reduce((sum, { runCount }) => sum + runCount, 0) / sales.length;
