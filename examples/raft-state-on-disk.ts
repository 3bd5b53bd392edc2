import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  type CommandEntry,
  createFileSnapshotStore,
  createMemoryRaftNetwork,
  createRaft,
  createSessionClient,
  createWalLogStore,
  loadServerId,
  type SessionChanges,
  type SessionRecord,
  type SessionStore,
  type StateMachine,
  withSessions,
} from '@konsul/raft';

/** A list of jobs. One file stands in for a database, and replacing it is the transaction. */
class Jobs implements StateMachine<number>, SessionStore {
  readonly #path: string;
  readonly #data: { index: number; jobs: string[]; sessions: Record<string, string> };

  constructor(path: string) {
    this.#path = path;
    const empty = { index: 0, jobs: [], sessions: {} };
    this.#data = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : empty;
  }

  lastApplied(): number {
    return this.#data.index;
  }

  // The changes of `apply` and `restore` reach the disk in `commit`.
  apply(entries: readonly CommandEntry[]): number[] {
    return entries.map(({ data }) => this.#data.jobs.push(Buffer.from(data).toString()));
  }

  async restore(_: unknown, data: AsyncIterable<Uint8Array>): Promise<void> {
    this.#data.jobs = JSON.parse(await text(data));
  }

  snapshot(): { data: Uint8Array[] } {
    return { data: [Buffer.from(JSON.stringify(this.#data.jobs))] };
  }

  load(): SessionRecord[] {
    return Object.entries(this.#data.sessions).map(([key, hex]) => [key, Buffer.from(hex, 'hex')]);
  }

  commit({ index, replacesAll, records }: SessionChanges): void {
    this.#data.index = index;
    if (replacesAll) this.#data.sessions = {};
    for (const [key, value] of records) {
      if (value === undefined) delete this.#data.sessions[key];
      else this.#data.sessions[key] = Buffer.from(value).toString('hex');
    }
    writeFileSync(`${this.#path}.new`, JSON.stringify(this.#data), { flush: true });
    renameSync(`${this.#path}.new`, this.#path);
  }
}

const directory = mkdtempSync(join(tmpdir(), 'raft-state-on-disk-'));
const own = { id: await loadServerId({ directory }), address: 'a.example:8300' };

function createServer() {
  const jobs = new Jobs(join(directory, 'jobs.json'));
  const owner = { clusterId: 'jobs', nodeId: own.id };
  return createRaft({
    ...own,
    logStore: createWalLogStore({ ...owner, directory: join(directory, 'log') }),
    snapshotStore: createFileSnapshotStore({ ...owner, directory: join(directory, 'snapshots') }),
    transport: createMemoryRaftNetwork().transport(own.id),
    stateMachine: withSessions(jobs, {
      store: jobs,
      results: {
        encode: (position: number) => Buffer.from(String(position)),
        decode: (bytes) => Number(Buffer.from(bytes).toString()),
      },
    }),
  });
}

let raft = createServer();
await raft.bootstrap({ voters: [own] });
await raft.start();

// The server restarts after it has applied the second job, and before the client has the answer.
let losesAnswer = false;
const client = createSessionClient<number>({
  async propose(command) {
    const answer = await raft.propose(command);
    if (!losesAnswer) return answer;
    losesAnswer = false;
    await raft.stop();
    raft = createServer();
    await raft.start();
    return await raft.waitForLeader().then(() => raft.propose(command));
  },
});
await client.run(Buffer.from('mail ann'));
losesAnswer = true;
const second = await client.run(Buffer.from('mail bob'));
const third = await client.run(Buffer.from('mail eve'));
console.log(`the job that was sent twice is number ${second}, and the next one is number ${third}`);
if (second !== 2 || third !== 3) throw new Error('every job must be added once');
await raft.stop();
rmSync(directory, { recursive: true });
