const file = 'core/election/candidates.ts';
const test = 'test/safety/lagging-voters.test.ts';

export const mistakes = [
  {
    name: 'a voter without the data campaigns first',
    file: 'core/election/election.ts',
    text: 'this.#candidates.isAnotherAhead(nowMs)',
    replacement: 'false',
  },
  {
    name: 'a witness hands over to a voter without the data',
    file: 'core/election/election.ts',
    text: '.newestFirst(voters)',
    replacement: '.newestFirst([]).concat(voters)',
  },
  {
    name: 'the voters wait for ever for one that cannot win',
    file: 'core/election/group-member.ts',
    text: 'isDeferring ? DEFERRED_SILENCE_MS',
    replacement: 'isDeferring ? Number.POSITIVE_INFINITY',
  },
  { name: 'the voters wait for a lost one', text: ' || atMs < sinceMs', replacement: '' },
  { name: 'the voters wait for a witness', text: "beat.offer !== 'voter' || ", replacement: '' },
  { name: 'voters in sync wait for each other', text: 'own) <= 0', replacement: 'own) < 0' },
].map((mistake) => ({ file, test, ...mistake }));
