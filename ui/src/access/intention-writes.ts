import { ApiError, askJson } from '../data/api';

/** The two services that identify an intention. */
export interface Ends {
  readonly SourceName: string;
  readonly DestinationName: string;
}

/** An intention as the API shows it. */
export interface Intention extends Ends {
  /** Absent if the intention has per-request HTTP permissions instead of one action. */
  readonly Action?: string;
  readonly Description?: string;
  readonly Meta?: Readonly<Record<string, string>>;
  readonly ModifyIndex: number;
}

/** The query parameters that name an intention. */
export function queryOf({ SourceName, DestinationName }: Ends): string {
  return `source=${encodeURIComponent(SourceName)}&destination=${encodeURIComponent(DestinationName)}`;
}

/** Reads the intention between two services; undefined if there is none. */
export async function readIntention(ends: Ends): Promise<Intention | undefined> {
  try {
    return await askJson<Intention>(`connect/intentions/exact?${queryOf(ends)}`);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/**
 * Sets the action of an intention or deletes it, unless it has changed since it was read.
 *
 * @param known - the intention as it was read; undefined if there was none.
 * @throws Error with a message for the user if it has changed.
 */
export async function changeIntention(
  ends: Ends,
  known: Intention | undefined,
  change: 'allow' | 'deny' | 'delete',
): Promise<void> {
  const { Description, Meta, ModifyIndex = 0 } = known ?? {};
  const body = JSON.stringify({ Action: change, Description, Meta });
  const isDone = await askJson<boolean>(
    `connect/intentions/exact?${queryOf(ends)}&cas=${ModifyIndex}`,
    change === 'delete' ? { method: 'DELETE' } : { method: 'PUT', body },
  );
  if (isDone) return;
  throw new Error(
    `Nothing was changed: somebody else has just changed the intentions of ${ends.DestinationName}.`,
  );
}
