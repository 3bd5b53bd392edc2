import { createSerf } from '@konsul/serf';

const [, , name, port] = process.argv;
const serf = createSerf({
  name,
  bind: { host: '127.0.0.1', port: Number(port) },
  tags: { role: 'web' },
});

serf.on('member-join', (members) => {
  for (const member of members) console.log(`${member.name} is here`);
});
serf.on('member-leave', ([member]) => console.log(`${member.name} said goodbye`));
serf.on('member-failed', ([member]) => console.log(`${member.name} fell silent`));
serf.on('user-event', ({ name: event, payload }) =>
  console.log(`${event}: ${Buffer.from(payload)}`),
);

await serf.start();
// All members use the same join list. The member that starts first waits for the others.
await serf.retryJoin(['127.0.0.1:7001', '127.0.0.1:7002']);

process.once('SIGINT', async () => {
  await serf.leave();
  await serf.stop();
});
await serf.userEvent('news', Buffer.from(`${name} has joined`));
