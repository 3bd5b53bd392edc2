import { expect, test } from 'vitest';
import { z } from 'zod';
import { defineMethod, methodError } from '../src/index.js';
import { simulatedCluster } from './simulated-cluster.js';

const echo = defineMethod({ name: 'echo' });
const now = defineMethod({ name: 'now' });
const fail = defineMethod({ name: 'fail' });
const ids = defineMethod({ name: 'ids' });
const relay = defineMethod({ name: 'relay' });
const VALUE = {
  bytes: Buffer.of(0, 255),
  view: Uint8Array.of(1),
  byId: new Map([[2n, new Set([new Date(3)])]]),
  list: [Number.POSITIVE_INFINITY, undefined],
};

const outcomeOf = (sim, work) => sim.run(async () => work()).catch((error) => error);
const warningsOf = (sim, name) =>
  sim.log.filter(({ node, message }) => node === name && message.includes('which JSON changes'));

/** It keeps each command under the name `__proto__`, and answers with it. */
function keepingMachine() {
  const name = '__proto__';
  const machine = {
    state: { all: [], byName: Object.create(null) },
    apply(command) {
      if (command === 'fail') throw methodError('SOLD_OUT', 'none is left');
      machine.state.all.push(command);
      machine.state.byName[name] = command;
      if (command === 'ids') return { ids: new Set([1]), count: 1 };
      return command === 'now' ? new Date(9) : command;
    },
    snapshot: () => machine.state,
    restore: (saved) => Object.assign(machine, { state: saved }),
  };
  return machine;
}

/** @param codecs - by node. */
function start(codecs, thrown = undefined) {
  const sim = simulatedCluster({
    isStarted: false,
    machine: keepingMachine,
    commandsOf: () => z.unknown(),
    methods: (name) => [
      ids.handle(() => ({ ids: new Set([1]), count: 1 })),
      relay.handle((to) => sim.at(name).cluster.call(to, ids, 0)),
      echo.handle((value) => value),
      now.handle(() => new Date(9)),
      fail.handle(() => Promise.reject(thrown)),
    ],
  });
  for (const [name, codec] of Object.entries(codecs)) {
    sim.options.cluster[name] = { codec };
    sim.add(name);
  }
  return sim.settle();
}

async function deploy(sim, name, codec) {
  await sim.close(name);
  sim.options.cluster[name] = { codec };
  sim.world.restart(name);
  await sim.settle();
}

test('typed values arrive in calls, topics, commands, answers and restarts', async () => {
  const sim = await start({ n1: 'typed', n2: 'typed', n3: 'typed' });
  const heard = [];
  const schema = z.looseObject({ bytes: z.instanceof(Buffer) });
  for (const { cluster } of sim.running())
    cluster.topic('news', schema).subscribe((value) => heard.push(value));
  const [{ cluster }] = sim.followers();
  cluster.topic('news', schema).publish(VALUE);
  const answers = await sim.run(() => cluster.callAll(echo, VALUE));
  expect(answers.map(({ answer }) => answer)).toStrictEqual([VALUE, VALUE, VALUE]);
  expect(await sim.run(() => cluster.callOwner('key', echo, 1n))).toBe(1n);
  for (const { group } of sim.running())
    expect(await sim.run(() => group.submit(VALUE, { id: 'once' }))).toStrictEqual(VALUE);
  expect(heard).toStrictEqual([VALUE, VALUE, VALUE]);

  // One member replays its log without the option, and one opens a snapshot.
  sim.options.cluster.n1 = {};
  sim.world.crash('n1', { type: 'process' });
  sim.world.restart('n1');
  await sim.settle();
  await deploy(sim, 'n2', 'typed');
  for (const { group, machine } of sim.running()) {
    const { all, byName } = await sim.run(() => group.read(() => machine.state));
    expect([all, Object.entries(byName)]).toStrictEqual([[VALUE], [['__proto__', VALUE]]]);
    expect(Object.getPrototypeOf(byName)).toBe(null);
  }
  expect(sim.log.filter(({ message }) => message.includes('differs'))).toEqual([]);
});

test('the codec is turned on by a rolling deployment', async () => {
  const sim = await start({ n1: undefined, n2: undefined, n3: undefined });
  const text = new Date(9).toJSON();
  await sim.run(() => sim.at('n1').group.submit(new Date(9)));
  for (const name of ['n1', 'n2']) {
    await deploy(sim, name, 'typed');
    const { cluster, group } = sim.at(name);
    const old = sim.at('n3');
    for (const send of [
      (value) => cluster.topic('news').publish(value),
      (value) => cluster.call(cluster.name, echo, value),
      (value) => group.submit(value),
    ]) {
      expect(await outcomeOf(sim, () => send({ at: new Date(9) }))).toMatchObject({
        code: 'INVALID_VALUE',
        mayHaveRun: false,
        message: expect.stringMatching(`a Date.*codec: 'typed'.*${old.cluster.name}`),
      });
      await sim.run(() => send({ unset: undefined, zero: -0 }));
    }
    // The old program expects a text, whichever member answers.
    expect(await sim.run(() => old.cluster.call(cluster.name, now, 0))).toBe(text);
    // All copies must store the same answer.
    for (const sender of [old.group, group])
      expect(await sim.run(() => sender.submit('now'))).toBe(text);
  }
  sim.world.crash('n3', { type: 'process' });
  await sim.until(() => sim.isAgreed() && sim.isWorking());
  expect(await outcomeOf(sim, () => sim.at('n1').group.submit(1n))).toMatchObject({
    code: 'INVALID_VALUE',
  });
  sim.world.restart('n3');
  await sim.settle();
  await deploy(sim, 'n3', 'typed');
  expect(await sim.run(() => sim.at('n3').group.submit('now'))).toEqual(new Date(9));
  await sim.run(() => sim.at('n1').group.submit(new Date(9)));
  for (const { group, machine } of sim.running()) {
    const all = await sim.run(() => group.read(() => machine.state.all));
    expect([all[0], all.at(-1)]).toEqual([text, new Date(9)]);
  }
  expect(sim.log.filter(({ message }) => message.includes('differs'))).toEqual([]);
});

