export const mistakes = [
  {
    name: 'a restarted member gets old events again',
    file: 'core/handlers/state-exchange.ts',
    text: 'else if (isFirst && ',
    replacement: 'else if (false && ',
    test: 'test/old-events.test.ts',
  },
  {
    name: 'a new member loses an event that has the Lamport time of an old one',
    file: 'core/handlers/state-exchange.ts',
    text: 'events.raiseTimeMin(oldestTime);',
    replacement: 'events.raiseTimeMin(eventTime);',
    test: 'test/old-events.test.ts',
  },
  {
    name: 'a healed partition loses its events',
    file: 'core/handlers/state-exchange.ts',
    text: 'this.#knowsPool ||= isFirst;',
    replacement: '',
    test: 'test/old-events.test.ts',
  },
  {
    name: 'a member with a snapshot loses the events that it has missed',
    file: 'core/commands.ts',
    text: 'this.#parts.exchange.onPoolRecovered();',
    replacement: 'void 0;',
    test: 'test/old-events.test.ts',
  },
];
