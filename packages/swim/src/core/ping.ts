import type { Endpoint } from '@konsul/runtime/core';
import { answerProbe } from './accusation.js';
import { formatAddress, isSameAddress } from './address.js';
import type { SwimContext } from './context.js';
import type { PingMessage, ProbeSource } from './messages.js';

const NO_PAYLOAD: Uint8Array = new Uint8Array(0);

/**
 * The address to which a probe is answered: the source that the probe names, or else the packet's
 * sender.
 */
export function answerTo(source: ProbeSource | undefined, from: Endpoint): Endpoint {
  if (source === undefined || source.address.length === 0 || source.port === 0) return from;
  return { host: formatAddress(source.address), port: source.port, name: source.node };
}

/**
 * Answers a ping, unless it is addressed to another member's name, as happens when that member had
 * our address before.
 */
export function onPing(context: SwimContext, ping: PingMessage, from: Endpoint): void {
  if (isForOther(context, ping)) {
    context.reject(from, 'wrong-node');
    return;
  }
  if (isOwnSource(context, ping.source)) context.awaited.get(ping.seqNo)?.onOwnPing?.();
  answerProbe(context, answerTo(ping.source, from), {
    type: 'ack',
    seqNo: ping.seqNo,
    payload: context.delegate.ackPayload?.() ?? NO_PAYLOAD,
  });
}

function isOwnSource({ local }: SwimContext, source: ProbeSource | undefined): boolean {
  if (local === undefined || source?.node !== local.name || source.port !== local.port)
    return false;
  return isSameAddress(source.address, local.address);
}

/** Whether a ping names another member. An empty name stands for any receiver. */
export function isForOther(context: SwimContext, ping: PingMessage): boolean {
  return ping.node !== '' && !context.isLocal(ping.node);
}
