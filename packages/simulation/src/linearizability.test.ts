import { randomBetween } from '@konsul/runtime/core';
import { type Rng, randomBelow, seededRng, shuffle } from '@konsul/runtime/internal';
import { describe, expect, it } from 'vitest';
import { checkLinearizability, type Operation } from './linearizability.js';
import {
  type AppendInput,
  type AppendOutput,
  appendModel,
  type LockInput,
  lockModel,
  type RegisterInput,
  type RegisterOutput,
  type RegisterState,
  registerModel,
} from './linearizability-models.js';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

let clientCount = 0;
const at = (calledAtMs: number, returnedAtMs: number | undefined) => ({
  client: `c${clientCount++}`,
  key: 'k',
  calledAtMs,
  returnedAtMs,
});

/** The output of an operation, if it has returned. */
const answered = <Output>(to: number | undefined, output: Output) =>
  to === undefined ? {} : { output };

const read = (value: string | undefined, from: number, to: number): RegisterOperation => ({
  ...at(from, to),
  input: { type: 'read' },
  output: { type: 'read', value },
});
const write = (value: string, from: number, to?: number): RegisterOperation => ({
  ...at(from, to),
  input: { type: 'write', value },
  ...answered(to, { type: 'written' } as const),
});
const cas = (
  [expected, value]: readonly [string, string],
  isSwapped: boolean,
  [from, to]: readonly [number, number | undefined],
): RegisterOperation => ({
  ...at(from, to),
  input: { type: 'cas', expected, value },
  ...answered(to, { type: 'cas', isSwapped } as const),
});

const resultOf = (history: readonly RegisterOperation[]): string =>
  checkLinearizability(history, registerModel).type;

describe('histories of a register that are linearizable', () => {
  it.each<[string, RegisterOperation[]]>([
    ['nothing at all', []],
    ['one after another', [read(undefined, 0, 1), write('a', 2, 3), read('a', 4, 5)]],
    ['a read during a write, before it', [write('a', 0, 10), read(undefined, 2, 3)]],
    ['a read during a write, after it', [write('a', 0, 10), read('a', 2, 3)]],
    [
      'two writes at once, read in either order',
      [write('a', 0, 10), write('b', 0, 10), read('b', 11, 12), read('b', 13, 14)],
    ],
    [
      'a write with unknown outcome that is seen late',
      [write('a', 0, 1), write('b', 2), read('a', 5, 6), read('b', 50, 60)],
    ],
    [
      'a write with unknown outcome that is never seen',
      [write('a', 0, 1), write('b', 2), read('a', 100, 101)],
    ],
    [
      'a swap that fails because of another',
      [
        write('a', 0, 1),
        cas(['a', 'b'], true, [2, 10]),
        cas(['a', 'c'], false, [2, 10]),
        read('b', 11, 12),
      ],
    ],
    [
      'a swap with unknown outcome that must have happened',
      [write('a', 0, 1), cas(['a', 'b'], false, [2, undefined]), read('b', 11, 12)],
    ],
    [
      'a return at the instant of the next call, in either order',
      [write('a', 0, 5), read(undefined, 5, 6)],
    ],
  ])('%s', (_name, history) => {
    expect(resultOf(history)).toBe('linearizable');
  });
});

describe('histories of a register that are not', () => {
  it.each<[string, RegisterOperation[]]>([
    ['a stale read', [write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)]],
    ['a value from nowhere', [read('x', 0, 1)]],
    ['a value from the future', [read('a', 0, 1), write('a', 2, 3)]],
    [
      'a value seen and then unseen',
      [write('a', 0, 1), write('b', 2, 20), read('b', 3, 4), read('a', 5, 6)],
    ],
    [
      'two readers who disagree on the order',
      [write('a', 0, 10), write('b', 0, 10), read('a', 11, 12), read('b', 13, 14)],
    ],
    ['a lost write', [write('a', 0, 1), read(undefined, 2, 3)]],
    ['a swap that cannot have worked', [write('a', 0, 1), cas(['b', 'c'], true, [2, 3])]],
    [
      'one value swapped twice',
      [write('a', 0, 1), cas(['a', 'b'], true, [2, 10]), cas(['a', 'c'], true, [2, 10])],
    ],
    [
      'an unknown write that flickers',
      [write('a', 0, 1), write('b', 2), read('b', 3, 4), read('a', 5, 6)],
    ],
  ])('%s', (_name, history) => {
    expect(resultOf(history)).toBe('violation');
  });

  it('are explained by the longest valid order and the operation that could not follow', () => {
    const [first, second, stale] = [write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)];
    expect(checkLinearizability([first, second, stale], registerModel)).toEqual({
      type: 'violation',
      key: 'k',
      longestOrder: [first, second],
      stuckOn: [stale],
    });
  });
});

