import type { GroupView } from '../../core/group-view.js';
import { REACH_MS, type Reach, serversToReach } from '../../core/placement/leader-choice.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import { SERVER_METHOD } from '../group/reports.js';
import type { GroupLinks } from '../links.js';

/** The request lists ids of servers, and the answer those that have answered the callee, as JSON. */
const REACH_METHOD = `${OWN_PREFIX}reach`;
const NOTHING = new Uint8Array(0);

export function serveReach(links: GroupLinks, viewOf: () => GroupView | undefined): void {
  links.handle(REACH_METHOD, async (_, body) => {
    const ids = decode(body);
    const calls = [...(viewOf()?.servers ?? [])]
      .filter(([id]) => ids.includes(id))
      .map(([id, member]) =>
        links.call(member, SERVER_METHOD, NOTHING, { timeoutMs: REACH_MS }).then(() => id),
      );
    return encode(await fulfilled(calls));
  });
}

/** Has these servers call all others at the same time. One that gives no answer is left out. */
export async function measureReach(
  links: GroupLinks,
  view: GroupView,
  ids: readonly string[],
): Promise<Reach> {
  const body = encode(serversToReach(view));
  const calls = [...view.servers]
    .filter(([id]) => ids.includes(id))
    .map(async ([id, member]) => {
      const answer = await links.call(member, REACH_METHOD, body, { timeoutMs: 2 * REACH_MS });
      return [id, decode(answer)] as const;
    });
  return new Map(await fulfilled(calls));
}

async function fulfilled<Value>(calls: readonly Promise<Value>[]): Promise<Value[]> {
  const results = await Promise.allSettled(calls);
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

function encode(ids: readonly string[]): Uint8Array {
  return Buffer.from(JSON.stringify(ids));
}

function decode(bytes: Uint8Array): readonly string[] {
  return JSON.parse(textOfBytes(bytes)) as string[];
}
