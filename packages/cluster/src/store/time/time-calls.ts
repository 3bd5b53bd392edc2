import { isRpcError } from '@konsul/rpc';
import type { Clock } from '@konsul/runtime';
import type { ServerMember } from '../../core/member.js';
import { type GroupLinks, notHere } from '../../node/links.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { Reading, VoterAnswer } from '../core/downtime.js';
import type { TimeRecord } from '../replica/time-record.js';

const METHOD = `${OWN_PREFIX}time`;
const TIMEOUT_MS = 2_000;

interface Request {
  /** Another server may have taken the address. */
  readonly id: string;
  /** The leader's time, which the server is to record. */
  readonly told: Reading | undefined;
}

export interface TimeAnswer extends VoterAnswer {
  readonly isSaved?: boolean;
}

/** @param own - gives undefined until the server has started. */
export function answerTimeCalls(
  links: GroupLinks,
  clock: Clock,
  own: () => { readonly id: string; readonly record: TimeRecord } | undefined,
): void {
  links.handle(METHOD, async (_, body) => {
    const { id, told }: Request = JSON.parse(textOfBytes(body));
    const server = own();
    if (server?.id !== id) throw notHere('this server does not run here');
    const isSaved = told !== undefined && (await server.record.take(told));
    const answer: TimeAnswer = {
      reading: server.record.reading(),
      wallMs: clock.wallMs(),
      isSaved,
    };
    return Buffer.from(JSON.stringify(answer));
  });
}

/**
 * Asks a server for the time, or tells it.
 *
 * @returns undefined if it does not answer. The answer of a process that has not opened the store is empty.
 */
export async function callTime(
  links: GroupLinks,
  member: ServerMember,
  told?: Reading,
): Promise<TimeAnswer | undefined> {
  const body = Buffer.from(JSON.stringify({ id: member.server.id, told } satisfies Request));
  try {
    return JSON.parse(
      textOfBytes(await links.call(member, METHOD, body, { timeoutMs: TIMEOUT_MS })),
    );
  } catch (error) {
    return isRpcError(error, 'UNKNOWN_METHOD') ? {} : undefined;
  }
}
