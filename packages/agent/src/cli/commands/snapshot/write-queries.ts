import { Buffer } from 'node:buffer';
import type { TakenQuery } from '../../../features/operations/snapshots/consul/takeover.js';
import { type CommandClient, unexpected } from '../../http-client.js';

/** The result of importing prepared queries. */
export interface WrittenQueries {
  /** The number of imported queries. */
  readonly count: number;
  /**
   * The number of queries that were not sent, because the agent does not support prepared queries.
   */
  readonly untriedCount: number;
  /** Queries that cannot run in this cluster, each with the reason. */
  readonly problems: readonly string[];
}

/** The beginning of a server's error text about a query that it cannot use. */
const INVALID = 'Invalid prepared query: ';

/** Writes the prepared queries of a snapshot. Existing queries with the same names are replaced. */
export async function writeQueries(
  client: CommandClient,
  queries: readonly TakenQuery[],
): Promise<WrittenQueries> {
  if (queries.length === 0) return { count: 0, untriedCount: 0, problems: [] };
  const known = await client.find('GET /v1/query');
  if (known === undefined) return { count: 0, untriedCount: queries.length, problems: [] };
  const problems: string[] = [];
  for (const { name, body } of queries) {
    const former = known.find((query) => query.Name === name);
    const reason = await writeOne(client, former?.ID, body);
    if (reason === undefined) continue;
    problems.push(`Left out prepared query ${JSON.stringify(name)}: ${reason}`);
  }
  return { count: queries.length - problems.length, untriedCount: 0, problems };
}

/**
 * Writes one query: creates it if there is no `id`, and otherwise replaces the query with that id.
 * @returns undefined on success, or the reason if the query can never be imported. Other errors are
 * thrown, so that the import can be retried.
 */
async function writeOne(
  client: CommandClient,
  id: string | undefined,
  body: TakenQuery['body'],
): Promise<string | undefined> {
  const options = { body: Buffer.from(JSON.stringify(body)), accepts: [400, 500] };
  const answer =
    id === undefined
      ? await client.request('POST /v1/query', options)
      : await client.request('PUT /v1/query/:id', { ...options, params: { id } });
  if (answer.status === 200) return undefined;
  const text = answer.text().trim();
  if (answer.status === 400) return text;
  const at = text.indexOf(INVALID);
  if (at < 0) throw unexpected(answer);
  return text.slice(at + INVALID.length);
}
