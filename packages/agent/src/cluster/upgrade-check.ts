import { formatEndpoint, sleep } from '@konsul/runtime/internal';
import type { PoolMember } from './gossip/pool-member.js';
import { createRepeater, type Repeater } from './repeater.js';
import type { ServerModule, ServerParts } from './server-module.js';
import { judgeUpgrade, oldReleaseOf, skippedUpgradeText } from './upgrade-rule.js';

const INTERVAL_MS = 1000;
/** The time that gossip gets to reach the other servers after a start. */
const STARTING_MS = 10_000;
/** The time that a server gets to refute outdated tags. */
const REFUTE_MS = 200;

/** Applies {@link judgeUpgrade} until it has passed once on the data directory. */
export class UpgradeCheck implements ServerModule {
  /** Resolves with the reason if the server must stop. */
  readonly skipped: Promise<string>;
  readonly #server: ServerParts;
  #skip: (reason: string) => void = () => undefined;
  #repeater: Repeater | undefined;
  #startedAtMs = 0;
  #hasPassed: boolean;
  #isSkipped = false;
  #whyNotReady: string | undefined;

  constructor(server: ServerParts) {
    this.#server = server;
    this.#hasPassed = server.dataDirectory?.isUpgradeChecked ?? true;
    this.skipped = new Promise((resolve) => {
      this.#skip = resolve;
    });
  }

  get isSkipped(): boolean {
    return this.#isSkipped;
  }

  /** An orchestrator replaces the next server once this one is ready, so readiness waits. */
  get whyNotReady(): string | undefined {
    return this.#whyNotReady;
  }

  start(): void {
    if (this.#hasPassed) return;
    const { clock, rng, logger } = this.#server.context;
    this.#startedAtMs = clock.nowMs();
    let hasWarned = false;
    this.#repeater = createRepeater({
      intervalMs: INTERVAL_MS,
      clock,
      rng,
      task: () => this.#check(),
      onError: (error) => {
        // A full disk fails every attempt, so only the first one is logged.
        if (!hasWarned) logger.warn('the check of the upgrade could not be saved', { error });
        hasWarned = true;
      },
    });
    this.#repeater.trigger();
  }

  membersChanged(): void {
    this.#repeater?.trigger();
  }

  stop(): void {
    this.#repeater?.stop();
  }

  async #check(): Promise<void> {
    if (!this.#hasPassed) await this.#judge();
    if (!this.#hasPassed) return;
    await this.#server.dataDirectory?.keepUpgradeChecked();
    this.stop();
  }

  async #judge(): Promise<void> {
    const { context, group, lanServers, isBelieved } = this.#server;
    const isStarting = context.clock.nowMs() - this.#startedAtMs < STARTING_MS;
    const verdict = judgeUpgrade({
      nodeId: context.nodeId,
      datacenter: context.config.datacenter,
      configuration: group.raft.configuration(),
      // The proof of a real server takes a moment, in which it must already count.
      servers: lanServers().filter((member) => isBelieved(member) || isStarting),
      isStarting,
    });
    this.#hasPassed = verdict.type === 'passed';
    const isWaiting = verdict.type === 'skips' || (isStarting && !this.#hasPassed);
    this.#whyNotReady = isWaiting ? "this server checks the other servers' releases" : undefined;
    if (verdict.type !== 'skips') return;
    const { oldServers } = verdict;
    const isConfirmed = await Promise.any(oldServers.map((member) => this.#confirm(member))).then(
      () => true,
      () => false,
    );
    if (!isConfirmed) return;
    this.stop();
    this.#isSkipped = true;
    this.#skip(skippedUpgradeText(oldServers.filter((member) => this.#isOld(member))));
  }

  /**
   * Rejects unless the server itself says that it is old. Gossip still lists a server as alive and
   * old after it has stopped, or has been upgraded. The first exchange shows it that entry, and the
   * second one brings its correction.
   */
  async #confirm(member: PoolMember): Promise<void> {
    const { context, lan } = this.#server;
    const peers = [`${member.name}/${formatEndpoint(member.endpoint)}`];
    await lan.join(peers, { isNameChecked: true });
    await sleep(context.clock, REFUTE_MS);
    await lan.join(peers, { isNameChecked: true });
    if (!this.#isOld(member)) throw new Error(`${member.name} is no old server`);
  }

  #isOld({ name }: PoolMember): boolean {
    const { lan, isBelieved } = this.#server;
    const member = lan.member(name);
    return member !== undefined && oldReleaseOf(member) !== undefined && isBelieved(member);
  }
}

export function upgradeCheck(server: ServerParts): UpgradeCheck {
  return new UpgradeCheck(server);
}
