import { createHashRing, createSerf } from '@konsul/serf';

const bind = { host: '127.0.0.1', port: 0 }; // two members in one process, on free ports
const [ann, bob] = [createSerf({ name: 'ann', bind }), createSerf({ name: 'bob', bind })];
ann.on('member-join', ([member]) => console.log(`${member?.name} is here`));
await Promise.all([ann.start(), bob.start()]);
await bob.join([`127.0.0.1:${ann.localMember().endpoint.port}`]);
console.log(`user:42 belongs to ${createHashRing(bob).owner('user:42')?.name}`);
await Promise.all([ann.stop(), bob.stop()]);
