import { checkOptions, type EventSource, type OptionRules, option } from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import { RAFT_EVENT_NAMES, type RaftEvents } from '../events.js';

/** One event of a node, with its name. */
export type RaftEvent = {
  [Name in keyof RaftEvents]: { readonly type: Name; readonly detail: RaftEvents[Name][0] };
}[keyof RaftEvents];

/** Options of `observe`. */
export interface ObserveOptions {
  /** The events to include; default all. */
  readonly types?: readonly (keyof RaftEvents)[];
  /**
   * The most events that may wait to be read. Further ones are dropped and counted. Default 1024.
   */
  readonly capacity?: number;
}

/**
 * A stream of events for a slow reader. One reader may read it, once; it ends when the node stops.
 */
export interface RaftObserver extends AsyncIterable<RaftEvent>, AsyncDisposable {
  /** Events that were dropped because the reader was too slow. */
  readonly droppedCount: number;
  /** Ends the stream; waiting events can still be read. */
  close(): void;
}

const CAPACITY_DEFAULT = 1_024;
const ALL_TYPES = Object.keys(RAFT_EVENT_NAMES) as (keyof RaftEvents)[];
const RULES: OptionRules<ObserveOptions> = {
  required: {},
  optional: {
    types: option.rule(
      `a list of ${ALL_TYPES.join(', ')}`,
      (value) => Array.isArray(value) && value.every((type) => ALL_TYPES.includes(type)),
    ),
    capacity: option.integer(1, Number.MAX_SAFE_INTEGER),
  },
};

/** Gathers the events of a node for its readers, until the node ends. */
export class Observers {
  readonly #source: EventSource<RaftEvents>;
  readonly #open = new Set<Observer>();
  #hasEnded = false;

  constructor(source: EventSource<RaftEvents>) {
    this.#source = source;
  }

  observe(options: ObserveOptions = {}): RaftObserver {
    checkOptions(options, RULES, refuseOption);
    const { types = ALL_TYPES, capacity = CAPACITY_DEFAULT } = options;
    const observer: Observer = new Observer(this.#source, {
      types,
      capacity,
      onClosed: () => this.#open.delete(observer),
    });
    this.#open.add(observer);
    if (this.#hasEnded) observer.close();
    return observer;
  }

  /** Ends all streams; waiting events can still be read. */
  end(): void {
    this.#hasEnded = true;
    for (const observer of this.#open) observer.close();
  }
}

interface ObserverOptions extends Required<ObserveOptions> {
  readonly onClosed: () => void;
}

class Observer implements RaftObserver {
  readonly #capacity: number;
  readonly #detach: () => void;
  #waiting: RaftEvent[] = [];
  #droppedCount = 0;
  #isClosed = false;
  #wake: () => void = () => undefined;

  constructor(source: EventSource<RaftEvents>, { types, capacity, onClosed }: ObserverOptions) {
    this.#capacity = capacity;
    const detaching: (() => void)[] = [];
    for (const type of types) {
      const listener = (detail: unknown): void => this.#take({ type, detail } as RaftEvent);
      source.on(type, listener);
      detaching.push(() => source.off(type, listener));
    }
    this.#detach = () => {
      for (const detach of detaching) detach();
      onClosed();
    };
  }

  get droppedCount(): number {
    return this.#droppedCount;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#detach();
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<RaftEvent> {
    try {
      for (;;) {
        const events = this.#waiting;
        this.#waiting = [];
        yield* events;
        if (this.#waiting.length > 0) continue;
        if (this.#isClosed) return;
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      this.close();
    }
  }

  #take(event: RaftEvent): void {
    if (this.#waiting.length >= this.#capacity) {
      this.#droppedCount += 1;
      return;
    }
    this.#waiting.push(event);
    this.#wake();
  }
}
