import { type Clock, FaultLog, formatEndpoint, type Logger } from '@konsul/runtime/internal';
import type { PeerFaultKind, SwimEffect } from '../core/effect.js';
import { RecurringFaults } from './recurring-faults.js';

interface Wording {
  readonly message: string;
  readonly hint: string;
  readonly end: string;
}

const WORDINGS: Readonly<Record<PeerFaultKind, Wording>> = {
  'address-reused': {
    message: 'a remembered address was not joined, since its member does not answer there',
    hint: 'another program has the address, or the member has another label; if the member is gone, nothing is to do',
    end: 'a member that did not answer at its remembered address is back',
  },
  'datagrams-lost': {
    message: 'a member answers over TCP but not over UDP, so gossip and queries do not reach it',
    hint: 'open the port for UDP in both directions, and check the addresses that both members announce (advertise), since answers go to the announced address',
    end: 'a member answers over UDP again',
  },
  'all-datagrams-lost': {
    message: 'members answer this one over TCP but not over UDP, so gossip and queries are lost',
    hint: "open this member's port for UDP in both directions, and check the address that it announces",
    end: 'members answer this one over UDP again',
  },
  'never-probed': {
    message: 'this member reaches others, but none has reached it at the address that it announces',
    hint: 'announce an address that the others reach (advertise), and open its port for UDP and TCP',
    end: 'another member has reached this one at the address that it announces',
  },
};

const CONFLICT_HINT =
  'give each member its own name; after a restart at a new address, this ends automatically within seconds';

const SIZE_HINT =
  'divide the members among several pools; for agents of Konsul, these are segments';

/** Logs the lasting faults that a core reports, and their ends. */
export class PeerLog {
  readonly #faults: FaultLog;
  readonly #conflicts: RecurringFaults;

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }) {
    this.#faults = new FaultLog(parts);
    this.#conflicts = new RecurringFaults(parts, 'a name was not contested for five minutes');
  }

  onFault({ kind, peer, isOver }: Extract<SwimEffect, { readonly type: 'peer-fault' }>): void {
    const { message, hint, end } = WORDINGS[kind];
    const key = `${kind} ${peer.name}`;
    const fields = { member: peer.name, address: formatEndpoint(peer) };
    if (isOver) this.#faults.clear(key, end, fields);
    else this.#faults.raise(key, kind, message, { ...fields, hint });
  }

  onSizeWarning({ warning, isOver }: Extract<SwimEffect, { readonly type: 'size-warning' }>): void {
    if (isOver) {
      this.#faults.clear('size', 'the pool has room for new members again', { ...warning });
      return;
    }
    const message = 'the pool nears the size at which no further member can join it';
    this.#faults.raise('size', 'size', message, { ...warning, hint: SIZE_HINT });
  }

  onConflict({ existing, other }: Extract<SwimEffect, { readonly type: 'name-conflict' }>): void {
    const reason = 'name-conflict';
    const otherAddress = formatEndpoint(other);
    this.#conflicts.raise(reason, `${existing.name} ${otherAddress}`, 'two members use one name', {
      reason,
      member: existing.name,
      address: formatEndpoint(existing),
      otherAddress,
      hint: CONFLICT_HINT,
    });
  }

  reportEnds(): void {
    this.#conflicts.reportEnds();
  }
}
