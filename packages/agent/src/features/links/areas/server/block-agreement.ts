import { createHash } from 'node:crypto';
import type { Peer, RpcHandler } from '@konsul/rpc';
import { otherServers } from '../../../../cluster/other-servers.js';
import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { type DeclaredArea, declaredAreas } from '../../../../config/area-settings.js';
import { isMalformed } from '../../../../store/codec.js';
import { messageCodec, texts } from '../../../../store/message.js';
import { declarationText } from '../declarations.js';

const CALL_TIMEOUT_MS = 2000;
const CONFIRM_METHOD = 'Area.ConfirmDeclared';
const digestsCodec = messageCodec<{ readonly digests: readonly string[] }>({ digests: texts(1) });

/** The method that answers with those of the caller's declarations that this server has too. */
export function confirmMethod({ context: { config } }: ServerParts): readonly [string, RpcHandler] {
  const confirm: RpcHandler = async ({ peer }, body) => {
    const asked = digestsCodec.decode(body);
    if (peer.datacenter !== config.datacenter || isMalformed(asked)) return new Uint8Array(0);
    const own = new Set(declaredAreas(config).map(digestOf));
    return digestsCodec.encode({ digests: asked.digests.filter((digest) => own.has(digest)) });
  };
  return [CONFIRM_METHOD, confirm];
}

/**
 * Asks the other voters about declarations of the leader. The returned function says why one must not be
 * applied, or returns undefined if most voters have it.
 */
export async function askVoters(
  server: ServerParts,
  declarations: readonly DeclaredArea[],
): Promise<(declared: DeclaredArea) => string | undefined> {
  const { voters } = server.group.raft.configuration();
  const digests = declarations.map(digestOf);
  const others = otherServers(server).filter(({ id }) => voters.some((voter) => voter.id === id));
  const answers = await Promise.all(
    others.map(async (other) => ({ ...other, has: await ask(server, other.peer, digests) })),
  );
  return (declared) => {
    const digest = digestOf(declared);
    // After a change of name, gossip lists one voter twice.
    const agreeing = new Set(answers.filter(({ has }) => has.has(digest)).map(({ id }) => id));
    const count = agreeing.add(server.context.nodeId).size;
    if (2 * count > voters.length) return undefined;
    const lacking = answers.filter(({ id }) => !agreeing.has(id)).map(({ name }) => name);
    return `only ${count} of ${voters.length} voting servers confirmed the leader's block; ${lacking.sort().join(', ') || 'the others'} did not`;
  };
}

/** A server that does not answer confirms nothing. */
async function ask(
  { context, connections }: ServerParts,
  peer: Peer,
  digests: readonly string[],
): Promise<ReadonlySet<string>> {
  const body = digestsCodec.encode({ digests });
  const bytes = await answerWithin(CALL_TIMEOUT_MS, context.clock, () =>
    connections.call(peer, CONFIRM_METHOD, body, { timeoutMs: CALL_TIMEOUT_MS }),
  ).catch(() => new Uint8Array(0));
  const answer = digestsCodec.decode(bytes);
  return new Set(isMalformed(answer) ? [] : answer.digests);
}

/** A hub's declarations can each list hundreds of datacenters, so the servers compare digests. */
function digestOf(declared: DeclaredArea): string {
  return createHash('sha256').update(declarationText(declared)).digest('base64');
}
