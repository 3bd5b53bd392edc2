import type { CancelSignal, TurnSource } from '@konsul/runtime/internal';
import { ListParts } from '../../request/long-answer.js';
import { cancelled } from '../../request/request-error.js';
import { PART_WEIGHT_MAX } from '../../request/weight.js';

/** The slices of a list. Testing one with a filter of this cost takes one turn of the event loop. */
export function slicesOf(items: Iterable<unknown>, filterCost: number): ListParts {
  return new ListParts(items, PART_WEIGHT_MAX / filterCost);
}

/** Yields each slice in its own turn. @throws RequestError CANCELLED once the caller has left. */
export async function* inTurns<Item>(
  slices: ListParts,
  turns: TurnSource,
  signal: CancelSignal,
): AsyncGenerator<readonly Item[]> {
  while (!slices.isDone) {
    await turns.next();
    if (signal.aborted) throw cancelled();
    yield slices.take() as readonly Item[];
  }
}
