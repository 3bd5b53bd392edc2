// Opens and closes worlds in a process that has seen no other, and prints its observations as JSON.
import fs from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import v8 from 'node:v8';
import { World } from '../../../src/world.js';

const [, , path] = process.argv;
const native = process.binding('fs');
const original = native.open;

function messageOf(work) {
  try {
    work();
    return 'no error';
  } catch (error) {
    return error.message;
  }
}

async function runAndClose(work) {
  const world = new World({ seed: 1, interceptsNodeApis: true });
  world.addNode('a', () => undefined);
  const message = messageOf(() => world.runIn('a', work));
  await world.close();
  return message;
}

async function isRestoredAfterCollections() {
  for (let count = 0; count < 5 && native.open !== original; count += 1) {
    globalThis.gc();
    await setImmediate();
    await setImmediate();
  }
  return native.open === original;
}

class LaterJob {
  #fd = 1;
  get fd() {
    return this.#fd;
  }
  run() {}
}
Object.assign(native, { LaterJob, LATER_VALUE: null, later: () => undefined });

const seen = {};
const useStorage = () => globalThis.localStorage;
seen.storage = await runAndClose(useStorage);
seen.knownCall = await runAndClose(() => fs.statSync(path));
seen.laterClass = await runAndClose(() => new LaterJob().run());
seen.laterFunction = await runAndClose(() => native.later());

const gate = new EventTarget();
await runAndClose(async () => {
  await new Promise((resolve) => gate.addEventListener('open', resolve, { once: true }));
  seen.lateWrite = messageOf(() => fs.writeFileSync(path, 'late'));
  seen.lateSnapshot = messageOf(() => v8.writeHeapSnapshot(path));
});
seen.isRestoredBeforeCallback = await isRestoredAfterCollections();
gate.dispatchEvent(new Event('open'));
seen.isRestoredAfterCallback = await isRestoredAfterCollections();
console.log(JSON.stringify(seen));
