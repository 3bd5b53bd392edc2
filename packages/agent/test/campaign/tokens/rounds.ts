// In each round, many callers read and watch one URL at one agent, while one thing changes.
import { type SimulatedAgent, simulateFederation } from '../../../src/testing/index.js';
import type { RunResult } from '../run-script.js';
import { AuditCheck } from './audit-check.js';
import { CalledServer, FaultRounds } from './fault-rounds.js';
import { CATALOG_QUESTIONS, KEY_QUESTIONS, type Question, withParameter } from './fleet.js';
import {
  ANONYMOUS_TOKEN,
  DEFAULT_TOKEN,
  Operator,
  TOKENS,
  type Token,
  UNKNOWN_TOKEN,
} from './operator.js';
import { type Caller, type Place, Reader, UNCACHED, WAYS } from './reader.js';
import { type Choices, TokensRun } from './tokens-run.js';
import { Watcher } from './watcher.js';

const ROUND_COUNT = 5;
const CALLER_COUNT = 5;
/** Longer than the bound for stale answers, and than the time in which a wait must end. */
const SETTLE_MS = 1300;
/** Global data fills the link to a lagging secondary for this long. */
const LAG_MS = 5000;
const LAGGING_BYTES_PER_MS = 16;

const CHANGES = [
  'token rewritten',
  'token rewritten',
  'token widened',
  'token deleted',
  'token deleted',
  'token expired',
  'policy rewritten',
  'policy rewritten',
  'policy deleted',
  'role rewritten',
  'role deleted',
  'data changed',
  'backup restored',
] as const;

/** Without a later change, the remaining queries time out. */
const LATER_CHANGES = [
  'data changed',
  'data changed',
  'data changed',
  'token deleted',
  'token rewritten',
  undefined,
] as const;

/** The circumstances of a round's change, and the time that they may add to it. */
const TROUBLE_MS = {
  'no trouble': 0,
  'reads during the change': 0,
  'two changes at once': 0,
  'an election': 2000,
  'a lagging copy': LAG_MS,
};

type Change = (typeof CHANGES)[number];
type Trouble = keyof typeof TROUBLE_MS;

interface Round {
  readonly agent: SimulatedAgent;
  readonly question: Question;
  readonly readers: readonly Reader[];
  readonly change: Change;
  /** The token that the change is about. */
  readonly token: Token;
}

export async function playTokens(
  choices: Choices,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const hasFollowers = choices.layout === 'followers';
  const audit = new AuditCheck();
  const called = new CalledServer();
  const federation = await simulateFederation({
    seed: choices.seed,
    datacenters: hasFollowers ? ['dc1'] : ['dc1', 'dc2'],
    serverCount: hasFollowers ? 3 : 1,
    clientCount: 1,
    topology: 'areas',
    world: { tracesNetwork: false, observeNetwork: called.observe },
    config: () => `
      acl {
        default_policy = "${choices.defaultPolicy}"
        enable_key_list_policy = ${choices.hasKeyListPolicy}
        ${choices.hasDefaultToken ? `tokens { default = "${DEFAULT_TOKEN.secret}" }` : ''}
      }
      gossip_lan { probe_interval = "10s", gossip_interval = "1s" }
      audit { enabled = ${choices.isAudited}, log_reads = ${choices.isAudited} }
      telemetry { prometheus_retention_time = "1h" }`,
    onLog({ name }, line) {
      onLine?.(`${name} ${line}`);
      audit.onLog(line);
    },
  });
  const run = new TokensRun(federation, choices);
  const operator = new Operator(run);
  return await run.play(choices, async () => {
    await new Rounds(run, audit, operator).play();
    if (hasFollowers) await new FaultRounds({ run, audit, operator, called }).play();
    if (choices.isAudited) await audit.check(run);
  });
}

class Rounds {
  readonly #run: TokensRun;
  readonly #audit: AuditCheck;
  readonly #operator: Operator;
  /** The datacenter whose data is read. */
  readonly #datacenter: string;

