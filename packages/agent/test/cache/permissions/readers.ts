import type { ApiAnswer } from '../../../src/testing/index.js';
import { CLIENT, type Scene, SECRET } from './scene.js';

/** The outcome of a read: whether it shows the secret, or else its failure. */
export type Outcome = 'shown' | 'hidden' | 'unknown token' | 'failed' | 'still waiting';

/** @param token - replaces the reader's. DNS cannot show one. */
export type Read = (scene: Scene, token?: string) => Promise<Outcome>;

/**
 * Reads until a cache is in use, just before the token's permissions change.
 *
 * @returns a function that gives the outcome after that change.
 */
export type Reader = (scene: Scene) => Promise<() => Promise<Outcome>>;

/** The time for a request to reach its server, and for an answer to come back, also from dc2. */
const TRAVEL_MS = 300;
/** The time for an agent to notice that a datacenter is unreachable, or is back. */
const NOTICE_MS = 60_000;

export function http(agent: string, path: string): Read {
  return async (scene, token) => outcomeOf(await scene.get(agent, path, token));
}

/** Gives each request a URL of its own, so that the HTTP cache has no answer for it. */
export function httpWithNewUrls(agent: string, path: string): Read {
  let count = 0;
  return (scene, token) => {
    count += 1;
    return http(agent, `${path}?count=${count}`)(scene, token);
  };
}

export function dns(name: string): Read {
  return async ({ federation }) => {
    const { code, answers } = await federation.agent(CLIENT).resolve(`${name}.consul`);
    if (answers.length > 0) return 'shown';
    return code === 'NXDOMAIN' ? 'hidden' : 'failed';
  };
}

/**
 * Repeats a read, since most caches keep an answer from its second read on. After the change it reads
 * twice: in between, a token that sees all fills the caches that tokens share.
 */
export function polling(
  read: Read,
  { count = 6, pauseMs = 0 }: { readonly count?: number; readonly pauseMs?: number } = {},
): Reader {
  return async (scene) => {
    for (let at = 0; at < count; at += 1) {
      await scene.federation.sleep(pauseMs);
      await read(scene);
    }
    return async () => {
      const first = await read(scene);
      for (let at = 0; at < 3; at += 1) await read(scene, scene.federation.token);
      return onlyOne([first, await read(scene)]);
    };
  };
}

/** Sends equal reads at the same time, when no cached answer is valid. */
export function inBursts(read: Read): Reader {
  const burst = async (scene: Scene): Promise<Outcome> =>
    onlyOne(await Promise.all([read(scene), read(scene), read(scene)]));
  return async (scene) => {
    await polling(read)(scene);
    await scene.changeSecret();
    await burst(scene);
    return () => burst(scene);
  };
}

/**
 * Lets equal blocking queries see some changes of the data, and wait again.
 *
 * @param endedBy - whether other permissions end the wait, or only the next change of the data.
 */
export function waiting(agent: string, path: string, endedBy: 'permissions' | 'data'): Reader {
  const begin = async (scene: Scene): Promise<() => Promise<Outcome>> => {
    const query = after(await scene.get(agent, path), path);
    const queries = [1, 2, 3].map(() => scene.get(agent, query));
    await scene.federation.sleep(TRAVEL_MS);
    return async () => onlyOne(await Promise.all(queries.map((one) => soon(scene, one))));
  };
  return async (scene) => {
    for (let count = 0; count < 2; count += 1) {
      const end = await begin(scene);
      await scene.changeSecret();
      await end();
    }
    const end = await begin(scene);
    return async () => {
      if (endedBy === 'data') await scene.changeSecret();
      return await end();
    };
  };
}

/** Sends blocking queries for a filtered list, each after a write that the filter hides. */
export function resuming(agent: string, path: string): Reader {
  return async (scene) => {
    await polling(http(agent, path))(scene);
    const query = after(await scene.get(agent, path), path);
    const resume = async (): Promise<Outcome> => {
      await scene.changeNode('other');
      return await soon(scene, scene.get(agent, query));
    };
    await resume();
    return resume;
  };
}

/** Cuts dc2 off while the reader has its permissions, so that it loses them during an outage. */
export function inOutage(read: Read): Reader {
  return async (scene) => {
    const { world, namesIn, sleep } = scene.federation;
    await sleep(NOTICE_MS);
    const readAgain = await polling(read)(scene);
    if (!scene.isAllowed) return readAgain;
    await sleep(5000);
    const heal = world.partition([namesIn('dc1'), namesIn('dc2')]);
    await sleep(NOTICE_MS);
    if ((await read(scene)) !== 'shown') throw new Error('the answer has not outlasted its link');
    return () => read(scene).finally(heal);
  };
}

function outcomeOf({ status, text }: ApiAnswer): Outcome {
  if (status === 200) return text.includes(`"${SECRET}"`) ? 'shown' : 'hidden';
  if (status !== 403) return 'failed';
  return text.includes('ACL not found') ? 'unknown token' : 'hidden';
}

/** The blocking query that follows an answer. */
function after({ headers }: ApiAnswer, path: string): string {
  return `${path}${path.includes('?') ? '&' : '?'}index=${headers['x-consul-index']}`;
}

function soon({ federation }: Scene, query: Promise<ApiAnswer>): Promise<Outcome> {
  const late = federation.sleep(TRAVEL_MS).then((): Outcome => 'still waiting');
  return Promise.race([query.then(outcomeOf), late]);
}

function onlyOne(outcomes: readonly Outcome[]): Outcome {
  if (new Set(outcomes).size > 1) throw new Error(`equal reads differ: ${outcomes.join(', ')}`);
  return outcomes[0] as Outcome;
}
