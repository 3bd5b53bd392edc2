import { seededRng } from '@konsul/runtime';
import { randomRatio } from '@konsul/runtime/core';
import { expect, test } from 'vitest';
import type { CommitWrite, PendingWrite } from '../../../../request/call-rule.js';
import type { WriteEndpoint } from '../../../../request/endpoint.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { configTable, entryKey } from '../../config-entries/table.js';
import { type IntentionCommand, settingOf } from '../commands.js';
import { intentionApply, intentionEdit } from '../endpoints.js';
import { INTENTIONS_KIND, intentionsOf } from '../model.js';
import { intentionServer } from './intention-server.js';

const allow = (source: string): IntentionCommand =>
  settingOf({
    ...{ source, destination: 'db', action: 'allow', description: '' },
    ...{ permissions: [], id: '', meta: {} },
  });

/** A leader whose log commits an entry only when the test says so. */
class Leader {
  readonly holder = new StateHolder(stateSchema);
  readonly uncommitted: (() => void)[] = [];
  isDeposed = false;
  readonly #rule = intentionServer({ holder: this.holder, consensus: this }).callRule;

  get sources(): string[] {
    const entry = treeOf(this.holder.state, configTable).get(entryKey(INTENTIONS_KIND, 'db'));
    return entry === undefined ? [] : intentionsOf(entry).map(({ source }) => source);
  }

  async verifyLeadership(): Promise<void> {
    if (this.isDeposed) throw new Error('deposed');
  }

  set(source: string): Promise<unknown> {
    return this.#write(intentionApply, allow(source));
  }

  /** Creates an intention unless it exists. */
  create(source: string, parts: object = {}): Promise<unknown> {
    const edit = { command: allow(source), condition: 'index', expectedIndex: 0, id: '' } as const;
    return this.#write(intentionEdit, { ...edit, isMoved: false }, parts);
  }

  apply(command: Uint8Array): ReturnType<StateHolder['apply']> {
    return this.holder.apply(command, this.holder.appliedIndex + 1);
  }

  async commit(count = 1): Promise<void> {
    for (let done = 0; done < count; done += 1) {
      this.uncommitted.shift()?.();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  async #write<Request>(endpoint: WriteEndpoint<Request, unknown>, request: Request, parts = {}) {
    const next: CommitWrite = ({ command }) =>
      new Promise((resolve) => {
        this.uncommitted.push(() => resolve({ answer: endpoint.answer(this.apply(command)) }));
      });
    const command = endpoint.command(request);
    const write = { endpoint, command, call: { request }, checkAgain: () => undefined, ...parts };
    return (await this.#rule.interceptWrite?.(write as unknown as PendingWrite, next))?.answer;
  }
}

test.each(Array.from({ length: 20 }, (_, seed) => seed))(
  'parallel changes each take one entry of the log, and none is lost (seed %i)',
  async (seed) => {
    const rng = seededRng(seed);
    const leader = new Leader();
    const answers: Promise<unknown>[] = [];
    for (let count = 0; count < 40; count += 1) {
      answers.push(randomRatio(rng) < 0.5 ? leader.set(`s${count}`) : leader.create(`s${count}`));
      if (randomRatio(rng) < 0.5) await leader.commit();
    }
    await leader.commit(41);
    expect(leader.sources).toHaveLength(40);
    expect(leader.holder.appliedIndex).toBe(40);
    for (const answer of await Promise.all(answers)) expect([true, 'done']).toContain(answer);
  },
);

test('changes without a condition enter the log together', () => {
  const leader = new Leader();
  for (const source of ['a', 'b', 'c']) void leader.set(source);
  expect(leader.uncommitted).toHaveLength(3);
});

test('one of two callers creates an intention, and a deposed leader refuses neither', async () => {
  const leader = new Leader();
  const answers = Promise.all([leader.create('a'), leader.create('a')]);
  await leader.commit(2);
  expect(await answers).toEqual(['done', 'unchanged']);
  leader.isDeposed = true;
  await expect(leader.create('a')).rejects.toThrow('deposed');
});

test('a change keeps a write that the leader has not ordered', async () => {
  const leader = new Leader();
  const answer = leader.create('a');
  leader.apply(intentionApply.command(allow('b')) as Uint8Array);
  await leader.commit(2);
  expect([await answer, leader.sources]).toEqual(['done', ['a', 'b']]);
});

test('a caller that loses its right while it waits writes nothing, and blocks nobody', async () => {
  const leader = new Leader();
  const checkAgain = (): never => {
    throw new Error('denied');
  };
  const all = [leader.create('a'), leader.create('b', { checkAgain }), leader.create('c')];
  const settled = Promise.allSettled(all);
  await leader.commit(3);
  expect((await settled)[1]?.status).toBe('rejected');
  expect(leader.sources).toEqual(['a', 'c']);
});