describe('keys', () => {
  it('are checked separately', () => {
    const history = [write('a', 0, 1), { ...read(undefined, 2, 3), key: 'other' }];
    expect(resultOf(history)).toBe('linearizable');
    const result = checkLinearizability(
      [...history, { ...read('z', 4, 5), key: 'other' }],
      registerModel,
    );
    expect(result).toMatchObject({ type: 'violation', key: 'other' });
  });
});

describe('limits', () => {
  it('end a search that is too large without a result', () => {
    const writes = Array.from({ length: 12 }, (_, index) => write(`${index}`, 0, 100));
    const history = [...writes, read('none', 200, 201)];
    expect(checkLinearizability(history, registerModel, { configurationCountMax: 500 })).toEqual({
      type: 'unknown',
      key: 'k',
      configurationCount: 500,
    });
  });

  it('reject an operation that returns before it is called', () => {
    expect(() => resultOf([write('a', 5, 4)])).toThrow('[OPTION_INVALID]');
  });
});

describe('append-only lists', () => {
  type AppendOperation = Operation<AppendInput, AppendOutput>;
  const append = (value: string, from: number, to?: number): AppendOperation => ({
    ...at(from, to),
    input: { type: 'append', value },
  });
  const readAll = (output: string[], from: number, to: number): AppendOperation => ({
    ...at(from, to),
    input: { type: 'read' },
    output,
  });

  it('must be read as a possible order of the appends', () => {
    const appends = [append('a', 0, 10), append('b', 0, 10), append('c', 0)];
    const result = (list: string[]): string =>
      checkLinearizability([...appends, readAll(list, 11, 12)], appendModel).type;
    expect(result(['a', 'b'])).toBe('linearizable');
    expect(result(['c', 'b', 'a'])).toBe('linearizable');
    expect(result(['a'])).toBe('violation');
    expect(result(['a', 'b', 'b'])).toBe('violation');
  });
});

