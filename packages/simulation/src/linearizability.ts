import { nearestWord } from '@konsul/runtime/core/internal';
import { checkOptions, nestedOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { refuseOption, requireOption, SimulationError } from './simulation-error.js';

/** One operation of a client. If it took effect, it did so between its call and its return. */
export interface Operation<Input, Output> {
  /** The name of the client, for messages only. */
  readonly client: string;
  /** The object of the operation. Operations on different keys are checked separately. */
  readonly key: string;
  readonly input: Input;
  readonly calledAtMs: number;
  /**
   * When the answer came. Undefined when the outcome is unknown: such an operation may take effect at any
   * time after its call, or never.
   */
  readonly returnedAtMs?: number | undefined;
  /** The operation's result. If it is given, `returnedAtMs` is required too. */
  readonly output?: Output | undefined;
}

/** The behaviour of one key when operations come one at a time. Must be pure. */
export interface SequentialModel<State, Input, Output> {
  readonly initial: State;
  /**
   * The state after an operation, or undefined when the operation could not have given this output in this
   * state. `output` is undefined when the outcome is unknown.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** A text that is equal only for equal states. Default the state as JSON. */
  stateKey?(state: State): string;
}

export interface CheckOptions {
  /**
   * How many configurations the search may try for one key before it gives up. A configuration is a
   * set of linearized operations with the resulting state. Default 1,000,000.
   */
  readonly configurationCountMax?: number;
}

/**
 * The result of the check. `unknown` means that the search reached `configurationCountMax` before
 * it had an answer.
 */
export type LinearizabilityResult<Input, Output> =
  | { readonly type: 'linearizable' }
  | {
      readonly type: 'violation';
      readonly key: string;
      /** The longest valid order of operations that was found. */
      readonly longestOrder: readonly Operation<Input, Output>[];
      /**
       * The operations whose times would have allowed them to follow `longestOrder`. The model
       * accepted none of them in that state.
       */
      readonly stuckOn: readonly Operation<Input, Output>[];
    }
  | { readonly type: 'unknown'; readonly key: string; readonly configurationCount: number };

const DEFAULT_CONFIGURATION_COUNT_MAX = 1_000_000;

const text = option.rule('a string', (value) => typeof value === 'string');
const instant = option.rule('a finite number of ms', Number.isFinite);

const operationRule = nestedOptions<Omit<Operation<unknown, unknown>, 'input'>>({
  required: { client: text, key: text, calledAtMs: instant },
  optional: { returnedAtMs: instant, output: option.anything },
});
const OPTIONAL_FIELDS: readonly string[] = ['returnedAtMs', 'output'];

/**
 * Describes what is wrong with an operation, or returns undefined. Extra fields are allowed, except
 * those that look like a misspelled `returnedAtMs` or `output`. With such a typo the outcome would
 * count as unknown, and the check would nearly always pass.
 */
function operationProblem(operation: unknown, path: string): string | undefined {
  const { input, client, key, calledAtMs, ...others } = Object(operation) as Record<
    string,
    unknown
  >;
  if (!Object.hasOwn(Object(operation), 'input')) return `${path}.input must be there`;
  if (others['output'] !== undefined && others['returnedAtMs'] === undefined) {
    return `${path} has an output, so it must have returnedAtMs as well`;
  }
  const isMeant = (name: string): boolean =>
    OPTIONAL_FIELDS.includes(name) || nearestWord(name, OPTIONAL_FIELDS) !== undefined;
  const meant = Object.entries(others).filter(([name]) => isMeant(name));
  return operationRule({ client, key, calledAtMs, ...Object.fromEntries(meant) }, path);
}

const OPTION_RULES: OptionRules<CheckOptions> = {
  required: {},
  optional: { configurationCountMax: option.integer(1, Number.MAX_SAFE_INTEGER) },
};

/**
 * Checks whether a history is linearizable: whether every operation could have taken effect at one instant
 * between its call and its return.
 *
 * Source: Wing and Gong, "Testing and Verifying Concurrent Objects", JPDC 17, 1993, with the memory of
 * configurations by Lowe, "Testing for Linearizability", 2017. Keys are checked separately, which Herlihy and
 * Wing's locality theorem (1990) allows.
 *
 * @throws SimulationError `OPTION_INVALID` for an operation with a missing, wrong or misspelled field, or
 * with a return before its call; also for a wrong model or wrong options.
 */
export function checkLinearizability<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
  options: CheckOptions = {},
): LinearizabilityResult<Input, Output> {
  requireOption('a list of operations', ['history', history], Array.isArray(history));
  const hasModel = typeof model?.step === 'function' && model.initial !== undefined;
  requireOption('a model with initial and step', ['model', model], hasModel);
  checkOptions(options, OPTION_RULES, refuseOption);
  const ofKey = new Map<string, Operation<Input, Output>[]>();
  for (const [index, operation] of history.entries()) {
    const problem = operationProblem(operation, `history[${index}]`);
    if (problem !== undefined) refuseOption(problem);
    const { client, key, calledAtMs, returnedAtMs } = operation;
    if (returnedAtMs !== undefined && returnedAtMs < calledAtMs) {
      const message = `operation of ${client} returns at ${returnedAtMs}, called at ${calledAtMs}`;
      throw new SimulationError('OPTION_INVALID', message);
    }
    const operations = ofKey.get(key);
    if (operations === undefined) ofKey.set(key, [operation]);
    else operations.push(operation);
  }
  const configurationCountMax = options.configurationCountMax ?? DEFAULT_CONFIGURATION_COUNT_MAX;
  for (const [key, operations] of ofKey) {
    const search = new Search(operations, model, configurationCountMax);
    const result = search.run(key);
    if (result.type !== 'linearizable') return result;
  }
  return { type: 'linearizable' };
}

