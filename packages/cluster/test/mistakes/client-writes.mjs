export const mistakes = [
  {
    name: "a client's abandoned write can overtake its next one",
    file: 'store/clients/client-route.ts',
    text: '!this.abandoned.isEmpty',
    replacement: 'false',
    test: 'test/safety/client-writes.test.ts',
  },
  {
    name: "a client's retry takes a fresh log index",
    file: 'store/clients/client-route.ts',
    text: 'if (head.groupId !== groupId)',
    replacement:
      'if (head.groupId === groupId) head = { ...head, sinceIndex: connection.progress.index }; if (head.groupId !== groupId)',
    test: 'test/safety/client-writes.test.ts',
  },
  {
    name: 'a client repeats a write at a restored store',
    file: 'store/clients/client-route.ts',
    text: 'head.groupId !== groupId',
    replacement: 'false',
    test: 'test/safety/client-writes.test.ts',
  },
  {
    name: 'a client repeats a forgotten write under a new id',
    file: 'store/clients/client-route.ts',
    text: 'if (effect.isUnknown)',
    replacement: 'if (false)',
    test: 'test/safety/client-writes.test.ts',
  },
  {
    name: "a later refusal hides that a client's write may have run",
    file: 'store/clients/connection.ts',
    text: 'effect.isUnknown ||=',
    replacement: 'effect.isUnknown =',
    test: 'test/safety/client-writes.test.ts',
  },
  {
    name: 'an abandoned write counts as settled without an answer',
    file: 'store/clients/abandoned-writes.ts',
    text: 'if ((await this.#connection.call(call)) !== undefined) this.#open.delete(id);',
    replacement: 'await this.#connection.call(call);\n      this.#open.delete(id);',
    test: 'test/safety/client-writes.test.ts',
  },
];
