/** Redeems a voucher. The stored name decides, because an earlier attempt may have written it. */
export async function redeem({ fetch, sleep }, code, customer) {
  const url = `http://127.0.0.1:8500/v1/kv/global/vouchers/${code}`;
  for (;;) {
    try {
      await fetch(`${url}?cas=0`, { method: 'PUT', body: customer });
      const stored = await fetch(`${url}?raw`);
      if (stored.ok) return (await stored.text()) === customer;
    } catch {
      // The agent is down: try again.
    }
    await sleep(500);
  }
}