describe('random histories', () => {
  /** Runs operations one by one, each at an instant between its call and its return. */
  function sequentialHistory(rng: Rng, count: number): RegisterOperation[] {
    let state: RegisterState = registerModel.initial;
    const history: RegisterOperation[] = [];
    for (let index = 0; index < count; index += 1) {
      const instantMs = index * 10;
      const from = instantMs - randomBetween(rng, 0, 40);
      const isUnknown = randomBelow(rng, 10) === 0;
      const times = at(from, isUnknown ? undefined : instantMs + randomBetween(rng, 0, 40));
      const value = `${randomBelow(rng, 3)}`;
      const kind = randomBelow(rng, 3);
      if (kind === 0) {
        history.push({
          ...times,
          input: { type: 'read' },
          ...answered(times.returnedAtMs, { type: 'read', value: state.value } as const),
        });
      } else if (kind === 1) {
        const answer = answered(times.returnedAtMs, { type: 'written' } as const);
        history.push({ ...times, input: { type: 'write', value }, ...answer });
        state = { value };
      } else {
        const expected = `${randomBelow(rng, 3)}`;
        const isSwapped = state.value === expected;
        const output = { type: 'cas', isSwapped } as const;
        const answer = answered(times.returnedAtMs, output);
        history.push({ ...times, input: { type: 'cas', expected, value }, ...answer });
        if (isSwapped) state = { value };
      }
    }
    return shuffle(rng, history);
  }

  /** Tries every order; only for short histories. */
  function isLinearizableByForce(rest: RegisterOperation[], state: RegisterState): boolean {
    if (rest.every(({ returnedAtMs }) => returnedAtMs === undefined)) return true;
    return rest.some((operation) => {
      const others = rest.filter((other) => other !== operation);
      const mustWait = others.some(
        ({ returnedAtMs }) => returnedAtMs !== undefined && returnedAtMs < operation.calledAtMs,
      );
      if (mustWait) return false;
      const output = operation.returnedAtMs === undefined ? undefined : operation.output;
      const next = registerModel.step(state, operation.input, output);
      return next !== undefined && isLinearizableByForce(others, next);
    });
  }

  it.each<[string, unknown, string]>([
    ['no history', undefined, 'history must be a list of operations; it is undefined'],
    [
      'a misspelled field',
      { returnedMs: 5 },
      'no option history[1].returnedMs; did you mean history[1].retur',
    ],
    ['a missing field', { calledAtMs: undefined }, 'history[1].calledAtMs must be a finite number'],
    [
      'a return that is null',
      { returnedAtMs: null },
      'history[1].returnedAtMs must be a finite num',
    ],
  ])('with %s are refused', (_, difference, says) => {
    const first = write('a', 0, 1);
    const history = difference && [first, { ...first, ...difference }];
    expect(() => checkLinearizability(history as never, registerModel)).toThrow(says);
  });

  it('with an answer that came at no time are refused', () => {
    const { returnedAtMs, ...open } = read('a', 0, 1);
    const check = (): unknown => checkLinearizability([open], registerModel);
    expect(check).toThrow('history[0] has an output, so it must have returnedAtMs as well');
  });

  it('without an input are refused, unless the input is undefined on purpose', () => {
    const { input, ...uncalled } = write('a', 0, 1);
    expect(() => checkLinearizability([uncalled] as never, registerModel)).toThrow(
      'history[0].input must be there',
    );
    const counter = { initial: 0, step: (count: number) => count + 1 };
    const call = {
      client: 'a',
      key: 'k',
      input: undefined,
      calledAtMs: 0,
      node: 'n1',
      clientId: 4,
    };
    expect(checkLinearizability([call], counter).type).toBe('linearizable');
  });

  it('are not checked without a model, or with unknown options', () => {
    const check =
      (...rest: readonly unknown[]) =>
      () =>
        Reflect.apply(checkLinearizability, undefined, [[], ...rest]);
    expect(check()).toThrow('model must be a model with initial and step; it is undefined');
    expect(check(registerModel, { countMax: 5 })).toThrow('there is no option countMax');
  });

  it('with an answer of another kind do not fit the model of a register', () => {
    const misread = { ...read('a', 2, 3), output: { type: 'written' as const } };
    expect(resultOf([write('b', 0, 1), misread])).toBe('violation');
    const miswritten = { ...write('b', 2, 3), output: { type: 'read' as const, value: 'b' } };
    expect(resultOf([miswritten])).toBe('violation');
    expect(resultOf([{ ...read('a', 2, 3), output: null as never }])).toBe('violation');
  });

  it('that came from one register are accepted', () => {
    for (let seed = 0; seed < 100; seed += 1) {
      expect(resultOf(sequentialHistory(seededRng(seed), 200)), `seed ${seed}`).toBe(
        'linearizable',
      );
    }
  });

  it('get the same result as a test of every order', () => {
    const results = { linearizable: 0, violation: 0 };
    for (let seed = 0; seed < 1000; seed += 1) {
      const rng = seededRng(seed);
      const history = sequentialHistory(rng, 6).map((operation) =>
        operation.output?.type === 'read' && randomBelow(rng, 2) === 0
          ? { ...operation, output: { type: 'read' as const, value: `${randomBelow(rng, 3)}` } }
          : operation,
      );
      const isLinearizable = isLinearizableByForce(history, registerModel.initial);
      const expected = isLinearizable ? 'linearizable' : 'violation';
      expect(resultOf(history), `seed ${seed}`).toBe(expected);
      results[expected] += 1;
    }
    expect(results.linearizable).toBeGreaterThan(100);
    expect(results.violation).toBeGreaterThan(100);
  });
});

describe('histories of a lock', () => {
  const lock = (
    type: LockInput['type'],
    owner: string,
    [from, to, isDone]: readonly [number, number?, boolean?],
  ): Operation<LockInput, { isDone: boolean }> => ({
    ...at(from, to),
    input: { type, owner },
    ...answered(to, { isDone: isDone ?? true }),
  });
  const isPossible = (...history: ReturnType<typeof lock>[]): boolean =>
    checkLinearizability(history, lockModel).type === 'linearizable';
  const first = lock('acquire', 'a', [0, 1]);

  it('have one owner at a time', () => {
    expect(isPossible(first, lock('acquire', 'b', [2, 3]))).toBe(false);
    expect(isPossible(first, lock('acquire', 'b', [2, 3, false]))).toBe(true);
    expect(isPossible(first, lock('acquire', 'a', [2, 3]))).toBe(true);
    expect(isPossible(first, lock('acquire', 'a', [2, 3, false]))).toBe(false);
    expect(isPossible(first, lock('release', 'a', [2, 4]), lock('acquire', 'b', [3, 5]))).toBe(
      true,
    );
    expect(isPossible(first, lock('release', 'b', [2, 3]))).toBe(false);
  });

  it('may give a lock to another owner only after the former one may have lost it', () => {
    const second = lock('acquire', 'b', [5, 6]);
    expect(isPossible(first, lock('lose', 'a', [6]), second)).toBe(true);
    expect(isPossible(first, lock('lose', 'a', [7]), second)).toBe(false);
    expect(isPossible(lock('acquire', 'a', [0]), second)).toBe(true);
  });
});
