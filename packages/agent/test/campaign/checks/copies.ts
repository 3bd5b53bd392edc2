import { type Call, jsonOf } from '../call.js';

/** Fields that each datacenter has for itself: its indexes, and the locks on global keys. */
const OWN_FIELDS = new Set(['CreateIndex', 'ModifyIndex', 'LockIndex', 'Session', 'RaftIndex']);

/** Names an entry in which copies of one list differ. Undefined if they are equal. */
export function differenceOf(copies: readonly Call[]): string | undefined {
  const lists = copies.map((call) => ({ agent: call.agent, entries: entriesOf(call) }));
  for (const { agent, entries } of lists) {
    for (const entry of entries) {
      const other = lists.find((one) => !one.entries.has(entry));
      if (other !== undefined) return `${agent} has, and ${other.agent} lacks: ${entry}`;
    }
  }
  return undefined;
}

function entriesOf(list: Call): ReadonlySet<string> {
  const shared = (name: string, value: unknown): unknown =>
    OWN_FIELDS.has(name) ? undefined : value;
  return new Set((jsonOf<unknown[]>(list) ?? []).map((entry) => JSON.stringify(entry, shared)));
}
