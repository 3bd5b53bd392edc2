import type { AccessRule, AclPermissions } from '../../request/access-rule.js';
import type { ReadAnswer, ReadOptions } from '../../request/requester.js';
import { Hooks } from '../../store/hooks.js';
import { emptyState } from '../../store/state.js';

/** The rights that one token has lost, as the agent's own servers see them. */
export interface LostRights {
  cover(datacenter: string): void;
  hasEnded(datacenter: string): boolean;
  allButLost(datacenter: string): AclPermissions | undefined;
  stop(): void;
}

export interface RightsSource {
  /** The agent's datacenter. */
  readonly datacenter: string;
  watch(token: string, onChanged: () => void): LostRights;
}

export type Caller = Required<Pick<ReadOptions, 'token' | 'datacenter' | 'namedDatacenter'>>;

/** A read that needs a token. */
export interface GuardedRead {
  readonly caller: Caller;
  readonly rule: AccessRule<unknown, unknown>;
  readonly request: unknown;
}

/** An entry of the cache. */
interface Cached {
  readonly token: GuardedRead | undefined;
  readonly answer: ReadAnswer<unknown>;
}

interface WatchedToken {
  readonly lost: LostRights;
  /** Each with the parts of its lists that the present rights allow. */
  readonly entries: Map<Cached, WeakSet<object>>;
}

/** The agent has no state of another datacenter, so rules take the names as the request spells them. */
const NO_STATE = emptyState({ hooks: new Hooks([]) });

/**
 * Finds the cached answers of other datacenters that show something which their token may not see any
 * more. Those of the agent's datacenter need no watch: their own queries reach the same servers.
 */
export class CachedRights {
  readonly #source: RightsSource | undefined;
  readonly #tokens = new Map<string, WatchedToken>();
  readonly #revoked = new WeakMap<Cached, ReadAnswer<unknown>>();

  constructor(source: RightsSource | undefined) {
    this.#source = source;
  }

  isRevoked(entry: Cached): boolean {
    return this.#revoked.get(entry) === entry.answer;
  }

  /** Call it for each new answer of an entry. */
  watch(entry: Cached): void {
    const { token = '', datacenter = '' } = entry.token?.caller ?? {};
    if (this.#source === undefined || ['', this.#source.datacenter].includes(datacenter)) return;
    const watched = this.#tokens.get(token) ?? this.#watchToken(this.#source, token);
    this.#tokens.set(token, watched);
    if (!watched.entries.has(entry)) watched.entries.set(entry, new WeakSet());
    watched.lost.cover(datacenter);
    void this.#check(entry, watched);
  }

  forget(entry: Cached): void {
    const token = entry.token?.caller.token ?? '';
    const watched = this.#tokens.get(token);
    if (!watched?.entries.delete(entry) || watched.entries.size > 0) return;
    watched.lost.stop();
    this.#tokens.delete(token);
  }

  #watchToken(source: RightsSource, token: string): WatchedToken {
    const onChanged = (): void => {
      for (const entry of watched.entries.keys()) {
        watched.entries.set(entry, new WeakSet());
        void this.#check(entry, watched);
      }
    };
    const watched: WatchedToken = { lost: source.watch(token, onChanged), entries: new Map() };
    return watched;
  }

  async #check(entry: Cached, watched: WatchedToken): Promise<void> {
    const { answer } = entry;
    const isLost = await needsLostRight(entry, watched).catch(() => true);
    if (isLost && entry.answer === answer) this.#revoked.set(entry, answer);
  }
}

async function needsLostRight(entry: Cached, { lost, entries }: WatchedToken): Promise<boolean> {
  const { token, answer } = entry;
  if (token === undefined) return false;
  const { caller, rule, request } = token;
  if (lost.hasEnded(caller.datacenter)) return true;
  const isKept = lost.allButLost(caller.datacenter);
  if (isKept === undefined) return false;
  // Each right that the rule asks for counts: an answer may lack the data by which the rule would trim it.
  let isLost = false;
  const may: AclPermissions = (demand) => {
    isLost ||= !isKept(demand);
    return true;
  };
  rule.authorise(request, NO_STATE, may);
  rule.show(answer.value, may);
  const allowed = entries.get(entry);
  for await (const part of answer.rest ?? []) {
    if (!allowed?.has(Object(part))) rule.show(part, may);
    if (isLost) break;
    allowed?.add(Object(part));
  }
  return isLost;
}
