// Command lines. Consul's program always talks to Consul; `program` is the one that talks to Konsul.
import { node, service } from './catalog-operations.mjs';
import { ROOT_TOKEN } from './side.mjs';

const key = (c) => c.pick('app/a', 'app/b', 'none');
const ends = (c) => c.shuffled(['web', 'db', 'api']).slice(1).join(' ');
const ENTRY = 'Kind = "service-defaults"\nName = "cart"\nProtocol = "http"\n';
const EXPORTED = JSON.stringify([{ key: 'app/b/c', flags: 3, value: 'b25l' }]);

/** Commands whose output scripts read. It must be equal, too. */
const PRINTING = {
  'kv get': (c) => c.pick(key(c), '/app/a', '-keys app/', '-recurse app/b'),
  'kv put': (c) => `${c.pick('', '', '-cas -modify-index=1 ', '-acquire ')}${key(c)} one`,
  'kv delete': (c) => c.pick(key(c), '-recurse app/b', '-cas app/a', ''),
  'kv export': (c) => c.pick('app/', 'none/'),
  'catalog services': (c) => c.pick('', '-tags', `-node=${node(c)}`),
  'catalog datacenters': (c) => c.pick('', '', 'more'),
  'intention check': (c) => c.pick(ends(c), ends(c), ends(c), 'web'),
  'config list': (c) => c.pick('-kind=service-defaults', '-kind=service-defaults', ''),
};

const OTHERS = {
  'kv import': () => '-',
  'catalog nodes': (c) => c.pick('', `-service=${service(c)}`, '-unheard'),
  members: (c) => c.pick('', '-status=failed', '-wan'),
  'intention match': (c) => c.pick('db', '-source web', ''),
  'intention get': ends,
  'config write': () => '-',
  'config read': (c) => `-kind=service-defaults -name=${c.pick('cart', 'none')}`,
  'acl token read': (c) => c.pick('-self', `-id=${c.recent('token')}`, ''),
  'acl policy read': (c) => c.pick(`-id=${c.recent('policy')}`, '-name=dns', '-name=none'),
  'services deregister': (c) => c.pick('-id=own-2', ''),
  'operator raft list-peers': () => '',
  maint: (c) => c.pick('', '-disable', '-enable -disable'),
  // The flag is always given, since its default differs from Consul's on purpose.
  lock: (c) =>
    `-child-exit-code${c.pick('=false', '')} -n=${c.pick(1, 1, 0)} cli/lock ${c.pick('true', 'false')}`,
};

function commands(table, isOutputCompared) {
  return Object.entries(table).map(([name, argumentsOf]) => [
    `command ${name}`,
    [
      1,
      (c) => ({
        words: `${name} ${argumentsOf(c)}`.trim().split(' '),
        program: c.pick('konsul', 'konsul', 'consul'),
        input: name === 'kv import' ? EXPORTED : ENTRY,
        token: ROOT_TOKEN,
        isOutputCompared,
      }),
    ],
  ]);
}

export const commandOperations = Object.fromEntries([
  ...commands(PRINTING, true),
  ...commands(OTHERS, false),
]);
