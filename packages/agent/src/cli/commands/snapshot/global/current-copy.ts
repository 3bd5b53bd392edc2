import { AgentError } from '../../../../errors.js';
import { HELD_INDEX_HEADER } from '../../../../features/global/federation/acl-replication.js';
import { heldIndexOf, otherPrimary } from '../../../../features/global/federation/table.js';
import { openImage } from '../../../../features/operations/snapshots/archive.js';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';
import type { CommandClient } from '../../../http-client.js';
import { opened, restorableState } from '../read-image.js';

const PAUSE_MS = 500;
const PAUSES_MAX = 10;
const UNKNOWN =
  "This datacenter's copy of the global data may be out of date, so nothing was compared";

/** The state of one datacenter's copy. */
interface Progress {
  /** The primary; undefined if the datacenter is no secondary. */
  readonly follows: string | undefined;
  readonly heldIndex: number;
  readonly isCopying: boolean;
}

/**
 * Waits until the datacenter holds every global write that the primary has now. A comparison with an
 * older copy would take deleted entries for present ones. @throws AgentError with the reason.
 */
export function requireCurrentCopy(context: CommandContext): Promise<void> {
  return attempt(UNKNOWN, catchUp(context));
}

async function catchUp({ client, host }: CommandContext): Promise<void> {
  // With automatic failover, a consistent read also finds out whether the primary still is one.
  // Every token may read this entry.
  const params = { kind: 'proxy-defaults', name: 'global' };
  await client.find('GET /v1/config/:kind/:name', { params, query: { consistent: true } });

  let own = await progressOf(client, {});
  const { follows: primary } = own;
  if (primary === undefined) return;
  const asking = progressOf(client, { dc: primary });
  const wanted = await attempt(`the primary ${primary} cannot be asked`, asking);
  if (wanted.follows !== undefined)
    throw refusal(
      `${primary} is not the primary any more; check "konsul datacenter list", and try again`,
    );
  for (let pauses = 0; !own.isCopying || own.heldIndex < wanted.heldIndex; pauses += 1) {
    if (pauses === PAUSES_MAX) {
      throw refusal(`it lacks writes of the primary; try again, or ask an agent of ${primary}`);
    }
    await host.pause(PAUSE_MS);
    own = await progressOf(client, {});
  }
}

async function progressOf(
  client: CommandClient,
  query: { readonly dc?: string },
): Promise<Progress> {
  const answer = await client.request('GET /v1/acl/replication', { query, accepts: [401] });
  if (answer.status === 200) {
    const { Enabled, SourceDatacenter, Running, ReplicatedIndex } = answer.json();
    const heldIndex = Enabled
      ? ReplicatedIndex
      : Number(answer.headers[HELD_INDEX_HEADER.toLowerCase()] ?? 0);
    return { follows: Enabled ? SourceDatacenter : undefined, heldIndex, isCopying: Running };
  }
  // Without access control that route is off, and only a snapshot has the index.
  const name = 'The present data';
  const { body } = await client.request('GET /v1/snapshot', { query });
  const image = await opened(name, openImage(body));
  const state = restorableState(image, name);
  const follows = otherPrimary(state, image.origin.datacenter);
  return { follows, heldIndex: heldIndexOf(state), isCopying: true };
}

function refusal(reason: string): AgentError {
  return new AgentError('UNEXPECTED_RESPONSE', reason);
}
