import { createSwim } from '@konsul/swim';

async function start(name: string) {
  const member = createSwim({ name, bind: { host: '127.0.0.1', port: 0 }, profile: 'local' });
  await member.start();
  return member;
}

// The members stop at the end of the program.
await using ann = await start('ann');
await using bob = await start('bob');
await using cat = await start('cat');
ann.on('member-joined', ({ name }) => console.log(`ann sees ${name}`));

// A new member needs the address of one other member, and learns the rest from it.
const address = `127.0.0.1:${ann.localMember().port}`;
await bob.join([address]);
await cat.join([address]);

// A member that calls `leave` is listed as left. One that only stops is detected as failed.
const left = new Promise((resolve) => ann.once('member-left', resolve));
await bob.leave();
await left;
if (ann.member('bob')?.state !== 'left') throw new Error('bob must have left');
console.log('ann knows that bob has left');
