// These functions read the real clock in native code, past `Date` and `performance.now`.

import hooks, { type EventLoopUtilization, performance } from 'node:perf_hooks';
import { currentProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';
import { wallMs } from './time.js';

interface Instant {
  toZonedDateTimeISO(zone: unknown): Record<string, () => unknown>;
}

interface Temporal {
  readonly Now: { timeZoneId(): string };
  readonly Instant: { fromEpochMilliseconds(ms: number): Instant };
}

/** Node measures the entries of these types on the real clock. */
const TIMED_ENTRIES = /^(dns|function|http2?|net)$/;

export function patchMeasuredTime(patches: Patches): void {
  const prototype: object = Object.getPrototypeOf(performance);
  for (const owner of [prototype, hooks])
    patches.inNodes(owner, 'eventLoopUtilization', utilization);
  patches.inNodes(hooks, 'monitorEventLoopDelay', monitorDelay);
  patches.inNodes(hooks.PerformanceObserver.prototype, 'observe', observe);
  patchDateFormats(patches);
  patchTemporal(patches);
}

function utilization(
  { node }: Call,
  first?: EventLoopUtilization,
  second?: EventLoopUtilization,
): EventLoopUtilization {
  const idle =
    first && second ? first.idle - second.idle : node.host.clock.nowMs() - (first?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
}

/** A histogram with one punctual sample. Libraries take an empty one for a blocked event loop. */
function monitorDelay({ real }: Call, options?: { resolution?: number }): object {
  real(options);
  const histogram = hooks.createHistogram();
  const clear = histogram.reset.bind(histogram);
  let isEnabled = false;
  const sample = (): void => {
    if (isEnabled) histogram.record((options?.resolution ?? 10) * 1e6);
  };
  const turn = (isOn: boolean): boolean => {
    if (isEnabled === isOn) return false;
    isEnabled = isOn;
    sample();
    return true;
  };
  return Object.assign(histogram, {
    enable: () => turn(true),
    disable: () => turn(false),
    [Symbol.dispose]: () => void turn(false),
    reset(): void {
      clear();
      sample();
    },
  });
}

/** The simulated machine collects no garbage, so an observer of that is never called. */
function observe(
  { node, self, real }: Call<{ disconnect(): void }>,
  options?: { type?: string; entryTypes?: string[] },
): unknown {
  const types = [options?.entryTypes ?? options?.type ?? []].flat();
  const timed = types.find((type) => TIMED_ENTRIES.test(type));
  if (timed !== undefined) node.refuse(`a PerformanceObserver of '${timed}'`);
  node.cleanups.add(() => self.disconnect());
  if (!types.includes('gc')) return real(options);
  const entryTypes = types.filter((type) => type !== 'gc');
  return entryTypes.length === 0 ? undefined : real({ entryTypes });
}

function patchDateFormats(patches: Patches): void {
  const { prototype } = Intl.DateTimeFormat;
  patches.inNodes(prototype, 'formatToParts', ({ node, real }, date: unknown = wallMs(node)) =>
    real(date),
  );
  patches.wrapGetter(prototype, 'format', (format: (date: unknown) => string) => {
    const node = currentProcess();
    if (node === undefined) return format;
    return (date: unknown = wallMs(node)) => format(date);
  });
}

function patchTemporal(patches: Patches): void {
  const temporal: Temporal | undefined = Reflect.get(globalThis, 'Temporal');
  // Node can be built without it.
  if (temporal === undefined) return;
  const { Now, Instant } = temporal;
  const instant = ({ node }: Call): Instant => Instant.fromEpochMilliseconds(wallMs(node));
  const zoned = (call: Call, zone: unknown = Now.timeZoneId()) =>
    instant(call).toZonedDateTimeISO(zone);
  patches.inNodes(Now, 'instant', instant);
  patches.inNodes(Now, 'zonedDateTimeISO', zoned);
  for (const part of ['DateTime', 'Date', 'Time'])
    patches.inNodes(Now, `plain${part}ISO`, (call, zone: unknown) =>
      zoned(call, zone)[`toPlain${part}`]?.(),
    );
}
