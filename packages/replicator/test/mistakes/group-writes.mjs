const test = 'test/node/group-writes.test.ts';
const METHOD = 'node/write-method.ts';
const SENDER = 'node/write-sender.ts';

export const mistakes = [
  {
    name: 'every member may write by default',
    file: METHOD,
    text: 'mayWrite === undefined && origin !== datacenter',
    replacement: 'false',
    test,
  },
  {
    name: 'a datacenter that is no member may write',
    file: METHOD,
    text: '!store.state.record?.members.includes(origin)',
    replacement: 'false',
    test,
  },
  {
    name: 'a refusal hides an attempt that was applied',
    file: METHOD,
    text: 'earlier === undefined',
    replacement: 'true',
    test,
  },
  {
    name: 'a write in doubt goes to the next primary',
    file: SENDER,
    text: 'inDoubt ?? this',
    replacement: 'this',
    test,
  },
  {
    name: 'a write returns before the own copy shows it',
    file: SENDER,
    text: 'await this.#waiters.until(isHeld, waitUntilMs);',
    replacement: '',
    test,
  },
  {
    name: 'a seeded rng repeats the ids of writes',
    file: SENDER,
    text: 'syncedVersionOf(this.#store.state.line)?.index ?? 0',
    replacement: '0',
    test,
  },
];
