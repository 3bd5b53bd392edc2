import { VirtualClock } from '@konsul/simulation';

/** A clock whose time moves only when the test moves it, while the event loop turns as usual. */
export function stillClock(): VirtualClock {
  return Object.assign(new VirtualClock(), { defer: setImmediate });
}
