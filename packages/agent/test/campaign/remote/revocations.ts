// Tokens are created, deleted and restored at the primary, while dc2's copy lags behind bulk data.
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { type Episode, type EpisodeRun, HERE, type OneOf, STARTS } from './episode-run.js';

const REFUSED_WITHIN_MS = 10_000;
/** The first part of the data fills the link for this long, which outlasts all changes. */
const BULK_MS = 30_000;

interface Token {
  readonly name: string;
  readonly accessor: string;
  readonly secret: string;
  /** Counts the beginnings and the ends of its changes, so it is odd during one. */
  version: number;
  /** When its deletion was acknowledged; undefined while it is valid. */
  deletedAtMs?: number | undefined;
  isRestored?: boolean;
}

interface Choices {
  readonly kbitPerS: number;
  readonly valueBytes: number;
  readonly mode: string;
  /** The link is cut for a while before the copy catches up, so that questions about tokens fail. */
  readonly isCut: boolean;
}

export function drawRevocations(oneOf: OneOf): Episode {
  const choices = {
    kbitPerS: oneOf(128, 128, 256),
    valueBytes: oneOf(20_000, 120_000, 480_000),
    mode: oneOf('', '?stale'),
    isCut: oneOf(false, true),
  };
  return { choices, play: (run) => new Revocations(run, choices).play() };
}

class Revocations {
  readonly #run: EpisodeRun;
  readonly #choices: Choices;
  readonly #tokens: Token[] = [];

  constructor(run: EpisodeRun, choices: Choices) {
    this.#run = run;
    this.#choices = choices;
  }

  async play(): Promise<void> {
    const run = this.#run;
    await run.must(HERE, 'PUT kv/key', 'x');
    await this.#create('kept');
    const [deleted, restored] = [await this.#create('deleted'), await this.#create('restored')];
    await run.until(STARTS, await run.writeBulk(0, 0));
    const agents = run.agentsHere;
    await run.during(this.#change(deleted, restored), 500, (turn) => {
      const agent = agents[turn % agents.length] as SimulatedAgent;
      return Promise.all(this.#tokens.map((token) => this.#judge(agent, token)));
    });
  }

  async #change(deleted: Token, restored: Token): Promise<void> {
    const run = this.#run;
    const { kbitPerS, valueBytes, isCut } = this.#choices;
    const { sleep, world, namesIn } = run.federation;
    run.limit(kbitPerS);
    await sleep(1000);
    const hasBulk = await run.writeBulk((BULK_MS * kbitPerS) / 8, valueBytes);
    await this.#create('new');
    const shortLived = await this.#create('new and deleted');
    await this.#delete(deleted);
    await this.#delete(restored);
    await sleep(2000);
    await this.#delete(shortLived);
    // The copy gets the deletion well before its undo, and must not refuse the token meanwhile.
    await run.writeBulk(100_000, 20_000);
    await sleep(REFUSED_WITHIN_MS + 1000);
    restored.version += 1;
    await run.must('dc1', `PUT global/undo/acl-token/${restored.accessor}`);
    Object.assign(restored, { version: restored.version + 1, deletedAtMs: undefined });
    restored.isRestored = true;
    const hasAll = await run.writeBulk(0, 0);
    await sleep(4000);
    run.check(!(await hasBulk()), 'the episode changes tokens behind bulk data', 'it has arrived');
    if (isCut) {
      const heal = world.partition([namesIn(HERE), run.outside]);
      await sleep(6000);
      heal();
    }
    run.limit(1000);
    await run.until('the copy catches up', hasAll);
    await sleep(2000);
  }

  /** Each token has a policy of its own, which a lagging copy lacks, too. */
  async #create(name: string): Promise<Token> {
    const Name = name.replaceAll(' ', '-');
    await this.#run.must('dc1', 'PUT acl/policy', { Name, Rules: 'key "key" { policy = "read" }' });
    const answer = await this.#run.must('dc1', 'PUT acl/token', { Policies: [{ Name }] });
    const { AccessorID, SecretID } = answer.json<{ AccessorID: string; SecretID: string }>();
    const token = { name, accessor: AccessorID, secret: SecretID, version: 0 };
    this.#tokens.push(token);
    return token;
  }

  async #delete(token: Token): Promise<void> {
    token.version += 1;
    await this.#run.must('dc1', `DELETE acl/token/${token.accessor}`);
    token.version += 1;
    token.deletedAtMs = this.#run.nowMs;
  }

  async #judge(agent: SimulatedAgent, token: Token): Promise<void> {
    const run = this.#run;
    const { name, secret, version, deletedAtMs } = token;
    const startMs = run.nowMs;
    const path = `/v1/kv/key${this.#choices.mode}`;
    const { status, text } = await agent.request('GET', path, { token: secret });
    // A read that overlaps a change of its token may see either side of it.
    if (version % 2 === 1 || token.version !== version) return;
    const detail = `"${name}" at ${agent.name} since ${startMs.toFixed()} ms: ${status} ${text}`;
    if (deletedAtMs === undefined) {
      const which = token.isRestored ? ', after an undone deletion' : '';
      run.check(status === 200, `no valid token is refused${which}`, detail);
      run.count(`reads with a valid token: ${name}`);
    } else if (startMs > deletedAtMs + REFUSED_WITHIN_MS) {
      run.check(status === 403, 'a deleted token stops within 10 s', detail);
      run.count('reads with a deleted token');
    }
  }
}
