import { Driver, describeValue, type ProtocolCore } from '@konsul/runtime/internal';
import type { Boot, SimulatedNode } from './simulated-node.js';

/**
 * A core with the code that executes its effects. Both are created again at each start of the node.
 */
export interface CoreParts<
  Input,
  Effect,
  Core extends ProtocolCore<Input, Effect> = ProtocolCore<Input, Effect>,
> {
  readonly core: Core;
  /** The input that tells the core that its deadline has passed. */
  readonly tick: Input;
  readonly execute: (effect: Effect) => void;
  readonly afterTurn?: () => void;
  /** The text of an effect in the trace; undefined leaves the effect out. Default its `type`. */
  readonly describe?: (effect: Effect) => string | undefined;
}

/** Creates a core for one start of a node. `input` passes an input to the core, as a transport would. */
export type CreateCore<
  Input,
  Effect,
  Core extends ProtocolCore<Input, Effect> = ProtocolCore<Input, Effect>,
> = (node: SimulatedNode, input: (input: Input) => void) => CoreParts<Input, Effect, Core>;

/** A handle to a core that runs in a world. */
export interface SimulatedCore<Input, Core> {
  /** Passes an input to the running core. It is lost while the node is down. */
  input(input: Input): void;
  /** The core of the latest start. Checkers may read it but must not step it. */
  readonly core: Core | undefined;
}

/**
 * Returns a boot function and a handle to the core. The boot function runs the core with the
 * production driver, on the node's clock.
 */
export function createSimulatedCore<Input, Effect, Core extends ProtocolCore<Input, Effect>>(
  create: CreateCore<Input, Effect, Core>,
): { readonly boot: Boot; readonly handle: SimulatedCore<Input, Core> } {
  let driver: Driver<Input, Effect> | undefined;
  let running: Core | undefined;
  const boot: Boot = (node) => {
    let own: Driver<Input, Effect> | undefined;
    const parts = create(node, (input) => own?.input(input));
    const { core, tick, execute, afterTurn, describe = describeByType } = parts;
    running = core;
    own = new Driver({
      core,
      clock: node.clock,
      tick,
      execute: (effect) => {
        const text = describe(effect);
        if (text !== undefined) node.trace(text);
        execute(effect);
      },
      onFault: (error) => node.fail(error),
      ...(afterTurn === undefined ? {} : { afterTurn }),
    });
    driver = own;
  };
  const handle: SimulatedCore<Input, Core> = {
    input: (input) => driver?.input(input),
    get core() {
      return running;
    },
  };
  return { boot, handle };
}

function describeByType(effect: unknown): string {
  if (typeof effect !== 'object' || effect === null) return String(effect);
  return 'type' in effect ? String(effect.type) : describeValue(effect);
}
