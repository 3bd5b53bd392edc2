import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import type { Cancel } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../agent-context.js';
import { createRepeater, type Repeater } from '../repeater.js';
import { ADDRESS_LOST_TAG } from './agent-tags.js';

/** Gossip takes longer to declare a member failed and to hear from it again. */
const INTERVAL_MS = 5000;

/**
 * Reports that the machine has lost the address that its agent announces. Such an agent still
 * reaches the others, and so refutes each report of its failure. An address that the machine lacks
 * from the start, as behind a NAT, is not watched.
 */
export function watchOwnAddress(context: AgentContext, lan: Serf): Cancel {
  const { config, clock, rng, logger, conditions, network } = context;
  const hasAddress = context.hasAddress ?? (network === undefined ? canBind : undefined);
  const address = config.advertiseAddress;
  if (hasAddress === undefined || /^(?:127\.|::1$)/.test(address)) return () => undefined;
  let wasOwn = false;
  const repeater: Repeater = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng,
    async task() {
      const isOwn = await hasAddress(address);
      if (isOwn === undefined) return;
      wasOwn ||= isOwn;
      if (!wasOwn) return repeater.stop();
      const evidence = `no interface of the machine has ${address}`;
      conditions.replace('own-address-lost', isOwn ? [] : [{ evidence }]);
      const { [ADDRESS_LOST_TAG]: announced, ...tags } = lan.localMember().tags;
      if (isOwn === (announced === undefined)) return;
      await lan.setTags(isOwn ? tags : { ...tags, [ADDRESS_LOST_TAG]: '1' });
    },
    onError: (error) =>
      logger.warn('the state of the advertised address is not announced', { error }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

/**
 * Undefined if the bind fails for another reason, such as a lack of descriptors. The list of
 * interfaces would not do: it leaves out those without a carrier.
 */
function canBind(address: string): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    const end = (error?: NodeJS.ErrnoException): void => {
      socket.close();
      if (error === undefined) resolve(true);
      else resolve(error.code === 'EADDRNOTAVAIL' ? false : undefined);
    };
    socket.once('error', end).bind({ address, port: 0, exclusive: true }, () => end());
  });
}
