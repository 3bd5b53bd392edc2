import {
  normalizeOptions,
  type OptionNames,
  type OptionReport,
  option,
  warnOnce,
} from '@konsul/runtime/internal';
import { DEFAULT_CALL_DEADLINE_MS } from '../config.js';
import { refuseOption } from '../errors.js';

const REPORT: OptionReport = { fail: refuseOption, warn: warnOnce };
const IN_PEER = 'name the datacenter in the peer';
const AS_TIMEOUT = 'give a duration as timeoutMs';
const TIMEOUT_RULE = option.number(0, 2 ** 31 - 1);

const CALL: OptionNames = {
  call: 'pool.call',
  known: [
    'timeoutMs',
    'signal',
    'cancellation',
    'onSent',
    'metadata',
    'isExtendedByProgress',
    'onProgress',
    'isUnordered',
    'trafficClass',
  ],
  aliases: { timeout: 'timeoutMs', abortSignal: 'signal' },
  refused: { datacenter: IN_PEER, dc: IN_PEER, deadline: AS_TIMEOUT, deadlineMs: AS_TIMEOUT },
};
const OPEN: OptionNames = {
  call: 'pool.open',
  known: ['area', 'dialTimeoutMs'],
  aliases: { timeoutMs: 'dialTimeoutMs', timeout: 'dialTimeoutMs' },
  refused: { datacenter: IN_PEER, dc: IN_PEER },
};
const NAMES = {
  call: CALL,
  callStreaming: { ...CALL, call: 'pool.callStreaming', known: [...CALL.known, 'windowBytes'] },
  open: OPEN,
  acquire: { ...OPEN, call: 'pool.acquire' },
  close: {
    call: 'server.close',
    known: ['drainTimeoutMs'],
    aliases: { timeoutMs: 'drainTimeoutMs', timeout: 'drainTimeoutMs' },
  },
};

/** Honours other spellings of a call's options, and warns once of unknown ones. */
export function optionsOf<Options extends object>(
  call: 'call' | 'callStreaming' | 'open' | 'acquire' | 'close',
  options: Options | undefined,
): Options {
  return normalizeOptions(options, NAMES[call], REPORT);
}

/**
 * The timeout of a call; 0 for none.
 *
 * @param fail - throws the caller's own error. Default: RpcError `INVALID_CONFIG`.
 */
export function callTimeoutMs(
  { timeoutMs }: { readonly timeoutMs?: number },
  fail: (problem: string) => never = refuseOption,
): number {
  if (timeoutMs === undefined) return DEFAULT_CALL_DEADLINE_MS;
  const problem = TIMEOUT_RULE(timeoutMs, 'timeoutMs');
  return problem === undefined ? timeoutMs : fail(problem);
}