/**
 * The call or the return of an operation, as an entry in a list ordered by time. Both entries of an
 * operation are removed from the list when the operation is linearized.
 */
interface Entry {
  readonly index: number;
  readonly isCall: boolean;
  next: Entry | undefined;
  previous: Entry | undefined;
}

interface Choice<State> {
  readonly call: Entry;
  readonly previousState: State;
}

/**
 * The backtracking search for one key. It tries to linearize ("place") the calls at the front of
 * the list. When it reaches the return of an operation that is not placed yet, it undoes its last
 * choice.
 */
class Search<State, Input, Output> {
  readonly #operations: readonly Operation<Input, Output>[];
  readonly #model: SequentialModel<State, Input, Output>;
  readonly #configurationCountMax: number;
  readonly #head: Entry;
  readonly #returns: (Entry | undefined)[] = [];
  readonly #placed: Uint8Array;
  readonly #seen = new Set<string>();
  readonly #choices: Choice<State>[] = [];
  #completedCount = 0;
  #longestOrder: number[] = [];
  #stuckOn: number[] = [];

  constructor(
    operations: readonly Operation<Input, Output>[],
    model: SequentialModel<State, Input, Output>,
    configurationCountMax: number,
  ) {
    this.#operations = operations;
    this.#model = model;
    this.#configurationCountMax = configurationCountMax;
    this.#placed = new Uint8Array(operations.length);
    this.#head = this.#createEntries();
  }

