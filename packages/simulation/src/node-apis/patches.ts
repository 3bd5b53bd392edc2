import { channel } from 'node:diagnostics_channel';
import type { EventEmitter } from 'node:events';
import { currentProcess, type NodeProcess } from './node-process.js';

/** An intercepted call. */
export interface Call<Self = unknown> {
  readonly node: NodeProcess;
  readonly self: Self;
  /** Calls the original function on `self`. */
  real(...values: unknown[]): unknown;
}

/** Replaced properties of Node's globals, modules and prototypes. */
export class Patches {
  readonly #undos: (() => void)[] = [];

  set(owner: object, name: PropertyKey, value: unknown): void {
    const original: unknown = Reflect.get(owner, name);
    const isOwn = Object.hasOwn(owner, name);
    Reflect.set(owner, name, value);
    this.#undos.push(() => {
      // A later replacement, such as a fake timer, belongs to its author.
      if (Reflect.get(owner, name) !== value) return;
      if (isOwn) Reflect.set(owner, name, original);
      else Reflect.deleteProperty(owner, name);
    });
  }

  /** Replaces a function for callers inside a node. Skips one that this version of Node lacks. */
  inNodes<Self>(
    owner: Self & object,
    name: PropertyKey,
    simulated: (call: Call<Self>, ...values: never[]) => unknown,
  ): void {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return;
    const apply = (_: unknown, self: Self, values: never[]): unknown => {
      const node = currentProcess();
      if (node === undefined) return Reflect.apply(original, self, values);
      const real = (...given: unknown[]): unknown => Reflect.apply(original, self, given);
      return simulated({ node, self, real }, ...values);
    };
    // A proxy keeps the function's own properties, which `util.promisify` reads.
    this.set(owner, name, new Proxy(original, { apply }));
  }

  /** Passes each result of a getter through `change`. */
  wrapGetter(owner: object, name: string, change: (value: never) => unknown): void {
    const original = Object.getOwnPropertyDescriptor(owner, name);
    if (original?.get === undefined) return;
    const get = new Proxy(original.get, {
      apply: (real, self) => change(real.call(self) as never),
    });
    Object.defineProperty(owner, name, { get });
    this.#undos.push(() => Object.defineProperty(owner, name, original));
  }

  /** Gives each node its own value of a property. */
  perNode<Value>(
    owner: object,
    name: string,
    cellOf: (node: NodeProcess) => { value: Value },
  ): void {
    const original = Object.getOwnPropertyDescriptor(owner, name);
    if (original === undefined) return;
    const { get = () => original.value, set = (value) => Object.assign(original, { value }) } =
      original;
    Object.defineProperty(owner, name, {
      configurable: true,
      enumerable: original.enumerable ?? false,
      get() {
        const node = currentProcess();
        return node === undefined ? get.call(this) : cellOf(node).value;
      },
      set(value: Value) {
        const node = currentProcess();
        if (node === undefined) set.call(this, value);
        else cellOf(node).value = value;
      },
    });
    this.#undos.push(() => Object.defineProperty(owner, name, original));
  }

  /** Listens to a channel of `node:diagnostics_channel` inside nodes. */
  observe(name: string, listener: (node: NodeProcess, message: never) => void): void {
    const observed = channel(name);
    const onMessage = (message: unknown): void => {
      const node = currentProcess();
      if (node !== undefined) listener(node, message as never);
    };
    observed.subscribe(onMessage);
    this.#undos.push(() => observed.unsubscribe(onMessage));
  }

  /** Listens to an event of an emitter inside nodes. */
  listen(
    emitter: EventEmitter,
    event: string,
    listener: (node: NodeProcess, ...values: never[]) => void,
  ): void {
    const onEvent = (...values: unknown[]): void => {
      const node = currentProcess();
      if (node !== undefined) listener(node, ...(values as never[]));
    };
    emitter.on(event, onEvent);
    this.#undos.push(() => emitter.off(event, onEvent));
  }

  restore(): void {
    for (const undo of this.#undos.splice(0).reverse()) undo();
  }
}
