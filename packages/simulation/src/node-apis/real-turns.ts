import { setImmediate } from 'node:timers/promises';
import { SimulationError } from '../simulation-error.js';
import { refuseChangedFakeClock } from './fake-clock.js';
import { realProcess } from './internals.js';

/** Waits for a real turn of the event loop. It is taken before any world wraps the function. */
export const nextTurn: () => Promise<void> = setImmediate;
const { nextTick } = realProcess;

/** Native code needs a few turns, but a test may have an endless chain of immediates of its own. */
const NATIVE_TURNS_MAX = 20;
const MESSAGE_TURNS_MAX = 100_000;

/** The immediates by which worlds are waiting. */
let waitingCount = 0;

/** Runs an event outside of a promise callback, so that its `nextTick` callbacks run before its promises, as in Node. */
export function inTick(event: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    nextTick(() => {
      try {
        resolve(event());
      } catch (error) {
        reject(error);
      }
    });
  });
}

/** Waits for the work that native code does in later turns of the real event loop, at the same virtual instant. */
export class RealTurns {
  #hasImmediates = false;
  #hasMessage = false;

  /** TLS and HTTP/2 write in immediates of native code. */
  expectImmediates(): void {
    this.#hasImmediates = true;
  }

  /** A `MessagePort` delivers in the next turn. */
  expectMessage(): void {
    this.#hasMessage = true;
  }

  /** @throws SimulationError `LIVELOCK`, or `OPTION_INVALID` after a change of fake timers. */
  async finish(): Promise<void> {
    refuseChangedFakeClock();
    for (let turn = 0; turn < MESSAGE_TURNS_MAX; turn += 1) {
      waitingCount += 1;
      await nextTurn();
      waitingCount -= 1;
      const isBusy = this.#hasImmediates && turn < NATIVE_TURNS_MAX && isImmediatePending();
      if (!isBusy && !this.#hasMessage) return;
      this.#hasMessage = false;
    }
    throw new SimulationError('LIVELOCK', 'messages on a MessagePort keep the time from moving on');
  }
}

/** Only this list shows the immediates of native code. */
function isImmediatePending(): boolean {
  const types = realProcess.getActiveResourcesInfo();
  return types.filter((type) => type === 'Immediate').length > waitingCount;
}
