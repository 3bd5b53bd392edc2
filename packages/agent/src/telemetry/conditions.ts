import {
  type Cancel,
  type Clock,
  createOccasionalLog,
  type Logger,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import { cureOf } from './condition-cure.js';
import type { ConditionKind } from './condition-kind.js';
import { type Condition, type ConditionName, conditionKinds } from './condition-kinds.js';

/** Further failures of a kind are left out until they are raised again and there is room. */
const KIND_COUNT_MAX = 100;
const EVIDENCE_LENGTH_MAX = 500;

/** One observation that a part of the agent does not work. */
export interface Failure {
  /** The thing that fails, such as a service's id or a file. Default: the agent as a whole. */
  readonly subject?: string;
  /** The service that it concerns. Only tokens that may read this service see the condition. */
  readonly service?: string | undefined;
  /** A text or an error. Tokens with `operator:read` see it, so it must hold no secret. */
  readonly evidence: unknown;
}

/** Takes the lasting failures of the agent's parts. Repeated calls are cheap, and log nothing. */
export interface Conditions {
  raise(name: ConditionName, failure: Failure): void;
  clear(name: ConditionName, subject?: string): void;
  /** Raises these failures, and clears all others of the kind. */
  replace(name: ConditionName, failures: readonly Failure[]): void;
}

const ignore = (): void => undefined;

/** For parts that run without an agent. */
export const silentConditions: Conditions = { raise: ignore, clear: ignore, replace: ignore };

/** One condition, for a part that needs to know neither its name nor its subject. */
export interface PartCondition {
  raise(evidence: unknown): void;
  clear(): void;
}

export function conditionOf(
  conditions: Conditions | undefined,
  name: ConditionName,
  subject = '',
): PartCondition {
  return {
    raise: (evidence) => conditions?.raise(name, { subject, evidence }),
    clear: () => conditions?.clear(name, subject),
  };
}

interface Entry {
  condition: Condition;
  isActive: boolean;
  readonly raisedAtMs: number;
  cancelStart?: Cancel;
  cancelEnd?: Cancel;
}

/** The conditions of one agent. The log, the metrics, the pages and `explain` all get them here. */
export class AgentConditions implements Conditions {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #log: OccasionalLog;
  readonly #kinds = new Map<ConditionName, Map<string, Entry>>();
  readonly #listeners = new Set<() => void>();
  #isStopped = false;

  constructor(parts: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = parts.clock;
    this.#logger = parts.logger;
    this.#log = createOccasionalLog(parts);
  }

  raise(name: ConditionName, { subject = '', service = '', evidence }: Failure): void {
    if (this.#isStopped) return;
    const entries = this.#kinds.get(name) ?? new Map<string, Entry>();
    this.#kinds.set(name, entries);
    const known = entries.get(subject);
    if (known === undefined && entries.size >= KIND_COUNT_MAX) return;
    const sinceWallMs = known?.condition.sinceWallMs ?? Math.round(this.#clock.wallMs());
    const condition = { name, subject, service, evidence: textOf(evidence), sinceWallMs };
    const nowMs = this.#clock.nowMs();
    const entry: Entry = known ?? { condition, isActive: false, raisedAtMs: nowMs };
    entry.condition = condition;
    entries.set(subject, entry);
    const { afterMs = 0, lifetimeMs, needsRepeat }: ConditionKind = conditionKinds[name];
    if (lifetimeMs !== undefined) {
      entry.cancelEnd?.();
      entry.cancelEnd = this.#after(lifetimeMs, () => this.clear(name, subject));
    }
    if (entry.isActive || entry.cancelStart !== undefined) return;
    if (nowMs - entry.raisedAtMs >= afterMs) this.#activate(name, entry);
    else if (needsRepeat !== true)
      entry.cancelStart = this.#after(afterMs, () => this.#activate(name, entry));
  }

  clear(name: ConditionName, subject = ''): void {
    const entries = this.#kinds.get(name);
    const entry = entries?.get(subject);
    if (entry === undefined) return;
    entries?.delete(subject);
    entry.cancelStart?.();
    entry.cancelEnd?.();
    if (!entry.isActive || this.#isStopped) return;
    this.#logger.info('a condition has ended', { condition: name, ...(subject && { subject }) });
    this.#changed();
  }

  replace(name: ConditionName, failures: readonly Failure[]): void {
    const kept = new Set(failures.map(({ subject = '' }) => subject));
    for (const subject of this.#kinds.get(name)?.keys() ?? []) {
      if (!kept.has(subject)) this.clear(name, subject);
    }
    for (const failure of failures) this.raise(name, failure);
  }

  /** Lists the conditions in the order of their kinds. */
  list(): readonly Condition[] {
    return (Object.keys(conditionKinds) as ConditionName[])
      .flatMap((name) => [...(this.#kinds.get(name)?.values() ?? [])])
      .flatMap(({ condition, isActive }) => (isActive ? condition : []));
  }

  /** Calls `listener` whenever a condition begins or ends. */
  onChanged(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Clears everything, because the parts that would have cleared it are replaced. */
  reset(): void {
    for (const name of this.#kinds.keys()) this.replace(name, []);
  }

  /** Ends all timers, and ignores the failures of parts that are still stopping. */
  stop(): void {
    this.#isStopped = true;
    this.reset();
  }

  #activate(name: ConditionName, entry: Entry): void {
    entry.isActive = true;
    const { text } = conditionKinds[name];
    const { subject, evidence } = entry.condition;
    // The subject can be a user's text, which only a field escapes.
    const message = `${subject === '' ? 'this agent' : 'a part of this agent'} ${text}`;
    const cure = cureOf(conditionKinds[name], evidence);
    const fields = { condition: name, ...(subject && { subject }), evidence, cure };
    this.#log.warn(`${name} ${subject}`, message, fields);
    this.#changed();
  }

  #after(delayMs: number, action: () => void): Cancel {
    return this.#clock.schedule(this.#clock.nowMs() + delayMs, action);
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}

function textOf(evidence: unknown): string {
  const text = evidence instanceof Error ? evidence.message : String(evidence);
  return text.slice(0, EVIDENCE_LENGTH_MAX);
}
