import { describeValue, isError } from '@konsul/runtime/internal';
import { reasonOf } from '../../errors.js';

const LENGTH_MAX = 1_000;
/** A long message must leave room for the calls in the stack. */
const STACK_MESSAGE_LENGTH = 200;
/** Causes may form a circle, and an AggregateError may have thousands of errors. */
const CAUSE_COUNT_MAX = 10;

export interface JobError {
  readonly error: string;
  readonly stack?: string | undefined;
}

/** The words that a job keeps of a thrown value. No other field is read, since it may hold users' data. */
export function jobErrorOf(thrown: unknown): JobError {
  try {
    return { error: withCauses(thrown, new Set()).slice(0, LENGTH_MAX), stack: stackOf(thrown) };
  } catch {
    return { error: 'the handler threw a value that is no error' };
  }
}

function withCauses(thrown: unknown, seen: Set<unknown>): string {
  if (typeof thrown !== 'object' || thrown === null) return String(thrown);
  seen.add(thrown);
  const { cause, errors } = thrown as Partial<AggregateError>;
  const own = messageOf(thrown);
  const causes: string[] = [];
  for (const one of [...(Array.isArray(errors) ? errors.slice(0, CAUSE_COUNT_MAX) : []), cause]) {
    if (!(isError(one) || typeof one === 'string')) continue;
    const text = seen.has(one) || seen.size > CAUSE_COUNT_MAX ? '' : withCauses(one, seen);
    if (!own.includes(text) && !causes.includes(text)) causes.push(text);
  }
  return causes.length === 0 ? own : `${own}: ${causes.join('; ')}`;
}

function messageOf(thrown: object): string {
  if (isError(thrown)) return String(reasonOf(thrown) || thrown.name);
  if ('message' in thrown && typeof thrown.message === 'string') return thrown.message;
  const text = `${thrown}`;
  return text === '[object Object]' ? `the handler threw ${describeValue(thrown)}` : text;
}

function stackOf(thrown: unknown): string | undefined {
  if (!isError(thrown) || typeof thrown.stack !== 'string') return undefined;
  const message = String(thrown.message);
  return thrown.stack
    .replace(message, () => message.slice(0, STACK_MESSAGE_LENGTH))
    .slice(0, LENGTH_MAX);
}
