import fs from 'node:fs';
import { outsideNodes } from './node-process.js';
import type { Patches } from './patches.js';

type Callback = (error: unknown, ...results: unknown[]) => void;

/** Lets nodes write to the standard output and error. Apply it after the patch that refuses all other files. */
export function patchStandardOutput(patches: Patches): void {
  // The console of a test runner has timers and connections of its own.
  for (const name of ['log', 'info', 'warn', 'error', 'debug', 'dir', 'table', 'trace'])
    patches.inNodes(console, name, ({ real }, ...values: unknown[]) =>
      outsideNodes(() => real(...values)),
    );
  for (const name of ['write', 'writev', 'fsync'] as const) {
    patches.inNodes(fs, name, ({ node, real }, fd: unknown, ...values: unknown[]) => {
      const callback = values.at(-1) as Callback;
      if ((fd !== 1 && fd !== 2) || typeof callback !== 'function') return real(fd, ...values);
      let results: Parameters<Callback>;
      try {
        const count: unknown = Reflect.apply(fs[`${name}Sync`], fs, [fd, ...values.slice(0, -1)]);
        results = name === 'fsync' ? [null] : [null, count, values[0]];
      } catch (error) {
        if (!Object(error).syscall) throw error;
        results = [error];
      }
      return node.defer(() => callback(...results));
    });
  }
}
