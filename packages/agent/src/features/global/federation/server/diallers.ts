import type { ServerAddress } from '@konsul/raft';
import type { RpcHandler } from '@konsul/rpc';
import { parseEndpoint } from '@konsul/runtime/internal';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import { tableKey } from '../../../../store/byte-string.js';
import { isMalformed } from '../../../../store/codec.js';
import { count, many, messageCodec, text } from '../../../../store/message.js';
import { treeOf } from '../../../../store/state.js';
import { areaTable } from '../../../links/areas/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { roleOf } from '../table.js';
import { isLone } from './lone-state.js';
import { DIALLED_MS, DIALLER_COUNT_MAX } from './membership-inquiry.js';

const DIALS_METHOD = 'Federation.Dials';
const CALL_TIMEOUT_MS = 3000;
/** Peers state their own names, and operators read them in a terminal. */
const DATACENTER_NAME = /^[\w-]{1,64}$/;

interface Dial {
  readonly datacenter: string;
  readonly ageMs: number;
}

const dialsCodec = messageCodec<{ readonly dials: readonly Dial[] }>({
  dials: many(1, messageCodec<Dial>({ datacenter: text(1), ageMs: count(2) })),
});

/**
 * The datacenters that have dialled any server of this one for a network area that it lacks. Areas
 * are lost with the data, so these dials may be the only sign of former members. Any stranger can
 * dial, so they never cause a refusal.
 */
export class Diallers implements ServerModule {
  readonly stop: () => void;
  readonly #server: ServerParts;
  readonly #dialledAtMs = new Map<string, number>();
  #isShared = true;

  constructor(server: ServerParts) {
    this.#server = server;
    // Dials can arrive before the servers know each other.
    this.stop = server.consensus.onLeaderChanged(() => {
      this.#isShared = this.#dialledAtMs.size === 0;
    });
  }

  get methods(): readonly (readonly [name: string, handler: RpcHandler])[] {
    const receive: RpcHandler = async ({ peer }, body) => {
      const isServer = this.#otherServers().some(({ id }) => id === peer.nodeId);
      const message = dialsCodec.decode(body);
      if (isServer && !isMalformed(message)) for (const dial of message.dials) this.#keep(dial);
      return new Uint8Array(0);
    };
    return [[DIALS_METHOD, receive]];
  }

  /** All that have dialled since the servers started. */
  all(): readonly string[] {
    return [...this.#dialledAtMs.keys()];
  }

  /** Those that still dial and have no link, while this datacenter has never had another member. */
  unlinked(): readonly string[] {
    const { holder, context, use } = this.#server;
    if (!isLone(holder.state) || roleOf(holder.state).removal !== undefined) return [];
    const isLinked = (name: string): boolean =>
      treeOf(holder.state, areaTable, 'peer').get(tableKey(name)) !== undefined ||
      use(reachServer).reach.pathsTo(name).length > 0;
    return [...this.#dialledAtMs]
      .filter(([name, atMs]) => context.clock.nowMs() - atMs < DIALLED_MS && !isLinked(name))
      .map(([name]) => name)
      .sort();
  }

  note(datacenter: string): void {
    if (!isLone(this.#server.holder.state)) return;
    this.#keep({ datacenter, ageMs: 0 });
    this.#isShared = false;
  }

  /** Tells the other servers of new dials. A failed call is made up for after the next dial. */
  share(): void {
    if (this.#isShared) return;
    this.#isShared = true;
    const { config, clock, logger } = this.#server.context;
    const dials = [...this.#dialledAtMs].map(([datacenter, atMs]) => ({
      datacenter,
      ageMs: Math.round(clock.nowMs() - atMs),
    }));
    const body = dialsCodec.encode({ dials });
    for (const { address } of this.#otherServers()) {
      const endpoint = parseEndpoint(address, config.ports.server);
      if (endpoint === undefined) continue;
      const peer = { datacenter: config.datacenter, useTls: dialsWithTls(config), ...endpoint };
      this.#server.connections
        .call(peer, DIALS_METHOD, body, { timeoutMs: CALL_TIMEOUT_MS })
        .catch((error) => logger.debug('failed to tell a server of dials', { address, error }));
    }
  }

  #keep({ datacenter, ageMs }: Dial): void {
    const { config, clock } = this.#server.context;
    if (datacenter === config.datacenter || !DATACENTER_NAME.test(datacenter)) return;
    const times = this.#dialledAtMs;
    const atMs = clock.nowMs() - ageMs;
    if (atMs <= (times.get(datacenter) ?? Number.NEGATIVE_INFINITY)) return;
    times.delete(datacenter);
    times.set(datacenter, atMs);
    const [oldest = ''] = times.keys();
    if (times.size > DIALLER_COUNT_MAX) times.delete(oldest);
  }

  #otherServers(): readonly ServerAddress[] {
    const { group, context } = this.#server;
    const { voters, learners } = group.raft.configuration();
    return [...voters, ...learners].filter(({ id }) => id !== context.nodeId);
  }
}

export function diallersServer(server: ServerParts): Diallers {
  return new Diallers(server);
}