  run(key: string): LinearizabilityResult<Input, Output> {
    const neededCount = this.#operations.filter(hasReturned).length;
    let state = this.#model.initial;
    let entry = this.#head.next;
    this.#note();
    while (this.#completedCount < neededCount) {
      if (this.#seen.size >= this.#configurationCountMax) {
        return { type: 'unknown', key, configurationCount: this.#seen.size };
      }
      const after = entry?.isCall === true ? this.#tryPlacing(entry, state) : undefined;
      if (after !== undefined && entry !== undefined) {
        this.#choices.push({ call: entry, previousState: state });
        state = after.state;
        this.#take(entry);
        this.#note();
        entry = this.#head.next;
      } else if (entry?.isCall === true) {
        entry = entry.next;
      } else {
        const choice = this.#choices.pop();
        if (choice === undefined) return this.#violation(key);
        state = choice.previousState;
        this.#putBack(choice.call);
        entry = choice.call.next;
      }
    }
    return { type: 'linearizable' };
  }

  /** The state after placing an operation, or undefined if that is impossible or was tried before. */
  #tryPlacing(call: Entry, state: State): { readonly state: State } | undefined {
    const operation = this.#operations[call.index] as Operation<Input, Output>;
    const output = hasReturned(operation) ? operation.output : undefined;
    const next = this.#model.step(state, operation.input, output);
    if (next === undefined) return undefined;
    this.#placed[call.index] = 1;
    const configuration = `${String.fromCharCode(...this.#packedPlaces())}${this.#stateKey(next)}`;
    this.#placed[call.index] = 0;
    if (this.#seen.has(configuration)) return undefined;
    this.#seen.add(configuration);
    return { state: next };
  }

  #packedPlaces(): Uint16Array {
    const packed = new Uint16Array(Math.ceil(this.#placed.length / 16));
    this.#placed.forEach((isPlaced, index) => {
      if (isPlaced === 1) packed[index >> 4] = (packed[index >> 4] ?? 0) | (1 << (index & 15));
    });
    return packed;
  }

  #stateKey(state: State): string {
    return this.#model.stateKey?.(state) ?? JSON.stringify(state);
  }

  #take(call: Entry): void {
    this.#placed[call.index] = 1;
    unlink(call);
    const returned = this.#returns[call.index];
    if (returned === undefined) return;
    unlink(returned);
    this.#completedCount += 1;
  }

  /**
   * Undoes `#take`. The entries are relinked in reverse order of their removal, because each one is
   * put back between its former neighbours.
   */
  #putBack(call: Entry): void {
    const returned = this.#returns[call.index];
    if (returned !== undefined) {
      relink(returned);
      this.#completedCount -= 1;
    }
    relink(call);
    this.#placed[call.index] = 0;
  }

  /** Remembers the longest order so far, with the calls that could come next. */
  #note(): void {
    if (this.#choices.length < this.#longestOrder.length) return;
    this.#longestOrder = this.#choices.map(({ call }) => call.index);
    this.#stuckOn = [];
    for (let entry = this.#head.next; entry?.isCall === true; entry = entry.next) {
      this.#stuckOn.push(entry.index);
    }
  }

  #violation(key: string): LinearizabilityResult<Input, Output> {
    const pick = (index: number): Operation<Input, Output> =>
      this.#operations[index] as Operation<Input, Output>;
    return {
      type: 'violation',
      key,
      longestOrder: this.#longestOrder.map(pick),
      stuckOn: this.#stuckOn.map(pick),
    };
  }

  /**
   * Orders all calls and returns by time. At the same instant calls come first, which allows the most orders.
   */
  #createEntries(): Entry {
    const events = this.#operations.flatMap((operation, index) => {
      const call = { index, isCall: true, atMs: operation.calledAtMs };
      const { returnedAtMs } = operation;
      if (returnedAtMs === undefined) return [call];
      return [call, { index, isCall: false, atMs: returnedAtMs }];
    });
    events.sort(
      (left, right) =>
        left.atMs - right.atMs ||
        Number(right.isCall) - Number(left.isCall) ||
        left.index - right.index,
    );
    const head: Entry = { index: -1, isCall: true, next: undefined, previous: undefined };
    let last = head;
    for (const { index, isCall } of events) {
      const entry: Entry = { index, isCall, next: undefined, previous: last };
      last.next = entry;
      last = entry;
      if (!isCall) this.#returns[index] = entry;
    }
    return head;
  }
}

function hasReturned({ returnedAtMs }: { readonly returnedAtMs?: number | undefined }): boolean {
  return returnedAtMs !== undefined;
}

function unlink(entry: Entry): void {
  if (entry.previous !== undefined) entry.previous.next = entry.next;
  if (entry.next !== undefined) entry.next.previous = entry.previous;
}

function relink(entry: Entry): void {
  if (entry.previous !== undefined) entry.previous.next = entry;
  if (entry.next !== undefined) entry.next.previous = entry;
}
