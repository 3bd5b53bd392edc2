import { refuseOption } from '../simulation-error.js';

/** The fakes of Jest and Vitest have their clock as a property. */
export const fakeClockOf = (value: object): unknown => Reflect.get(value, 'clock');
const fakeClock = (): unknown => fakeClockOf(setTimeout) ?? fakeClockOf(Date);

let notedClock: unknown;

export function noteFakeClock(): void {
  notedClock = fakeClock();
}

/** Turning fake timers on or off overwrites the patches, so the nodes would leave their clocks. */
export function refuseChangedFakeClock(): void {
  if (fakeClock() === notedClock) return;
  refuseOption(
    'fake timers were turned on or off while a world was open; call useFakeTimers before new World, and useRealTimers after world.close',
  );
}
