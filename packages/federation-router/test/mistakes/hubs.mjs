export const mistakes = [
  {
    name: 'any linked datacenter may vouch for an origin',
    file: 'node/server/methods.ts',
    text: '!routes.isHub(datacenter)',
    replacement: 'false',
    test: 'test/safety/hubs.test.ts',
  },
  {
    name: 'a hub relays calls that it has not advertised',
    file: 'node/server/methods.ts',
    text: '!routes.mayRelay(from, to)',
    replacement: 'false',
    test: 'test/safety/hubs.test.ts',
  },
  {
    name: 'a write that may have run takes a second hub',
    file: 'node/server/routes.ts',
    text: '!error.mayHaveRun &&',
    replacement: '',
    test: 'test/safety/hubs.test.ts',
  },
  {
    name: 'a hub repeats every call that it relays',
    file: 'node/server/methods.ts',
    text: '      isRepeatable,\n      deadlineMs,',
    replacement: '      isRepeatable: true,\n      deadlineMs,',
    test: 'test/safety/hubs.test.ts',
  },
];
