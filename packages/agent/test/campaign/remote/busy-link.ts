// A busy link is no dead link: its calls wait, and lookups and small reads beside them succeed.
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { type Episode, type EpisodeRun, type OneOf, STARTS } from './episode-run.js';

const THIN_KBIT_PER_S = 256;
const FAST_KBIT_PER_S = 10_000;
const CALL_TIMEOUT_MS = 120_000;
/** Many resolvers give up after this time. */
const LOOKUP_MS_MAX = 2000;
/** Lookups take turns among these, so that they cross the link instead of hitting a cache. */
const SERVICE_COUNT = 16;
const ADDRESS = '192.0.2.1';
const TRANSACTION_COUNT_MAX = 50;

/** Many small calls at once, at 256 kbit/s. */
export function drawBurst(oneOf: OneOf): Episode {
  const choices = {
    method: oneOf('GET', 'GET', 'PUT'),
    ...oneOf(
      { count: 200, valueBytes: 3500 },
      { count: 80, valueBytes: 2900 },
      { count: 200, valueBytes: 1000 },
      { count: 400, valueBytes: 300 },
    ),
    mode: oneOf('', '&stale', '&consistent'),
    caller: oneOf('dc2-client1', 'dc2-server1'),
  };
  return { choices, play: (run) => playBurst(run, choices) };
}

async function playBurst(
  run: EpisodeRun,
  choices: { method: string; count: number; valueBytes: number; mode: string; caller: string },
): Promise<void> {
  const { method, count, valueBytes, mode, caller } = choices;
  const { source } = run.setting;
  const isRead = method === 'GET';
  const values = Array.from({ length: count }, () => run.randomBytes(valueBytes));
  const sets = values.map((value, at) => ({
    KV: { Verb: 'set', Key: `burst/${at}`, Value: value.toString('base64') },
  }));
  while (isRead && sets.length > 0)
    await run.must(source, 'PUT txn', sets.splice(0, TRANSACTION_COUNT_MAX));
  await prepare(run);
  run.limit(THIN_KBIT_PER_S);
  const call = async (value: Buffer, at: number): Promise<void> => {
    const path = `/v1/kv/burst/${at}?dc=${source}${isRead ? `&raw${mode}` : ''}`;
    const options = { timeoutMs: CALL_TIMEOUT_MS, ...(!isRead && { body: value }) };
    const answer = await run.federation.agent(caller).request(method, path, options);
    const isRight = isRead ? value.equals(answer.bytes) : answer.text.trim() === 'true';
    const detail = `${method} ${path}: ${answer.status} ${answer.text.slice(0, 200)}`;
    run.check(answer.status === 200 && isRight, 'a burst fails no call', detail);
    run.count('calls in bursts');
  };
  await probeDuring(run, Promise.all(values.map(call)), LOOKUP_MS_MAX);
}

/** The rate falls from 10 Mbit/s to 256 kbit/s while the link carries global data. */
export function drawFallingRate(oneOf: OneOf): Episode {
  const choices = { fastMs: oneOf(2000, 3000), valueBytes: oneOf(100_000, 400_000) };
  const play = async (run: EpisodeRun): Promise<void> => {
    const { sleep } = run.federation;
    await prepare(run);
    // The data must wait at the primary, or the fast link would never be full.
    run.limit(THIN_KBIT_PER_S);
    const totalBytes = ((choices.fastMs + 500) * FAST_KBIT_PER_S) / 8;
    const hasAll = await run.writeBulk(totalBytes, choices.valueBytes);
    const fall = async (): Promise<void> => {
      run.limit(FAST_KBIT_PER_S);
      await sleep(choices.fastMs);
      run.limit(THIN_KBIT_PER_S);
      await sleep(15_000);
      run.check(!(await hasAll()), 'the rate falls during a transfer', 'it has ended');
      run.limit(FAST_KBIT_PER_S);
      await run.until('a transfer outlasts a fall of the rate', hasAll);
    };
    // No lookup can overtake the bytes that were sent at the higher rate, so it has no time limit.
    await probeDuring(run, fall(), Infinity);
  };
  return { choices, play };
}

async function prepare(run: EpisodeRun): Promise<void> {
  const { source } = run.setting;
  await run.must(source, 'PUT kv/small', 'x');
  for (let at = 0; at < SERVICE_COUNT; at += 1) {
    const instance = { Node: 'machine', Address: ADDRESS, Service: { Service: `s${at}` } };
    await run.must(source, 'PUT catalog/register', instance);
  }
  const last = `s${SERVICE_COUNT - 1}.service.global.consul`;
  for (const agent of run.agentsHere)
    await run.until(STARTS, async () => (await agent.resolve(last)).answers.length > 0);
}

/** Makes a lookup and a small read twice a second, at each agent in turn. */
async function probeDuring(
  run: EpisodeRun,
  work: Promise<unknown>,
  lookupMsMax: number,
): Promise<void> {
  const { source } = run.setting;
  const lookUp = async (agent: SimulatedAgent, name: string): Promise<void> => {
    const startMs = run.nowMs;
    const { code, answers } = await run.resolve(agent, name);
    const tookMs = run.nowMs - startMs;
    const detail = `${name} at ${agent.name}: ${code} after ${tookMs.toFixed()} ms`;
    const isAnswered = answers[0]?.data === ADDRESS && tookMs <= lookupMsMax;
    run.check(isAnswered, 'a busy link fails no lookup', detail);
    run.count('lookups on a busy link');
  };
  const read = async (agent: SimulatedAgent): Promise<void> => {
    const path = `/v1/kv/small?consistent&dc=${source}`;
    const { status, text } = await agent.request('GET', path, { timeoutMs: CALL_TIMEOUT_MS });
    run.check(status === 200, 'a busy link fails no small read', `${agent.name}: ${text}`);
  };
  const agents = run.agentsHere;
  run.lostRoutes.length = 0;
  await run.during(work, 500, async (turn) => {
    const agent = agents[turn % agents.length] as SimulatedAgent;
    const zone = turn % 3 === 2 ? 'global' : source;
    const [lost] = run.lostRoutes;
    run.check(lost === undefined, 'a busy link keeps its datacenters reachable', `${lost}`);
    await Promise.all([
      lookUp(agent, `s${turn % SERVICE_COUNT}.service.${zone}.consul`),
      read(agent),
    ]);
  });
}
