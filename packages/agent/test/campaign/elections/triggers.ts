import { type Call, isDone, isDurable } from '../call.js';
import { FEDERATION } from '../operator.js';
import type { Trigger } from '../script.js';
import type { WorkloadContext } from '../workload.js';

/** A step is dropped if its answer does not come within this time. */
const WAIT_MS = 5000;

/** Writes count only at the primary, whose answers come soonest after its decision. */
const ANSWERS: Readonly<Record<Trigger, (call: Call, primary: string) => boolean>> = {
  durable: (call, primary) => isDurable(call) && call.datacenter === primary,
  write: (call, primary) => call.path.startsWith('/v1/kv/global/') && call.datacenter === primary,
  revocation: (call) => isDurable(call) && /^\/v1\/(acl|connect)\//.test(call.path),
  operation: ({ path }) => path.startsWith(`${FEDERATION}/`),
};

/**
 * Lets steps begin at the instant of a successful answer. A promise that was made too early shows
 * only if the fault comes within milliseconds, which a random time almost never does.
 */
export class Triggers {
  readonly #context: WorkloadContext;
  readonly #waiting = new Set<{ readonly trigger: Trigger; readonly fire: () => void }>();

  constructor(context: WorkloadContext) {
    this.#context = context;
  }

  /** @returns false if no such answer has come in time. */
  async wait(trigger: Trigger): Promise<boolean> {
    const { promise, fire } = createSignal();
    const waiter = { trigger, fire };
    this.#waiting.add(waiter);
    const isFired = await Promise.race([promise, this.#context.sleep(WAIT_MS).then(() => false)]);
    this.#waiting.delete(waiter);
    if (isFired) this.#context.count(`steps at an answer (${trigger})`);
    return isFired;
  }

  onAnswer(call: Call, primary: string): void {
    if (call.method === 'GET' || !isDone(call)) return;
    for (const { trigger, fire } of this.#waiting) if (ANSWERS[trigger](call, primary)) fire();
  }
}

function createSignal(): { readonly promise: Promise<boolean>; readonly fire: () => void } {
  let fire = (): void => {};
  const promise = new Promise<boolean>((resolve) => {
    fire = () => resolve(true);
  });
  return { promise, fire };
}
