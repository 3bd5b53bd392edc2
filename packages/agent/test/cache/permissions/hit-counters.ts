import { type MockInstance, vi } from 'vitest';

/** Starts to count the uses of a cache's entries. The returned function ends that, and gives the count. */
export type HitCounter = () => () => number;

type Method = (...args: never[]) => unknown;
type MethodName<Instance> = {
  [Name in keyof Instance]: Instance[Name] extends Method ? Name : never;
}[keyof Instance];
type Class<Instance> = { readonly prototype: Instance };
type ResultOf<Of> = Of extends (...args: never[]) => infer Result ? Awaited<Result> : never;
type ArgumentsOf<Of> = Of extends (...args: infer Arguments) => unknown ? Arguments : never;

/** Counts the calls of a method that have succeeded, and for which `isHit` holds. */
export function calls<Instance, Name extends MethodName<Instance>>(
  of: Class<Instance>,
  name: Name,
  isHit: (result: ResultOf<Instance[Name]>, args: ArgumentsOf<Instance[Name]>) => boolean = () =>
    true,
): HitCounter {
  return () => {
    const spy = spyOn(of, name);
    return () => {
      const { calls: all, settledResults } = spy.mock;
      const hits = settledResults.filter(
        ({ type, value }, at) => type === 'fulfilled' && isHit(value, all[at] as never),
      );
      spy.mockRestore();
      return hits.length;
    };
  };
}

/** Counts the calls of a method that have given an object which an earlier call gave, too. */
export function repeats<Instance, Name extends MethodName<Instance>>(
  of: Class<Instance>,
  name: Name,
  objectOf: (result: ResultOf<Instance[Name]>) => unknown = (result) => result,
): HitCounter {
  return () => {
    const given = new Set<unknown>();
    return calls(of, name, (result) => {
      const object = objectOf(result);
      return object !== undefined && given.size === given.add(object).size;
    })();
  };
}

/** Counts the calls of a method that did not need their last argument, which makes a new entry. */
export function skips<Instance>(of: Class<Instance>, name: MethodName<Instance>): HitCounter {
  return () => {
    const original = of.prototype[name] as (...args: unknown[]) => unknown;
    let count = 0;
    const spy = spyOn(of, name).mockImplementation(function (this: Instance, ...args: unknown[]) {
      const make = args.pop() as () => unknown;
      count += 1;
      return original.call(this, ...args, () => {
        count -= 1;
        return make();
      });
    });
    return () => {
      spy.mockRestore();
      return count;
    };
  };
}

/** Counts the requests that had no work of their own. */
export function saved(requests: HitCounter, work: HitCounter): HitCounter {
  return () => {
    const [requestCount, workCount] = [requests(), work()];
    return () => requestCount() - workCount();
  };
}

function spyOn<Instance>({ prototype }: Class<Instance>, name: keyof Instance): MockInstance {
  return vi.spyOn(prototype as Record<string, () => unknown>, name as string);
}
