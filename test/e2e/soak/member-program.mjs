// One member of a cluster in its own process, for ../soak.mjs; see "The soak process" in
// ../README.md.
import { setTimeout as delay } from 'node:timers/promises';
import { createSwim } from '@konsul/swim';
import { emit, serveCommands, startArgument } from '../../support/load/commands.mjs';

const JOIN_ATTEMPT_COUNT = 20;
const JOIN_PAUSE_MS = 500;

const { name, host, port, profile, join } = startArgument();
const bind = { host, port };
const swim = createSwim({ name, profile, bind, advertise: bind, wire: { label: '' } });
const report = (event) => emit({ t: Date.now(), ...event });

swim.on('member-joined', (member) => {
  if (member.name !== name) report({ ev: 'join', node: member.name });
});
swim.on('member-failed', (member) => report({ ev: 'failed', node: member.name }));
swim.on('member-left', (member) => report({ ev: 'left', node: member.name }));
swim.on('member-suspected', (member, from) => {
  if (from === name) report({ ev: 'suspect', node: member.name });
});

serveCommands({
  members: ({ id }) => report({ ev: 'members', id, live: swim.members().map((one) => one.name) }),
});

/**
 * Joins the peers. Retries up to `JOIN_ATTEMPT_COUNT` times, since they may not have started yet.
 */
async function enter(peers) {
  for (let attempt = 0; attempt < JOIN_ATTEMPT_COUNT; attempt += 1) {
    try {
      const { contactedCount } = await swim.join(peers);
      return report({ ev: 'joined', contacted: contactedCount });
    } catch {
      await delay(JOIN_PAUSE_MS);
    }
  }
  report({ ev: 'not-joined' });
}

await swim.start();
report({ ev: 'up' });
if (join.length > 0) await enter(join);
