const test = 'test/safety/last-known-answers.test.ts';
const folder = 'surfaces/dns/last-known';

export const mistakes = [
  {
    name: 'an agent without use_cache gives old answers',
    file: `${folder}/rules.ts`,
    text: 'useCache && allowStale',
    replacement: 'allowStale',
    test,
  },
  {
    name: 'use_cache overrides allow_stale',
    file: `${folder}/rules.ts`,
    text: 'useCache && allowStale',
    replacement: 'useCache',
    test,
  },
  {
    name: 'old answers ignore the down policy',
    file: `${folder}/rules.ts`,
    text: 'isDenying ? rightsTtlMs(acl) : Infinity',
    replacement: 'Infinity',
    test,
  },
  {
    name: 'an old answer is served for another token',
    file: `${folder}/result-keeper.ts`,
    text: 'entry.binding === binding && ',
    replacement: '',
    test,
  },
  {
    name: 'a late result brings back a name that is gone',
    file: `${folder}/result-keeper.ts`,
    text: ' && version() === before',
    replacement: '',
    test,
  },
  {
    name: 'old answers outlast their token',
    file: `${folder}/result-keeper.ts`,
    text: 'if (hasExpired) return undefined;',
    replacement: '',
    test,
  },
  {
    name: 'a removed answer stays on the disk until the next save',
    file: `${folder}/result-store.ts`,
    text: 'if (removal(this.#saved)) this.#write();',
    replacement: 'removal(this.#saved);',
    test,
  },
  {
    name: 'a full disk keeps a removed answer',
    file: `${folder}/result-file.ts`,
    text: 'await this.#replace(undefined).catch(() => undefined);',
    replacement: '',
    test,
  },
  {
    name: 'a clock that is set back makes old answers younger',
    file: `${folder}/result-file.ts`,
    text: 'Math.max(0, clock.wallMs() - savedAtWallMs)',
    replacement: '(clock.wallMs() - savedAtWallMs)',
    test,
  },
  {
    name: 'a restart forgets the service names of other datacenters',
    file: 'features/data/summary/server/service-names.ts',
    text: 'if (clock.nowMs() >= this.#nextSaveAtMs) this.#save();',
    replacement: '',
    test: 'src/features/data/summary/server/service-names.test.ts',
  },
  {
    name: 'a slow failover target holds up a live one until the old answer is due',
    file: 'surfaces/dns/service-resolvers.ts',
    text: 'Promise.race([inOrder, ...lookups.map(usable)])',
    replacement: 'inOrder',
    test: 'src/surfaces/dns/service-resolvers.test.ts',
  },
  {
    name: 'old answers lead into a region from outside',
    file: 'features/operations/regions/forbidden-places.ts',
    text: 'keepsIn(service, datacenter, own)',
    replacement: 'false',
    test: 'test/safety/regions.test.ts',
  },
];
