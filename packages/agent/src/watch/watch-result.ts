import type * as api from '@konsul/client/api';
import type { WatchType } from '../config/watch-subject.js';

/**
 * Remembers the last state that a watch has seen, and finds out whether an answer differs from it.
 *
 * Answers may have many megabytes, so they are compared and passed on as text, without parsing.
 */
export class WatchResult {
  readonly #type: WatchType;
  #lastBody: string | undefined;
  #lastEventId: string | undefined;

  constructor(type: WatchType) {
    this.#type = type;
  }

  /**
   * Compares an answer with the last state. @param body the answer's body; empty: nothing exists.
   * @returns JSON in one line; undefined: nothing has changed.
   */
  change(body: string): string | undefined {
    if (body === this.#lastBody) return undefined;
    this.#lastBody = body;
    if (body === '') return 'null';
    // All line ends can be removed, since JSON escapes those within texts.
    const line = body.includes('\n') ? body.replace(/\n\s*/g, '') : body;
    switch (this.#type) {
      case 'key':
        return withSessions(line).replace(/^\[|\]$/g, '') || 'null';
      case 'keyprefix':
        return withSessions(line);
      case 'event':
        return this.#newEvents(JSON.parse(line) as readonly api.UserEvent[]);
      default:
        return line;
    }
  }

  /**
   * Returns the events that follow the last one already seen, as JSON, or undefined if there are
   * none. If that event is not in the list, as in the first call, all events count as new.
   */
  #newEvents(events: readonly api.UserEvent[]): string | undefined {
    const seenAt = events.findIndex(({ ID: id }) => id === this.#lastEventId);
    const fresh = events.slice(seenAt + 1);
    if (fresh.length === 0) return undefined;
    this.#lastEventId = fresh.at(-1)?.ID;
    return JSON.stringify(fresh);
  }
}

/**
 * Adds an empty `Session` to pairs without a session, since handlers expect this field, but the API
 * leaves it out.
 */
function withSessions(pairs: string): string {
  return pairs.replace(
    /("Value":\s*(?:"[^"]*"|null)),\s*"CreateIndex"/g,
    '$1,"Session":"","CreateIndex"',
  );
}