test('the leader refuses a typed command whose sender has not met the other members', async () => {
  const sim = await start({ n1: undefined, n2: undefined, n3: undefined });
  sim.options.cluster.n4 = { codec: 'typed' };
  sim.add('n4');
  const heal = sim.world.partition([['n4'], ['n1', 'n2', 'n3']]);
  await sim.until(() => sim.at('n4')?.group);
  const outcome = sim.at('n4').group.submit(1n, { timeoutMs: 60_000 });
  const answer = sim.at('n4').group.submit('now', { timeoutMs: 60_000 });
  heal();
  expect(await outcomeOf(sim, () => outcome)).toMatchObject({
    code: 'INVALID_VALUE',
    message: expect.stringContaining("needs codec: 'typed'"),
  });
  expect(await sim.run(() => answer)).toBe(new Date(9).toJSON());
});

test('without the option, the first value of each kind that JSON changes gets a warning', async () => {
  const sim = await start({ n1: undefined, n2: undefined, n3: 'json' });
  const { byId: _, ...value } = { ...VALUE, at: new Date(3), link: new URL('http://localhost') };
  for (const { cluster, group } of [sim.at('n1'), sim.at('n1'), sim.at('n3')]) {
    cluster.topic('news').publish({ bytes: value.bytes });
    await sim.run(() => cluster.call(cluster.name, echo, { error: /none/ }));
    expect(await sim.run(() => group.submit(value))).toEqual(JSON.parse(JSON.stringify(value)));
  }
  await sim.run(() => sim.at('n3').cluster.call(sim.at('n2').cluster.name, now, 0));
  const kindsOf = (name) => warningsOf(sim, name).map(({ message }) => message.split(', which')[0]);
  expect(kindsOf('n1')).toEqual([
    'a message of topic "news" holds a Buffer',
    'the request of echo holds an instance of RegExp',
    'the command holds a Uint8Array',
    'the command holds a number that is not finite',
    'the command holds undefined in a list',
    'the command holds a Date',
    'the command holds an instance of URL',
  ]);
  expect([kindsOf('n2'), kindsOf('n3')]).toEqual([['the answer of now holds a Date'], []]);
});

test('methodError keeps its code in apply, and from another copy of the package', async () => {
  const ofOtherCopy = Object.assign(
    new Error('none is left'),
    methodError('SOLD_OUT', 'none is left'),
  );
  const sim = await start({ n1: 'json', n2: 'json', n3: 'json' }, ofOtherCopy);
  const { cluster, group } = sim.at('n1');
  const errors = (await sim.run(() => cluster.callAll(fail, 0))).map(({ error }) => error);
  for (const error of [...errors, await outcomeOf(sim, () => group.submit('fail'))])
    expect(error.remote).toMatchObject({ code: 'SOLD_OUT', message: 'none is left' });
});

test('a Set in a request fails, and one in an answer throws when it is used', async () => {
  const sim = await start({ n1: undefined, n2: undefined, n3: 'json' });
  const [n1, n2, n3] = sim.running();
  const request = { ids: new Set([1]) };
  expect(await outcomeOf(sim, () => n1.cluster.call(n2.cluster.name, echo, request))).toMatchObject(
    {
      code: 'INVALID_VALUE',
      mayHaveRun: false,
      message: expect.stringContaining('the request of echo holds a Set'),
    },
  );
  for (const [method, to] of [
    [ids, n1],
    [ids, n2],
    [relay, n2],
  ]) {
    const answer = await sim.run(() => n1.cluster.call(to.cluster.name, method, n1.cluster.name));
    expect(answer.count).toBe(1);
    expect(() => answer.ids.has(1)).toThrow(/INVALID_VALUE.*held a Set.*codec: 'typed'/);
  }
  const lenient = (method) => sim.run(() => n3.cluster.call(n2.cluster.name, method, request));
  expect([await lenient(echo), await lenient(ids)]).toEqual([{ ids: {} }, { ids: {}, count: 1 }]);
});

test('a Set in the answer of apply throws when it is used, and its stored answer is plain JSON', async () => {
  const sim = await start({ n1: undefined, n2: undefined, n3: undefined });
  for (const { group, name } of sim.running()) {
    const answer = await sim.run(() => group.submit('ids', { id: name }));
    expect(answer.count).toBe(1);
    expect(() => answer.ids.has(1)).toThrow('the answer of apply held a Set');
    expect(await sim.run(() => group.submit('ids', { id: name }))).toEqual({ ids: {}, count: 1 });
  }
});

test('a typed answer of apply keeps its Set beside an empty object', async () => {
  const sim = await start({ n1: 'typed', n2: 'typed', n3: 'typed' });
  const command = { ids: new Set([1]), none: {} };
  expect(await sim.run(() => sim.at('n1').group.submit(command))).toEqual(command);
});

test("apply under codec: 'json' marks nothing for a member without that option", async () => {
  const sim = await start({ n1: 'json', n2: 'json', n3: 'json' });
  const [{ name }] = sim.running().filter((one) => one !== sim.leader());
  await deploy(sim, name, undefined);
  expect(await sim.run(() => sim.at(name).group.submit('ids'))).toEqual({ ids: {}, count: 1 });
});