  constructor(run: TokensRun, audit: AuditCheck, operator: Operator) {
    this.#run = run;
    this.#audit = audit;
    this.#operator = operator;
    this.#datacenter = run.choices.layout === 'secondary' ? run.oneOf('dc2', 'dc2', 'dc1') : 'dc1';
  }

  async play(): Promise<void> {
    const run = this.#run;
    const { oneOf, federation } = run;
    await this.#operator.populate(this.#datacenter);
    const callers = await this.#drawCallers();
    // Few URLs, so that later rounds meet the cached answers of earlier ones.
    const questions = [KEY_QUESTIONS, CATALOG_QUESTIONS, oneOf(KEY_QUESTIONS, CATALOG_QUESTIONS)]
      .map((list) => oneOf(...list))
      .map(({ url, ...rest }) => ({ ...rest, url: withParameter(url, oneOf('', '', 'stale')) }));
    const here = run.choices.layout === 'secondary' ? 'dc2' : 'dc1';
    const servers = run.serversOf(here);
    const [one, other] = [oneOf(...servers), oneOf(...servers)];
    const asked = [one, one, other, federation.agent(here)];
    for (let round = 0; round < ROUND_COUNT; round += 1)
      await this.#playRound(
        oneOf(...asked),
        oneOf(...questions),
        run.shuffled(callers).slice(0, CALLER_COUNT),
      );
    await this.#probeCache(oneOf(...servers));
    const isCounted = (start: string): boolean =>
      Object.entries(run.counts).some(([name, count]) => name.startsWith(start) && count > 0);
    if (!['answers compared', 'waits', 'answers from the cache'].every(isCounted))
      run.fail('the run compares cached answers', JSON.stringify(run.counts));
  }

  async #drawCallers(): Promise<Caller[]> {
    const run = this.#run;
    const { AccessorID } = (await run.must('dc1', 'GET acl/token/self')).json<{
      AccessorID: string;
    }>();
    const management = { name: 'management', accessor: AccessorID, secret: run.federation.token };
    this.#audit.allowMissing(UNKNOWN_TOKEN);
    return [
      ...[...TOKENS, management, UNKNOWN_TOKEN].map((token) => ({
        token,
        way: run.oneOf('header', 'header', ...WAYS),
      })),
      { token: run.choices.hasDefaultToken ? DEFAULT_TOKEN : ANONYMOUS_TOKEN, way: 'not shown' },
    ];
  }

  async #playRound(agent: SimulatedAgent, question: Question, callers: Caller[]): Promise<void> {
    const run = this.#run;
    const { oneOf } = run;
    const { sleep } = run.federation;
    const role = await this.#roleOf(agent);
    const change = oneOf(...CHANGES);
    const trouble = this.#drawTrouble(role, change, question);
    const isRemote = agent.datacenter !== this.#datacenter;
    const url = withParameter(question.url, isRemote ? `dc=${this.#datacenter}` : '');
    const place = { run, audit: this.#audit, agent, url };
    const readers = callers.map((caller) => new Reader(place, caller));
    // The change mostly hits the caller that asks first.
    const tokens = callers.map(({ token }) => token).filter((token) => TOKENS.includes(token));
    const token = oneOf(tokens[0], tokens[0], oneOf(...tokens)) as Token;
    const round = { agent, question, readers, change, token };
    run.note(`a round at the ${role} ${agent.name} with ${url}: ${change}, ${trouble}`);
    run.count(`rounds: ${change}`);
    run.count(`rounds with ${trouble}`);
    await this.#operator.resetPolicy();
    if (change === 'token expired') await this.#operator.limitLifetime(token, 1000);
    else if (change !== 'token widened' && oneOf(false, true)) await this.#operator.widen(token);
    await sleep(run.choices.layout === 'secondary' ? 300 : 50);
    const readyCount = await this.#readyCount(agent);

    await this.#readReferences(readers);
    // Without these reads, the blocking queries fill the cache.
    if (oneOf(true, true, false)) await this.#fill(readers);
    const watchers = await this.#watch(readers, 2 * SETTLE_MS + 1000 + TROUBLE_MS[trouble]);
    await this.#changeDuring(trouble, round);
    await sleep(SETTLE_MS);
    // Only stale reads and a secondary can show a change later than at once.
    if (url.includes('stale') || agent.datacenter === 'dc2') await this.#compareAll(readers);
    // An expiry is no write. A query that an election has moved, or that goes to another
    // datacenter, waits by itself.
    const isPrompt = change !== 'token expired' && trouble !== 'an election' && !isRemote;
    const promptUntilMs = await this.#changeAgain(round, oneOf(...tokens));
    await Promise.all(watchers.map((watcher) => watcher.judge(isPrompt ? promptUntilMs : 0)));
    const leader = run.agent(agent.datacenter);
    if (!agent.isServer) await Promise.all(readers.map((one) => one.compareWithLeader(leader)));
    const name = `answers from the cache of a ${role}`;
    run.counts[name] = (run.counts[name] ?? 0) + (await this.#readyCount(agent)) - readyCount;
  }

  #drawTrouble(role: string, change: Change, { url }: Question): Trouble {
    const { oneOf, choices } = this.#run;
    // The leader writes again right after a restore, so a read during it can see a third state.
    const isRestore = change === 'backup restored';
    const calm = oneOf(
      'no trouble',
      'no trouble',
      isRestore ? 'no trouble' : 'reads during the change',
    );
    // The data that fills the link would be a further change of a list of all keys.
    const mayLag = !isRestore && !url.startsWith('kv/?');
    if (choices.layout === 'secondary')
      return oneOf(calm, calm, calm, mayLag ? 'a lagging copy' : calm);
    const mayPause = role !== 'leader' && !isRestore;
    return oneOf(calm, calm, 'an election', mayPause ? 'two changes at once' : calm);
  }

  async #watch(readers: readonly Reader[], waitMs: number): Promise<Watcher[]> {
    const { oneOf, federation } = this.#run;
    const watchers: Watcher[] = [];
    for (const reader of readers) {
      watchers.push(new Watcher(reader, waitMs));
      await federation.sleep(oneOf(0, 0, 20));
    }
    await federation.sleep(150);
    if (oneOf(false, false, true)) watchers[0]?.hangUp();
    return watchers;
  }

  /** Makes the round's change, and compares the answers right after it. */
  async #changeDuring(trouble: Trouble, round: Round): Promise<void> {
    const run = this.#run;
    const { world, sleep } = run.federation;
    const { agent, readers, question } = round;
    if (trouble === 'an election') {
      run.electionUntilMs = Infinity;
      await Promise.all([this.#operator.changeLeader(agent), this.#compareAll(readers)]);
      run.electionUntilMs = run.nowMs + SETTLE_MS;
      await this.#apply(round);
    } else if (trouble === 'reads during the change') {
      await Promise.all([this.#apply(round), this.#compareAll(readers)]);
    } else if (trouble === 'two changes at once') {
      // The agent learns of both together, and must not show the new data by the old permissions.
      world.pause(agent.name);
      await this.#apply(round);
      await Promise.all(
        readers.map(async (reader) => {
          const old = reader.latest;
          reader.catchUp = { old, between: await reader.readReference(run.agent('dc1')) };
        }),
      );
      await this.#operator.changeData(this.#datacenter, question);
      world.resume(agent.name);
      await sleep(run.oneOf(0, 50));
    } else if (trouble === 'a lagging copy') {
      const widen = await this.#fillLink();
      await this.#apply(round);
      for (const _ of ['at once', 'while the copy lags']) {
        await this.#compareAll(readers);
        await sleep(LAG_MS / 3);
      }
      widen();
    } else await this.#apply(round);
    await this.#compareAll(readers);
    for (const reader of readers) reader.catchUp = undefined;
  }

  /**
   * The queries that still wait must notice a later change, too.
   *
   * @returns the time until which the references have shown the round's changes of permissions.
   */
  async #changeAgain(round: Round, token: Token): Promise<number> {
    const run = this.#run;
    const startMs = run.nowMs;
    const change = run.oneOf(...LATER_CHANGES);
    if (change !== undefined) await this.#apply({ ...round, change, token });
    await this.#compareAll(round.readers);
    return change === 'data changed' ? startMs : run.nowMs;
  }

  async #apply({ change, token, question }: Round): Promise<void> {
    const operator = this.#operator;
    if (change === 'token deleted' || change === 'token expired') this.#audit.allowMissing(token);
    await {
      'token rewritten': () => operator.writeToken(token),
      'token widened': () => operator.widen(token),
      'token deleted': () => operator.deleteToken(token),
      'token expired': () => operator.awaitExpiry(),
      'policy rewritten': () => operator.changePolicy(token, false),
      'policy deleted': () => operator.changePolicy(token, true),
      'role rewritten': () => operator.changeRole(token, false),
      'role deleted': () => operator.changeRole(token, true),
      'data changed': () => operator.changeData(this.#datacenter, question),
      'backup restored': () => operator.restore(),
    }[change]();
  }

  /** An answer is cached at its second request. The callers ask in turn, and then all at once. */
  async #fill(readers: readonly Reader[]): Promise<void> {
    for (const reader of readers) await reader.compare();
    await Promise.all(this.#run.shuffled(readers).map((reader) => reader.compare()));
  }

  async #readReferences(readers: readonly Reader[]): Promise<void> {
    await Promise.all(readers.map((reader) => reader.readReference()));
  }

  async #compareAll(readers: readonly Reader[]): Promise<void> {
    await Promise.all(
      this.#run.shuffled(readers).map(async (reader) => {
        await this.#run.federation.sleep(this.#run.oneOf(0, 0, 5, 30));
        await reader.readReference();
        await reader.compare();
      }),
    );
  }

  /** Narrows the link to the secondary, and fills it. Returns a function that widens it again. */
  async #fillLink(): Promise<() => void> {
    const run = this.#run;
    const { world, namesIn } = run.federation;
    const link = { from: namesIn('dc1'), to: namesIn('dc2') };
    const widen = world.degrade({ bandwidthBytesPerMs: LAGGING_BYTES_PER_MS }, link);
    const rng = world.rng(`bulk ${run.nowMs}`);
    const words = new Uint32Array((LAG_MS * LAGGING_BYTES_PER_MS) / 4).map(() => rng.uint32());
    await run.must('dc1', 'PUT kv/global/bulk', new Uint8Array(words.buffer));
    return widen;
  }

  /** Proves that references never come from the cache, and that tokens share answers. */
  async #probeCache(agent: SimulatedAgent): Promise<void> {
    const run = this.#run;
    const place: Place = { run, audit: this.#audit, agent, url: 'catalog/nodes?probe' };
    const tokens = TOKENS.slice(0, 2);
    await this.#operator.resetPolicy();
    for (const token of tokens) await this.#operator.widen(token);
    // A secondary that has this key has the tokens' changes, too.
    await run.must('dc1', 'PUT kv/global/probe');
    await run.must(agent.name, 'GET kv/global/probe');
    const [first, second] = tokens.map((token) => new Reader(place, { token, way: 'header' }));
    const hitsOf = async (reader: Reader | undefined, parameters: string, count: number) => {
      const readyCount = await this.#readyCount(agent);
      for (let sent = 0; sent < count; sent += 1) await reader?.send(parameters);
      return (await this.#readyCount(agent)) - readyCount;
    };
    if ((await hitsOf(first, UNCACHED, 3)) > 0) run.fail('a reference never comes from the cache');
    await hitsOf(first, '', 3);
    if ((await hitsOf(second, '', 1)) === 0) run.fail('tokens that see everything share an answer');
    run.count('first requests that got the cached answer of another token');
  }

  async #roleOf(agent: SimulatedAgent): Promise<string> {
    const leader = await this.#run.leaderOf('dc1');
    if (!agent.isServer) return 'client agent';
    if (agent.datacenter === 'dc2') return 'secondary';
    return agent === leader ? 'leader' : 'follower';
  }

  async #readyCount({ name }: SimulatedAgent): Promise<number> {
    const { text } = await this.#run.must(name, 'GET agent/metrics?format=prometheus');
    return Number(/^\w*http_ready_answers\S* (\d+)/m.exec(text)?.[1] ?? 0);
  }
}
