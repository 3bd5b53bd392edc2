// Two datacenters in their own network namespaces, with a link between them that can be cut.
// Nothing is visible outside, and everything ends with this process.
import { spawn, spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

const MARK = '--in-own-network';
const OWN_NETWORK = '/proc/self/ns/net';
const WAIT_MS = 10;

/**
 * Checks whether this program runs in its own network namespace. If not, runs the program again in
 * a new one and waits for its end.
 *
 * @returns true if this process is the one in the new namespace.
 */
export function isInOwnNetwork() {
  if (process.argv.includes(MARK)) return true;
  const rights = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  const entry = ['--net', ...rights];
  const tried = spawnSync('unshare', [...entry, 'ip', 'link', 'set', 'lo', 'up'], {
    encoding: 'utf8',
  });
  if (tried.status !== 0) {
    console.log(`SKIPPED: no network of its own: ${tried.error?.message ?? tried.stderr.trim()}`);
    return false;
  }
  const words = [...entry, process.execPath, ...process.argv.slice(1), MARK];
  process.exitCode = spawnSync('unshare', words, { stdio: 'inherit' }).status ?? 1;
  return false;
}

/** Runs `ip`, in this network or in that of `entry`. */
export function ip(words, entry = []) {
  const [command, ...rest] = [...entry, 'ip', ...words.split(' ')];
  const { status, stderr, error } = spawnSync(command, rest, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${words}: ${error?.message ?? stderr.trim()}`);
}

/**
 * Creates an empty network, which lasts as long as a process in it.
 *
 * @returns the id of that process, by which `ip` finds the network, and the command that runs a
 * program in it.
 */
export async function emptyNetwork() {
  const holder = spawn('unshare', ['--net', 'sleep', 'infinity'], { stdio: 'ignore' });
  process.once('exit', () => holder.kill('SIGKILL'));
  const path = `/proc/${holder.pid}/ns/net`;
  while (readlinkSync(path) === readlinkSync(OWN_NETWORK)) await delay(WAIT_MS);
  const entry = ['nsenter', `--net=${path}`];
  ip('link set lo up', entry);
  return { id: holder.pid, entry };
}

/**
 * The link between two datacenters. The near datacenter is in this process's network at 10.90.0.1.
 * The far one is in another network, at 10.90.0.11 and the following addresses. A cut link drops
 * packets in both directions, as a broken cable does. This process still reaches the far agents
 * over a second link, at 10.91.0.11 and the following addresses.
 */
export class WideLink {
  #line;
  /** The command prefix that runs a program in the network of the far datacenter. */
  farEntry;

  static async create(farCount) {
    const link = new WideLink();
    const [far, line] = [await emptyNetwork(), await emptyNetwork()];
    link.farEntry = far.entry;
    link.#line = line;
    ip('link set lo up');
    // Connect the two sides through a bridge with one port for each. When one port goes down, the
    // other side then sees no change of its own interface.
    ip('link add line type bridge', line.entry);
    ip('link set line up', line.entry);
    ip(`link add wide type veth peer name near netns ${line.id}`);
    ip(`link add wide type veth peer name far netns ${line.id}`, far.entry);
    for (const port of ['near', 'far']) {
      ip(`link set ${port} master line`, line.entry);
      ip(`link set ${port} up`, line.entry);
    }
    ip(`link add desk type veth peer name desk netns ${far.id}`);
    ip('address add 10.90.0.1/24 dev wide');
    ip('address add 10.91.0.1/24 dev desk');
    for (let at = 11; at < 11 + farCount; at += 1) {
      ip(`address add 10.90.0.${at}/24 dev wide`, far.entry);
      ip(`address add 10.91.0.${at}/24 dev desk`, far.entry);
    }
    for (const entry of [[], far.entry]) {
      ip('link set wide up', entry);
      ip('link set desk up', entry);
    }
    return link;
  }

  cut() {
    ip('link set far down', this.#line.entry);
  }

  mend() {
    ip('link set far up', this.#line.entry);
  }
}
