import { EventEmitter } from 'node:events';
import { inspect } from 'node:util';

/** Node and V8 read these past any accessor, so a node cannot have values of its own. */
const SETTINGS: readonly (readonly [owner: object, names: readonly string[]])[] = [
  [Error, ['stackTraceLimit']],
  [EventEmitter, ['captureRejections', 'defaultMaxListeners']],
  [Buffer, ['poolSize']],
  [inspect.defaultOptions, Object.keys(inspect.defaultOptions)],
];

/** Returns a function that puts back the present values, so that the next world begins as this one did. */
export function saveSharedSettings(): () => void {
  const saved = SETTINGS.flatMap(([owner, names]) =>
    names.map((name) => ({ owner, name, value: Reflect.get(owner, name) as unknown })),
  );
  return () => {
    for (const { owner, name, value } of saved) Reflect.set(owner, name, value);
  };
}
