// A cluster of members in one process, controlled over stdin and stdout. Its peers speak the same
// protocol, with one JSON object per line.
//
// `<command> '{"n":50,"profile":"lan","basePort":21000}'` runs n members of one cluster. Member i
// is called `n<i>` and listens at 127.0.0.1:basePort+i. With `advertisePort`, member i announces
// the port advertisePort+i instead of its own. The proxy that injects faults listens there, and
// members join through the proxies. With `isWarm` Konsul's program first creates and stops a
// cluster of the same size, so that Node has compiled the code before the measurement. A member
// passes on a broadcast when it receives it for the first time. Every event has a time `t` in
// milliseconds, counted from any fixed moment.
//
// in:  {"cmd":"create"}
// out: {"ev":"created"}: all members listen, none has joined
// in:  {"cmd":"join","par":16}
// out: {"ev":"joining"}; members join member 0, par at a time
// out: {"ev":"members","node":3,"count":50} whenever a join brings the number of live members that
//      member 3 knows to n − 1 or more
// in:  {"cmd":"broadcast","node":3,"id":"b1","size":100}
// out: {"ev":"sent","id":"b1"}, then {"ev":"msg","node":..,"id":"b1"} from each member that
//      receives it
// in:  {"cmd":"kill","node":7}
// out: {"ev":"killed","node":7}; its sockets are closed without a leave message
// out: {"ev":"suspect","by":1,"node":7}, {"ev":"gone","by":1,"node":7}: member 1 suspects member 7,
//      or lists it as failed or left
// in:  {"cmd":"cpu"}
// out: {"ev":"cpu","user":..,"sys":..,"rss":..,"packets":..}, seconds, MB, datagrams sent
// in:  {"cmd":"stop"}
// out: nothing; it exits
import { setTimeout as sleep } from 'node:timers/promises';
import { createSwim } from '@konsul/swim';
import {
  emit,
  processUse,
  serveCommands,
  startArgument,
} from '../../test/support/load/commands.mjs';

const { n, profile, basePort, advertisePort = basePort, isWarm = false } = startArgument();
const host = '127.0.0.1';
const JOIN_PARALLEL_COUNT = 16;

const report = (event) => emit({ t: performance.now(), ...event });
let packetCount = 0;
/** Count the datagrams that members send. */
const metrics = {
  increment: (name) => {
    if (name === 'udp.sent') packetCount += 1;
  },
  gauge: () => undefined,
  sample: () => undefined,
};
const numberOf = (name) => Number(name.slice(1));

/** A member, with the broadcasts that it has received. */
class BenchMember {
  #number;
  #swim;
  #seen = new Set();
  #isKilled = false;
  #liveCount = 1;

  constructor(number) {
    this.#number = number;
    const bind = { host, port: basePort + number };
    const advertise = { host, port: advertisePort + number };
    this.#swim = createSwim({ name: `n${number}`, profile, bind, advertise, metrics });
    this.#swim.on('member-joined', () => this.#onCount(1));
    this.#swim.on('member-failed', (member) => this.#onGone(member));
    this.#swim.on('member-left', (member) => this.#onGone(member));
    this.#swim.on('member-suspected', ({ name }, from) => this.#onSuspected(name, from));
    this.#swim.on('user-message', (payload) => this.deliver(payload));
    this.#swim.on('health-changed', (score) => report({ ev: 'health', node: number, score }));
  }

  start() {
    return this.#swim.start();
  }

  join(peer) {
    return this.#swim.join([peer]);
  }

  async kill() {
    this.#isKilled = true;
    await this.#swim.stop();
    report({ ev: 'killed', node: this.#number });
  }

  /** Receives a broadcast, and passes it on the first time. */
  deliver(payload) {
    const [id] = Buffer.from(payload).toString('latin1').split(' ', 1);
    if (this.#seen.has(id)) return;
    this.#seen.add(id);
    report({ ev: 'msg', node: this.#number, id });
    this.#swim.broadcast(payload, id);
  }

  #onCount(change) {
    this.#liveCount += change;
    if (this.#liveCount >= n - 1) {
      report({ ev: 'members', node: this.#number, count: this.#liveCount });
    }
  }

  #onGone({ name }) {
    this.#liveCount -= 1;
    if (!this.#isKilled) report({ ev: 'gone', by: this.#number, node: numberOf(name) });
  }

  #onSuspected(name, from) {
    if (from !== `n${this.#number}`) return;
    report({ ev: 'suspect', by: this.#number, node: numberOf(name), src: 'probe' });
  }
}

const members = Array.from({ length: n }, (_, number) => new BenchMember(number));

function memberOf(number) {
  const member = members[number];
  if (member === undefined) throw new Error(`no member has the number ${number}`);
  return member;
}

/** All members except the first join at `peer`, `parallelCount` at a time. */
async function joinAll(joiners, peer, parallelCount) {
  const waiting = [...joiners.keys()].slice(1);
  const joinNext = async () => {
    for (let number = waiting.shift(); number !== undefined; number = waiting.shift()) {
      await joiners[number]
        .join(peer)
        .catch((error) => report({ ev: 'joinerror', node: number, err: error.message }));
    }
  };
  await Promise.all(Array.from({ length: parallelCount }, joinNext));
}

/** Creates and stops a cluster of the same size, so that Node has compiled the code of a join. */
async function warmUp() {
  const swims = Array.from({ length: n }, (_, number) =>
    createSwim({ name: `w${number}`, profile, bind: { host, port: basePort + number }, metrics }),
  );
  for (const swim of swims) await swim.start();
  const joiners = swims.map((swim) => ({ join: (peer) => swim.join([peer]) }));
  await joinAll(joiners, `${host}:${basePort}`, JOIN_PARALLEL_COUNT);
  while (!swims.every((swim) => swim.members().length === n)) await sleep(10);
  await Promise.all(swims.map((swim) => swim.stop()));
}

serveCommands({
  cpu: () => report({ ev: 'cpu', ...processUse(), packets: packetCount }),
  async create() {
    if (isWarm) await warmUp();
    for (const member of members) await member.start();
    report({ ev: 'created' });
  },
  join({ par = JOIN_PARALLEL_COUNT }) {
    report({ ev: 'joining' });
    return joinAll(members, `${host}:${advertisePort}`, par);
  },
  kill: ({ node }) => memberOf(node).kill(),
  broadcast({ node, id, size }) {
    report({ ev: 'sent', id });
    memberOf(node).deliver(Buffer.from(`${id} `.padEnd(size, 'x')));
  },
});
