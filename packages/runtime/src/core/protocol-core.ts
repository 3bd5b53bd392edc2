/**
 * The contract of every protocol in this project: a synchronous state machine that is given the
 * time and returns plain data.
 *
 * The caller that runs a core (our driver, a simulator, or your own loop) must:
 *
 * 1. Never call the core while one of its methods is still running.
 * 2. Never pass a `nowMs` that is smaller than the last one.
 * 3. Execute all effects of one call, in order, before the next call.
 * 4. Never call the core while executing an effect. The result of an effect returns as an input.
 * 5. Call `flush` once after the inputs of one turn of the event loop, if the core has it. Effects
 *    that gain from batching are held back until then.
 * 6. Send the tick input when `nextDeadlineMs` has passed. A late tick is allowed, an early one is
 *    harmless.
 *
 * Durability is an input. A core that must not answer before something is on disk emits a `persist` effect
 * and holds the answer back until the completion comes as an input. A driver never waits.
 *
 * @remarks Input from peers never makes a core throw. The core rejects it with an
 * effect that names the reason.
 */
export interface ProtocolCore<Input, Effect> {
  /** Handles one input. @returns the effects to execute, in order. */
  step(input: Input, nowMs: number): readonly Effect[];
  /**
   * Ends a turn of the event loop. @returns the effects that were held back to send them together.
   */
  flush?(nowMs: number): readonly Effect[];
  /** The time at which the core next needs a tick, or undefined if it waits for nothing. */
  nextDeadlineMs(): number | undefined;
}
