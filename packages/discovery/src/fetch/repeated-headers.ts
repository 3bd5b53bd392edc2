import type { Dispatcher } from 'undici';

type RawHeaders = readonly (Buffer | readonly Buffer[])[];

/**
 * Gives a handler of undici's older interface one entry for each line of a repeated header. Behind an
 * interceptor undici gives it a list instead, which `fetch` of Node 20 and 22 joins with commas. That
 * breaks `Set-Cookie`.
 */
export function withSeparateLines(handler: Dispatcher.DispatchHandler): Dispatcher.DispatchHandler {
  if (handler.onRequestStart !== undefined) return handler;
  return new Proxy(handler, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof member !== 'function') return member;
      if (key !== 'onHeaders') return member.bind(target);
      return (status: number, raw: RawHeaders, ...rest: readonly unknown[]) =>
        member.call(target, status, separate(raw), ...rest);
    },
  });
}

function separate(raw: RawHeaders): RawHeaders {
  return raw.flatMap((values, at) =>
    at % 2 === 0 ? [] : [values].flat().flatMap((value) => [raw[at - 1] ?? [], value]),
  );
}
