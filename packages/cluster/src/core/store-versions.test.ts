import { expect, test } from 'vitest';
import { olderServers } from './store-versions.js';

test('a server holds a version back if it is old or unknown, unless it is neither alive nor in the group', () => {
  const server = (id, storeVersion, status = 'alive') => [
    id,
    { name: `${id}:1`, storeVersion, status },
  ];
  const view = {
    own: { id: 'own' },
    log: {
      voters: ['own', 'new', 'down', 'unknown'],
      outgoingVoters: ['out'],
      learners: ['spare'],
    },
    servers: new Map([
      server('new', 2, 'failed'),
      server('newer', 3),
      server('down', 1, 'failed'),
      server('out', 1, 'left'),
      server('spare', 1, 'left'),
      server('joining', 1),
      server('gone', 1, 'failed'),
    ]),
  };
  expect(olderServers(view, 2)).toEqual(['down:1', 'unknown', 'out:1', 'spare:1', 'joining:1']);
});
