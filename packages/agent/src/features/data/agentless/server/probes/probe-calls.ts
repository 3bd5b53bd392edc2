import { allMembers } from '@konsul/raft/core/internal';
import { type CallContext, methodError, type Peer } from '@konsul/rpc';
import { otherServers } from '../../../../../cluster/other-servers.js';
import type { ServerParts } from '../../../../../cluster/server-module.js';
import { tableKey } from '../../../../../store/byte-string.js';
import { isMalformed } from '../../../../../store/codec.js';
import { count, flag, messageCodec, text } from '../../../../../store/message.js';
import { statusField } from '../../../catalog/records.js';
import { type IsServer, isServerOf } from '../servers-only.js';
import { noOpinion, type Opinion, verdictOf } from './opinions.js';
import { type ProbedCheck, probedCheckAt } from './probed-check.js';
import { type Prober, timeoutMsOf } from './prober.js';

export const PROBE_METHOD = 'Agentless.Probe';

/** The time that a server gets for its answer, beyond the check's timeout. */
const GRACE_MS = 2000;
const KINDS: readonly Opinion['kind'][] = ['none', 'answer', 'silence', 'failure'];

/** It only names a check. The request and its target come from the asked server's own state. */
const questionCodec = messageCodec({
  node: text(1),
  checkId: text(2),
  isExternal: flag(3),
  index: count(4),
});
const opinionCodec = messageCodec({ kind: count(1), status: statusField(2), output: text(3) });

type Caller = Pick<CallContext, 'peer' | 'peerCertificate'>;

/** The choice of the server that is asked first for one check. */
export interface Preference {
  /** The server whose answer counted when the first one had none. */
  server: string | undefined;
}

/** Has checks probed by the servers of the datacenter, and answers such requests. */
export class ProbeCalls {
  readonly #server: ServerParts;
  readonly #prober: Prober;
  readonly #isServer: IsServer;
  #turn = 0;

  constructor(server: ServerParts, prober: Prober) {
    this.#server = server;
    this.#prober = prober;
    this.#isServer = isServerOf(server.context.config, server.lanServers);
  }

  /** Answers {@link PROBE_METHOD}. */
  async answer(caller: Caller, body: Uint8Array): Promise<Uint8Array> {
    const { context, holder } = this.#server;
    if (!this.#isServer({ peer: caller.peer, connection: caller })) {
      throw methodError(
        'DENIED',
        'Permission denied: only the servers of this datacenter may request probes',
      );
    }
    const question = questionCodec.decode(body);
    if (isMalformed(question))
      throw methodError('INVALID', `malformed request: ${question.reason}`);
    const { node, checkId, isExternal, index } = question;
    const key = isExternal ? tableKey(node, checkId) : tableKey(checkId, node);
    const check = probedCheckAt(holder.state, { isExternal, key }, context.clock.wallMs());
    const { kind, status, output } =
      check?.index === index
        ? await this.#prober.probe(check)
        : noOpinion('a server lags behind the leader');
    return opinionCodec.encode({ kind: KINDS.indexOf(kind), status, output });
  }

  /** Asks one follower. Unless the target answers it, all servers try. It never rejects. */
  async verdictOn(check: ProbedCheck, preference: Preference): Promise<Opinion> {
    const { context, group } = this.#server;
    const followers = otherServers(this.#server).filter(({ gossip }) => gossip === 'alive');
    const servers = [...followers, { name: context.config.nodeName, peer: undefined }];
    const ask = (peer: Peer | undefined): Promise<Opinion> =>
      peer === undefined ? this.#prober.probe(check) : this.#ask(peer, check);
    this.#turn = (this.#turn + 1) % Math.max(1, followers.length);
    const preferred = servers.find(({ name }) => name === preference.server) ?? servers[this.#turn];
    // A target that was silent will most likely need all servers again.
    const first = check.stored.isSilent ? undefined : preferred;
    const opinion = first && (await ask(first.peer));
    if (opinion?.kind === 'answer') return opinion;
    const opinions = await Promise.all(
      servers.map((one) => (opinion && one === first ? opinion : ask(one.peer))),
    );
    const verdict = verdictOf(opinions, allMembers(group.raft.configuration()).length);
    // The leader takes over only the checks that no follower can run, and tries those again next time.
    const isByFollower = verdict.kind === 'answer' && opinions.indexOf(verdict) < followers.length;
    preference.server =
      first && isByFollower ? servers[opinions.indexOf(verdict)]?.name : undefined;
    return verdict;
  }

  async #ask(
    peer: Peer,
    { node, checkId, instance, index, definition }: ProbedCheck,
  ): Promise<Opinion> {
    const question = questionCodec.encode({
      node,
      checkId,
      isExternal: instance === undefined,
      index,
    });
    const options = {
      timeoutMs: Math.ceil(timeoutMsOf(definition)) + GRACE_MS,
      isUnordered: true,
    };
    try {
      const answer = opinionCodec.decode(
        await this.#server.connections.call(peer, PROBE_METHOD, question, options),
      );
      if (isMalformed(answer)) return noOpinion('a server sends a malformed answer');
      return { kind: KINDS[answer.kind] ?? 'none', status: answer.status, output: answer.output };
    } catch {
      return noOpinion('a server does not answer the leader');
    }
  }
}
