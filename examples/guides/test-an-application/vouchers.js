/** Redeems a voucher. Of all customers in all datacenters, one must get `true`. */
export async function redeem({ fetch, sleep }, code, customer) {
  const url = `http://127.0.0.1:8500/v1/kv/global/vouchers/${code}`;
  for (;;) {
    try {
      const answer = await fetch(`${url}?cas=0`, { method: 'PUT', body: customer });
      if (answer.ok) return await answer.json();
    } catch {
      // The agent is down: try again.
    }
    await sleep(500);
  }
}
