import { createSerf } from '@konsul/serf';

async function start(name: string, role: string) {
  const bind = { host: '127.0.0.1', port: 0 };
  const member = createSerf({ name, bind, profile: 'local', tags: { role } });
  await member.start();
  return member;
}

// Both members stop at the end of the program.
await using web = await start('web-1', 'web');
await using db = await start('db-1', 'db');
await db.join([`127.0.0.1:${web.localMember().endpoint.port}`]);

// An event is gossiped to all members, and each gets it at most once.
const heard = new Promise<string>((resolve) => {
  web.once('user-event', ({ name, payload }) => resolve(`${name} ${Buffer.from(payload)}`));
});
await db.userEvent('deploy', Buffer.from('v1.2.3'));
if ((await heard) !== 'deploy v1.2.3') throw new Error('web-1 must get the event');

// A query asks members, here those with a tag, and gathers their answers.
web.on('query', (query) => void query.respond(Buffer.from('all is well')));
for await (const reply of await db.query('health', { filterTags: { role: '^web$' } })) {
  if (reply.type === 'response') console.log(`${reply.from}: ${Buffer.from(reply.payload)}`);
}
