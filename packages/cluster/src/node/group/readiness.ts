import type { RaftNodeStatus } from '@konsul/raft';
import type { CancelSignal } from '@konsul/runtime';
import { someOf } from '../../core/member.js';
import { reasonOf } from '../../errors.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { Host } from '../host.js';
import type { Links } from '../links.js';
import { sleep } from '../waiting.js';
import type { GroupServer } from './group-server.js';

/** Answers with the reason why no voter may be stopped; with nothing if one may. */
const VOTERS_METHOD = `${OWN_PREFIX}voters`;
const CONTACT_MS = 1_000;
const RETRY_MS = 200;

/** Finds out when a deployment may stop the next member without costing the group its majority. */
export class Readiness {
  /** Undefined once this member has been ready. */
  obstacle: string | undefined = 'this server is starting';
  readonly #server: GroupServer;
  readonly #links: Links;
  readonly #host: Host;

  constructor(server: GroupServer, links: Links, host: Host) {
    this.#server = server;
    this.#links = links;
    this.#host = host;
    links.handle(VOTERS_METHOD, async () => Buffer.from((await this.#checkVoters()) ?? ''));
  }

  async watch(closing: CancelSignal): Promise<void> {
    while (!closing.aborted && this.#server.problem?.reason !== 'stopped') {
      this.obstacle = await this.#check().catch(reasonOf);
      if (this.obstacle === undefined) return;
      await sleep(this.#host.clock, RETRY_MS, closing);
    }
  }

  async #check(): Promise<string | undefined> {
    const { problem, leader, raft } = this.#server;
    if (problem !== undefined) return problem.text;
    if (leader === undefined) return 'no leader is known';
    this.obstacle = 'this server is catching up';
    await raft?.readIndex();
    const attempt = { timeoutMs: 5 * CONTACT_MS };
    return (
      textOfBytes(await this.#links.call(leader, VOTERS_METHOD, new Uint8Array(0), attempt)) ||
      undefined
    );
  }

  /** Gossip takes seconds to see a death, so each voter must answer the leader after the question. */
  async #checkVoters(): Promise<string | undefined> {
    const server = this.#server;
    const { clock } = this.#host;
    const askedAtMs = clock.nowMs();
    const obstacle = (): string | undefined => {
      const status = server.raft?.status();
      if (status?.role !== 'leader') return 'the leader has changed';
      if (status.configuration.votersOutgoing.length > 0) return 'the voters are changing';
      const silent = this.#silentVoters(status, clock.nowMs() - askedAtMs);
      return silent.length === 0 ? undefined : `the group lacks the voter ${someOf(silent)}`;
    };
    await server.changes.until(() => obstacle() === undefined, CONTACT_MS);
    return obstacle();
  }

  #silentVoters({ id: ownId, configuration, peers }: RaftNodeStatus, elapsedMs: number): string[] {
    const { servers } = this.#server;
    const heard = peers
      .filter(({ lastContactMs }) => lastContactMs < elapsedMs)
      .map(({ id }) => id);
    const isHere = (id: string): boolean =>
      servers.get(id)?.status === 'alive' && (id === ownId || heard.includes(id));
    const silent = configuration.voters.filter(({ id }) => !isHere(id));
    return silent.map(({ id }) => servers.get(id)?.name ?? id);
  }
}
