import os from 'node:os';
import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { systemClock } from '@konsul/runtime';
import { loadQuietly } from './load-quietly.js';
import { currentProcess, type NodeProcess } from './node-process.js';
import type { Patches } from './patches.js';

const NS_PER_SECOND = 1_000_000_000n;
/** The precision of a date in a ZIP archive. */
const ZIP_STEP_MS = 2_000;

export const wallMs = ({ host }: NodeProcess): number => Math.floor(host.clock.wallMs());
const nowNs = ({ host }: NodeProcess): bigint => BigInt(Math.round(host.clock.nowMs() * 1e6));

export function patchTime(patches: Patches): void {
  patchDate(patches);
  patchZipDates(patches);
  patches.inNodes(Object.getPrototypeOf(performance), 'now', ({ node }) => node.host.clock.nowMs());
  patches.perNode(Object.getPrototypeOf(performance), 'timeOrigin', ({ host: { clock } }) => ({
    value: clock.wallMs() - clock.nowMs(),
  }));
  patches.inNodes(os, 'uptime', ({ node }) => node.host.clock.nowMs() / 1000);
  patches.inNodes(process, 'uptime', ({ node }) => node.host.clock.nowMs() / 1000);
  patches.inNodes(process.hrtime, 'bigint', ({ node }) => nowNs(node));
  patches.inNodes(process, 'hrtime', ({ node }, [seconds, ns]: [number, number] = [0, 0]) => {
    const elapsedNs = nowNs(node) - BigInt(seconds) * NS_PER_SECOND - BigInt(ns);
    return [Number(elapsedNs / NS_PER_SECOND), Number(elapsedNs % NS_PER_SECOND)];
  });
  patches.inNodes(systemClock, 'nowMs', ({ node }) => node.host.clock.nowMs());
  patches.inNodes(systemClock, 'defer', ({ node }, callback: () => void) => node.defer(callback));
  patches.inNodes(systemClock, 'schedule', ({ node }, atMs: number, callback: () => void) =>
    node.host.clock.schedule(atMs, node.bind(callback)),
  );
}

function patchDate(patches: Patches): void {
  const present = (): number[] => {
    const node = currentProcess();
    return node === undefined ? [] : [wallMs(node)];
  };
  const date = new Proxy(Date, {
    apply: (real) => String(Reflect.construct(real, present())),
    construct: (real, values, target) =>
      Reflect.construct(real, values.length > 0 ? values : present(), target),
  });
  patches.inNodes(Date, 'now', ({ node }) => wallMs(node));
  // Serializers recognise a date by `value.constructor === Date`.
  patches.set(Date.prototype, 'constructor', date);
  patches.set(globalThis, 'Date', date);
}

/** Node dates a new ZIP entry by its own reference to the real `Date`. */
function patchZipDates(patches: Patches): void {
  const exported = loadQuietly('zlib.ZipEntry');
  if (exported === undefined) return;
  // The archives call the internal class, which the exported one may extend.
  for (const owner of [exported, Object.getPrototypeOf(exported)]) {
    for (const name of ['create', 'createSync', 'createStream', 'createSymlink']) {
      patches.inNodes(owner, name, ({ node, real }, path, data, options?: { modified?: Date }) => {
        const now = new Date(Math.floor(wallMs(node) / ZIP_STEP_MS) * ZIP_STEP_MS);
        return real(path, data, { ...options, modified: options?.modified ?? now });
      });
    }
  }
}
