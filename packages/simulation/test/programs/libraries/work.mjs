import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

let count = 0;

/** The work of each server. The count shows whether a restart has forgotten this module. */
export function answer(text) {
  count += 1;
  return { upper: text.toUpperCase(), count };
}

/** The work of each client: it asks twice a second, and checks each answer. */
export async function repeat(ask) {
  for (;;) {
    const text = randomUUID().repeat(50);
    const late = sleep(1000, {});
    const { upper, count } = await Promise.race([ask(text).catch(() => ({})), late]);
    if (count !== undefined && upper !== text.toUpperCase()) throw new Error(`wrong: ${upper}`);
    console.log(count ?? 'error');
    await sleep(500);
  }
}
