// The ways in which much data crosses a link.
import { randomBelow } from '@konsul/runtime/internal';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { BrokenPromise, type StoryRun } from '../story-run.js';

export const TOTAL_BYTES = 1_000_000;
export const ARRIVES = 'bulk data arrives';

interface Ends {
  readonly from: SimulatedAgent;
  readonly to: SimulatedAgent;
  readonly valueBytes: number;
}

/** Resolves when the data has arrived whole. */
type Transfer = (run: StoryRun, ends: Ends) => Promise<void>;

export const TRANSFERS: Readonly<Record<'global' | 'list' | 'writes' | 'backup', Transfer>> = {
  async global(run, { from, to, valueBytes }) {
    const token = (await must(from, 'PUT acl/token', {})).json<Record<string, string>>();
    const statusOfToken = async () =>
      (await to.request('GET', '/v1/acl/token/self', { token: token['SecretID'] })).status;
    await run.until('a new token works', async () => (await statusOfToken()) === 200);
    const written = await write(run, from, 'kv/global/bulk/KEY', valueBytes);
    // With elections, a revocation waits a limited time for a majority, here behind the bulk data.
    const { status, text } = await from.request('DELETE', `/v1/acl/token/${token['AccessorID']}`);
    if (status !== 200 && !text.includes('the write has taken effect'))
      throw new BrokenPromise('a token can be deleted', text);
    await run.until(ARRIVES, async () => {
      const keys = await run.ask(to, 'GET kv/global/bulk/?keys');
      return keys?.json<string[]>().length === written.length;
    });
    await expectValues(to, 'kv/global/bulk/?recurse', written);
    await run.until('a deleted token stops working', async () => (await statusOfToken()) === 403);
  },
  async list(run, { from, to, valueBytes }) {
    const written = await write(run, from, 'kv/bulk/KEY', valueBytes);
    await expectValues(to, `kv/bulk/?recurse&dc=${from.datacenter}`, written);
  },
  async writes(run, { from, to, valueBytes }) {
    const written = await write(run, from, `kv/bulk/KEY?dc=${to.datacenter}`, valueBytes);
    await expectValues(to, 'kv/bulk/?recurse', written);
  },
  async backup(run, { from, to, valueBytes }) {
    await write(run, from, 'kv/bulk/KEY', valueBytes);
    const { bytes } = await must(to, `GET snapshot?dc=${from.datacenter}`);
    if (bytes.length < TOTAL_BYTES) throw new BrokenPromise(ARRIVES, `only ${bytes.length} bytes`);
  },
};

async function must(agent: SimulatedAgent, line: string, body?: unknown) {
  const [method = '', path] = line.split(' ');
  const answer = await agent.request(method, `/v1/${path}`, { body }).catch(String);
  if (typeof answer !== 'string' && answer.status === 200) return answer;
  const outcome = typeof answer === 'string' ? answer : answer.text;
  throw new BrokenPromise(ARRIVES, `${line} at ${agent.name}: ${outcome}`);
}

/** Writes random values by four callers. Returns them in base64, in the order of their keys. */
async function write(run: StoryRun, agent: SimulatedAgent, path: string, valueBytes: number) {
  const rng = run.federation.world.rng('values');
  const values: string[] = [];
  const caller = async () => {
    while (values.length * valueBytes < TOTAL_BYTES) {
      const value = new Uint8Array(valueBytes).map(() => randomBelow(rng, 256));
      const key = String(values.push(Buffer.from(value).toString('base64'))).padStart(4, '0');
      await must(agent, `PUT ${path.replace('KEY', key)}`, value);
    }
  };
  await Promise.all(Array.from({ length: 4 }, caller));
  return values;
}

async function expectValues(agent: SimulatedAgent, path: string, written: readonly string[]) {
  const pairs = (await must(agent, `GET ${path}`)).json<{ Value: string }[]>();
  if (pairs.map(({ Value }) => Value).join() !== written.join())
    throw new BrokenPromise(ARRIVES, `${path} at ${agent.name} has other values`);
}
