import type * as api from '@konsul/client/api';
import { client } from '../data/api';

/** The two services that identify an intention. */
export type Ends = Pick<api.Intention, 'SourceName' | 'DestinationName'>;

/**
 * The services that a user has typed. A destination has one list of intentions in any letter case,
 * and a write renames that list, so this keeps the stored spelling.
 */
export function endsOf(source: string, destination: string, stored: readonly Ends[]): Ends {
  const typed = destination.trim();
  const same = stored.find((one) => one.DestinationName.toLowerCase() === typed.toLowerCase());
  return { SourceName: source.trim(), DestinationName: same?.DestinationName ?? typed };
}

/** The query parameters that name an intention. */
export function queryOf({ SourceName, DestinationName }: Ends): api.IntentionQuery {
  return { source: SourceName, destination: DestinationName };
}

/** A text that identifies an intention. */
export function keyOf(ends: Ends): string {
  return JSON.stringify(queryOf(ends));
}

/**
 * Sets the action of an intention or deletes it, unless it has changed since it was read.
 *
 * @param known - the intention as it was read; undefined if there was none.
 * @throws Error with a message for the user if it has changed.
 */
export async function changeIntention(
  ends: Ends,
  known: api.Intention | undefined,
  change: 'allow' | 'deny' | 'delete',
  description = known?.Description,
): Promise<void> {
  const { Meta, ModifyIndex = 0 } = known ?? {};
  const query = { ...queryOf(ends), cas: ModifyIndex };
  const isDone = await (change === 'delete'
    ? client.call('DELETE /v1/connect/intentions/exact', { query })
    : client.call('PUT /v1/connect/intentions/exact', {
        query,
        body: { Action: change, Description: description, Meta },
      }));
  if (isDone) return;
  throw new Error(
    `Nothing was changed: somebody else has just changed the intentions of ${ends.DestinationName}.`,
  );
}
