import crypto from 'node:crypto';
import { randomRatio } from '@konsul/runtime/core';
import type { NodeProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';

type Memory = ArrayBuffer | (ArrayBufferView & { readonly BYTES_PER_ELEMENT?: number });

/** The real functions run first, so that wrong arguments give Node's own errors. */
export function patchRandomness(patches: Patches): void {
  const { randomFillSync, webcrypto } = crypto;
  const randomFill = ({ node }: Call, memory: Buffer, offset?: number, count?: number): Memory =>
    fill(node, randomFillSync(memory, offset, count), offset, count);
  const randomBytes = ({ node, real }: Call, size: number): Memory =>
    fill(node, real(size) as Buffer);
  patches.inNodes(Math, 'random', ({ node }) => randomRatio(node.host.rng));
  patches.inNodes(crypto, 'randomUUID', randomUuid);
  patches.inNodes(crypto, 'randomUUIDv7', randomUuidV7);
  for (const name of ['randomBytes', 'pseudoRandomBytes', 'prng', 'rng'])
    patches.inNodes(crypto, name, withCallback(randomBytes));
  patches.inNodes(crypto, 'randomFill', withCallback(randomFill));
  patches.inNodes(crypto, 'randomFillSync', randomFill);
  patches.inNodes(crypto, 'randomInt', withCallback(randomInt));
  patches.inNodes(webcrypto, 'randomUUID', randomUuid);
  patches.inNodes(webcrypto, 'getRandomValues', ({ node, real }, memory: Memory) =>
    fill(node, real(memory) as Memory),
  );
}

function withCallback(draw: (call: Call, ...values: never[]) => unknown): typeof draw {
  return (call, ...values) => {
    const callback: unknown = values.at(-1);
    if (typeof callback !== 'function') return draw(call, ...values);
    const result = draw(call, ...values.slice(0, -1));
    return call.node.defer(() => callback(null, result));
  };
}

function fill({ host }: NodeProcess, memory: Memory, offset = 0, count = Infinity): Memory {
  const view = ArrayBuffer.isView(memory) ? memory : new Uint8Array(memory);
  const width = view.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = Math.min(bytes.length, (offset + count) * width);
  for (let at = offset * width; at < end; at += 1) bytes[at] = host.rng.uint32();
  return memory;
}

function randomInt({ node, real }: Call, first: number, second?: number): number {
  real(first, second);
  const [min, max] = second === undefined ? [0, first] : [first, second];
  return min + Math.floor(randomRatio(node.host.rng) * (max - min));
}

function randomUuidV7(call: Call): string {
  const time = Math.floor(call.node.host.clock.wallMs()).toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUuid(call).slice(15)}`;
}

function randomUuid({ node }: Call): string {
  return 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (place) => {
    const drawn = node.host.rng.uint32();
    return (place === 'x' ? drawn % 16 : 8 + (drawn % 4)).toString(16);
  });
}
