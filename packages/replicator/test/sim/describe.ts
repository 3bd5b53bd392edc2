import type { Position, RoleAction, Version } from '../../src/core/index.js';
import type { Message } from '../../src/core/messages.js';
import { numberOf } from './datacenter.js';

const version = (one: Version | Position | undefined): string => {
  if (one === undefined) return 'nothing';
  const key = 'key' in one && one.key !== undefined ? `+${one.key}` : '';
  return `${one.run.slice(0, 3)}@${one.index}${key}`;
};

const versions = (seen: readonly Version[]): string => `seen ${seen.map(version).join(' ') || '-'}`;

const claim = ({
  cuts,
  epoch,
  primary,
}: {
  cuts: number;
  epoch: number;
  primary: string;
}): string => `${cuts}/${epoch}/${primary}`;

type Items = Extract<Message, { type: 'answer' }>['items'];
const items = (all: Items): string =>
  all.map((item) => `${item.key}=${numberOf(item) ?? 'gone'}(${version(item.version)})`).join(' ');

/** Describes a message in a few words. */
export function describeMessage(message: Message | undefined): string {
  if (message === undefined) return 'nothing';
  switch (message.type) {
    case 'beat': {
      const question = message.question === undefined ? '' : ` to ${message.question.slice(0, 3)}`;
      return `beat${question} ${claim(message.record)} ${versions(message.seen)}`;
    }
    case 'ask':
      return `ask ${message.question.slice(0, 3)} ${claim(message.record)}`;
    case 'pull': {
      const { isRecovery, wish, position, seen } = message;
      const what = wish.type === 'buckets' ? `${wish.buckets.length} buckets` : wish.type;
      return `pull${isRecovery ? ' to merge' : ''} ${what} after ${version(position)} ${versions(seen)}`;
    }
    case 'answer': {
      const { content, isDone, upTo, line } = message;
      const end = isDone ? 'done' : 'not done';
      const runs = line.map(({ run, end }) => version({ run, index: end })).join(' ');
      return `answer ${content.type} ${items(message.items)} up to ${version(upTo)} ${end} [${runs}]`;
    }
    default:
      return message.type;
  }
}

/** Describes an entry of a log in a few words. */
export function describeAction(action: RoleAction): string {
  switch (action.type) {
    case 'write':
      return `write ${action.id ?? ''} ${action.operations
        .map((operation) => `${operation.type} ${'key' in operation ? operation.key : ''}`)
        .join()}`;
    case 'apply':
    case 'merge': {
      const end = action.rest === undefined ? 'done' : 'not done';
      return `${action.type} ${items(action.items)} absent ${action.absent.join()} ${end}`;
    }
    case 'hear':
      return `hear ${action.from} ${describeMessage(action.message)}`;
    case 'promote':
      return `promote without ${action.without}`;
    default:
      return action.type;
  }
}
