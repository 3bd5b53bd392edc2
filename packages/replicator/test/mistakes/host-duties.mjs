export const mistakes = [
  {
    name: 'a primary continues the run of an older disk',
    file: 'node/replicator.ts',
    text: 'if (hasFollowed)',
    replacement: 'if (true)',
    test: 'test/node/host-duties.test.ts',
  },
  {
    name: 'a store that has not replayed its log counts as new',
    file: 'node/replicator.ts',
    text: 'if (hasFollowed)',
    replacement: 'if (hasFollowed || store.state.record === undefined)',
    test: 'test/node/host-duties.test.ts',
  },
  {
    name: 'the pulls of a preview bypass mayJoin',
    file: 'node/exchange/incoming-calls.ts',
    text: 'isByGuest(message)',
    replacement: "message.type === 'join'",
    test: 'test/node/host-duties.test.ts',
  },
  {
    name: 'an emptied primary founds a second federation',
    file: 'node/bootstrap.ts',
    text: 'member === undefined',
    replacement: 'true',
    test: 'test/node/host-duties.test.ts',
  },
  {
    name: 'a whole answer goes into a small log',
    file: 'core/entry-share.ts',
    text: 'bytes > COMMAND_BYTES_MAX',
    replacement: 'false',
    test: 'test/node/host-duties.test.ts',
  },
  {
    name: 'a write goes on after the new run failed to begin',
    file: 'node/cold-start.ts',
    text: '        this.#attempt = undefined;\n        throw error;',
    replacement: '        this.#attempt = undefined;\n        if (this.#isTrying) throw error;',
    test: 'test/node/host-duties.test.ts',
  },
];
