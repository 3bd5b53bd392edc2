import { type Call, isDone, outcomeOf } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Ending, Violation } from '../workload.js';
import { PRESENT_OR_LISTED, REFUSED_IS_VOID, WINS_OVER_SEEN } from './promises.js';

/** A conditional write of one key. The writes of a transaction share their call. */
export interface Link {
  readonly key: string;
  /** Unique among all writes of the key. */
  readonly value: string;
  /** The value that the caller got together with the index in its condition; undefined for none. */
  readonly over: string | undefined;
  readonly call: Call;
}

/**
 * Checks keys that are written only by check-and-set. Each write names the value that it replaces,
 * so a key's last value proves the whole chain of writes before it, and every write that took effect
 * must be on that chain, or on the chain of a value that was set aside.
 */
export function checkChains(
  links: readonly Link[],
  end: Ending,
  timeline: Timeline,
): readonly Violation[] {
  const byValue = new Map(links.map((link) => [`${link.key}=${link.value}`, link]));
  const chainOf = (key: string, value: string | undefined): Link[] => {
    const chain: Link[] = [];
    const linkOf = (one: string | undefined): Link | undefined => byValue.get(`${key}=${one}`);
    for (let link = linkOf(value); link !== undefined; link = linkOf(link.over)) chain.push(link);
    return chain;
  };
  const present = new Set([...end.keys].flatMap(([key, value]) => chainOf(key, value)));
  const listed = new Set(end.setAside.flatMap(({ key, value }) => chainOf(key, value)));
  const seen = links.flatMap(({ key, over }) => byValue.get(`${key}=${over}`) ?? []);
  const effective = new Set([...present, ...listed, ...seen].map(({ call }) => call));
  return links.flatMap((link): Violation[] => {
    const { key, value, over, call } = link;
    if (!effective.has(call) && !isDone(call)) return [];
    if (outcomeOf(call) === 'refused') {
      const detail = `${key} had the value ${value}`;
      return [{ promise: REFUSED_IS_VOID, detail, calls: [call] }];
    }
    if (present.has(link) || (listed.has(link) && timeline.mayBeSetAside(call))) return [];
    // A write is erased with the write that it builds on.
    const lost = chainOf(key, value).filter((one) => !present.has(one));
    if (lost.some((one) => timeline.mayBeErased(one.call))) return [];
    const rival = [...present].find((one) => one.key === key && one.over === over);
    if (rival === undefined || timeline.mayBeSetAside(call)) {
      const detail = `${key} ends as ${end.keys.get(key)}, which does not follow from ${value}`;
      return [{ promise: PRESENT_OR_LISTED, detail, calls: [call] }];
    }
    const parent = byValue.get(`${key}=${over}`);
    return [
      {
        promise: WINS_OVER_SEEN,
        detail: `both ${value} and ${rival.value} replaced ${over ?? 'nothing'} in ${key}`,
        calls: [...(parent === undefined ? [] : [parent.call]), call, rival.call],
      },
    ];
  });
}
