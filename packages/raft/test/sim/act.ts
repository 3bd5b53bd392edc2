import type { MembershipChange } from '../../src/core/index.js';
import { readChange, textOfChange } from '../interaction/change-text.js';

/** An action of users, or a fault, with the servers that it affects already chosen. */
export type Act =
  | { readonly type: 'propose'; readonly server: string; readonly data: Uint8Array }
  | { readonly type: 'read'; readonly server: string; readonly isLeaseEnough: boolean }
  /** The server restarts when the act's duration is over. */
  | { readonly type: 'crash'; readonly server: string }
  | { readonly type: 'pause'; readonly server: string }
  /** Messages that are sent to the server meanwhile come later than the configured timeouts. */
  | { readonly type: 'delay'; readonly server: string }
  /** Messages of these pairs, each `from>to`, are lost, including those under way. */
  | { readonly type: 'cut'; readonly pairs: readonly string[] }
  /**
   * Simulates a lost disk: the server crashes, and may not restart until the group has removed it,
   * which the act `let-go` signals.
   */
  | { readonly type: 'lose-disk'; readonly server: string }
  | { readonly type: 'let-go' }
  /** A new server without a group starts. */
  | { readonly type: 'join'; readonly server: string }
  | { readonly type: 'change'; readonly server: string; readonly change: MembershipChange }
  | { readonly type: 'transfer'; readonly server: string; readonly to: string | undefined };

/** An act with its time. Crashes, pauses, delays and cuts end after `durationMs`. */
export interface PlannedAct {
  readonly atMs: number;
  /** 0 for acts that take no time. */
  readonly durationMs: number;
  readonly act: Act;
}

/** Formats an act for {@link actOfWords}. */
export function textOfAct(act: Act): string {
  switch (act.type) {
    case 'propose':
      return `propose ${act.server} ${Buffer.from(act.data).toString('hex')}`;
    case 'read':
      return `read ${act.server}${act.isLeaseEnough ? ' by-lease' : ''}`;
    case 'cut':
      return `cut ${act.pairs.join(' ')}`;
    case 'let-go':
      return 'let-go';
    case 'change':
      return `change ${act.server} ${textOfChange(act.change)}`;
    case 'transfer':
      return `transfer ${act.server}${act.to === undefined ? '' : ` ${act.to}`}`;
    default:
      return `${act.type} ${act.server}`;
  }
}

/**
 * Reads an act.
 *
 * @throws Error naming the words that are not one.
 */
export function actOfWords(words: readonly string[]): Act {
  const [type, server = '', ...rest] = words;
  switch (type) {
    case 'propose':
      return { type, server, data: Uint8Array.from(Buffer.from(rest[0] ?? '', 'hex')) };
    case 'read':
      return { type, server, isLeaseEnough: rest[0] === 'by-lease' };
    case 'cut':
      return { type, pairs: words.slice(1) };
    case 'let-go':
      return { type };
    case 'change':
      return { type, server, change: readChange(rest.join(' ')) };
    case 'transfer':
      return { type, server, to: rest[0] };
    case 'crash':
    case 'pause':
    case 'delay':
    case 'lose-disk':
    case 'join':
      return { type, server };
    default:
      throw new Error(`no such act: ${words.join(' ')}`);
  }
}

/** The servers that an act names. */
export function serversOf(act: Act): string[] {
  return textOfAct(act).match(/\bs\d+\b/g) ?? [];
}
