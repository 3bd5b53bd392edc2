import { NOTICE_MS } from '../truth.js';

const LEASED_ADDRESS = '10.9.9.1';
/** Nothing listens there. */
const DEAD_ADDRESS = '10.9.9.9';

/** Members restart at new addresses, while the name in `peers` is unknown, slow or stale. */
export async function lateName(operator) {
  const { sim, faults } = operator;
  const all = operator.shuffle(operator.running());
  const moving = all.slice(0, operator.pick([1, 2, all.length]));
  const type = operator.pick(['dns-omit', 'dns-stale', 'dns-slow']);
  const durationMs = operator.pick([2_000, 6_000, 15_000]);
  if (type === 'dns-stale') faults.begin({ type, name: 'app' }, durationMs);
  await operator.stop(moving);
  if (type !== 'dns-stale') faults.begin({ type, name: 'app', nodes: sim.names }, durationMs);
  operator.start(moving, true);
  if (operator.toss()) operator.add();
  await operator.until('the name resolves', () => faults.openCount === 0);
  await operator.untilCommandsRun('once the name resolves');
}

/** A member announces an address that is not its own, as after a change of its machine's address. */
export async function wrongAddress(operator) {
  const { sim } = operator;
  const [name, ...others] = operator.shuffle(operator.running());
  const former = sim.world.addressOf(name);
  await operator.stop([name]);
  sim.options.cluster[name] = { advertise: operator.pick([former, DEAD_ADDRESS]) };
  operator.start([name], true);
  const ownFault = 'nobody reaches its address';
  Object.assign(operator.markOutsider(name), { ownFault, isUnreachable: true });
  const namesTheFix = () => /advertise/.test(operator.problemOf(name) ?? '');
  await operator.expectSoon('an unreachable member advises advertise', namesTheFix, 45_000);
  await operator.untilCommandsRun('beside an unreachable member', others);
  await operator.stop([name]);
  sim.options.cluster[name] = {};
  operator.start([name], false);
}

/** A machine loses the address that its running member has announced, and keeps another one. */
export async function changeAddress(operator) {
  const { sim, world } = operator;
  const [name, ...others] = operator.shuffle(operator.running());
  const hosts = [LEASED_ADDRESS, world.addressOf(name)];
  let hasChanged = false;
  const stream = (port) => {
    const both = hosts.map((host) => world.network.stream({ host, port }));
    return {
      listen: async (accept) => (await Promise.all(both.map((one) => one.listen(accept))))[0],
      connect: (to, options) => both[Number(hasChanged)].connect(to, options),
      close: () => Promise.all(both.map((one) => one.close())),
    };
  };
  const datagram = (port) => world.network.datagram({ host: LEASED_ADDRESS, port });
  await operator.stop([name]);
  sim.options.cluster[name] = { host: LEASED_ADDRESS, network: { stream, datagram } };
  operator.start([name], false);
  await operator.untilReady();
  await operator.sleep(0, 5_000);

  operator.note(`${name} loses the address ${LEASED_ADDRESS}`);
  hasChanged = true;
  world.network.partition([[LEASED_ADDRESS], sim.names.map((one) => world.addressOf(one))]);
  const process = operator.markOutsider(name);
  process.isUnreachable = true;
  const saysSo = () => !sim.isReady(name) && /address/.test(operator.problemOf(name) ?? '');
  await operator.expectSoon('a member that has lost its address says so', saysSo, 60_000);
  process.ownFault = 'nobody reaches its address';
  await operator.sleep(NOTICE_MS + 1_000);
  await operator.untilCommandsRun('beside a member that has lost its address', others);
  operator.kill([name]);
  world.network.takeDown(LEASED_ADDRESS);
  sim.options.cluster[name] = {};
  operator.start([name], false);
}
