import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createFileSnapshotStore,
  createMemoryRaftNetwork,
  createRaft,
  createWalLogStore,
} from '@konsul/raft';
import { nodeDisk, TurnQueue } from '@konsul/runtime/internal';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  RELEASES,
  ReleaseRecordings,
  releasesWith,
} from '../../../test/support/release-recordings.js';
import { ReplicatedState } from '../src/cluster/replicated-state.js';
import { defaultSettings } from '../src/config/defaults.js';
import { plainPart } from '../src/config/plain-fields.js';
import { aclAuthorizer } from '../src/features/access/acl/authorizer.js';
import { probeFields } from '../src/features/data/catalog/model.js';
import { checkView } from '../src/features/data/catalog/node-views.js';
import { autopilotSettings } from '../src/features/operations/autopilot/endpoints.js';
import {
  type StoredSettings,
  settingsInForce,
} from '../src/features/operations/autopilot/settings.js';
import { openImage } from '../src/features/operations/snapshots/archive.js';
import { stateRules } from '../src/features/state-machine.js';
import { createDiskStore } from '../src/machine/persistence.js';
import { encodeSnapshot } from '../src/store/snapshot.js';
import { defaultConfig, type HarnessOptions, HttpHarness } from './http/http-harness.js';
import { LocalRig, localConfig } from './local/local-rig.js';
import { type Contents, contentsOf, withoutEmpty } from './support/contents.js';

let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-released-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

/** The state in a server's data directory, from its snapshot and log. No leader runs that could change it. */
async function openState(path: string): Promise<ReplicatedState> {
  const { nodeId, datacenter } = JSON.parse(await readFile(join(path, 'konsul.json'), 'utf8'));
  const identity = { clusterId: datacenter, nodeId };
  const replicated = new ReplicatedState(stateRules, new TurnQueue());
  const raft = createRaft({
    id: nodeId,
    address: '127.0.8.1:8300',
    logStore: createWalLogStore({ directory: join(path, 'raft/wal'), ...identity }),
    snapshotStore: createFileSnapshotStore({
      directory: join(path, 'raft/snapshots'),
      ...identity,
    }),
    stateMachine: replicated,
    transport: createMemoryRaftNetwork().transport(nodeId),
  });
  await raft.start();
  await raft.waitForLeader();
  await raft.barrier();
  await raft.stop();
  return replicated;
}

/** A token that may do everything in the recorded federation. */
const TOKEN = '00000000-0000-4000-8000-000000000001';

/**
 * Expects that the HTTP API returns the same contents for a state as the release that wrote the
 * state did.
 */
async function expectContents(
  { holder }: ReplicatedState,
  recorded: Contents,
  options: HarnessOptions = {},
): Promise<void> {
  const http = await new HttpHarness({ holder, ...options }).start();
  const settings = (): StoredSettings => settingsInForce(holder.state, defaultSettings.autopilot);
  http.requester.served.set(autopilotSettings.name, settings);
  const contents = await contentsOf(async (path) => {
    const { status, headers, body } = await http.get(path, {
      headers: { 'X-Consul-Token': TOKEN },
    });
    return { status, index: Number(headers['X-Consul-Index'] ?? 0), text: body };
  }, Object.keys(recorded));
  await http.stop();
  expect(Object.keys(contents)).toEqual(Object.keys(recorded));
  // A later release may add fields to the recorded ones, but must not remove any.
  expect(contents).toMatchObject(recorded);
}

test.each(RELEASES)(
  'the data directory of %s gives a server all keys, nodes, services, checks, areas and indexes',
  async (release) => {
    const recordings = new ReleaseRecordings('agent', release);
    await recordings.unpack('server-data.json.gz', directory);
    const recorded = await recordings.readJson<Contents>('contents.json');
    await expectContents(await openState(directory), recorded);
  },
);

test.each([
  ['release-0.0', '', 'client-1'] as const,
  ...releasesWith('federation').map((release) => [release, 'federation/', 'first-client'] as const),
])(
  'the data directory of %s gives a client agent all checks, with their status and output',
  async (release, folder, nodeName) => {
    const recordings = new ReleaseRecordings('agent', release);
    await recordings.unpack(`${folder}client-data.json.gz`, directory);
    const { checks: recorded } = await recordings.readJson<{ checks: { alias: object } }>(
      `${folder}client.json`,
    );
    const rig = new LocalRig();
    const local = rig.create({
      config: { ...localConfig, nodeName, enableScriptChecks: true },
      dataDirectory: { path: directory, disk: nodeDisk },
    });
    await local.start();
    // No time passes, so no probe runs and replaces a result.
    await rig.pass(0);
    await local.stop();
    // Releases before 0.4 showed the probe of a check. Only the agent's stored registration has it.
    const { checks: files } = await createDiskStore({ path: directory, disk: nodeDisk }).load();
    const checks = Array.from(local.checks(), ([id, check]) => {
      expect(checkView(check).Definition).toEqual({});
      const given = files.find(({ registration }) => registration.id === id)?.registration ?? {};
      const probe = { ...plainPart(probeFields, given), header: given.header ?? {} };
      return [id, checkView({ ...check, probe })];
    });
    expect(checks).toHaveLength(Object.keys(recorded).length);
    // The output of an alias is not stored: it follows from the results of the probes.
    const stored = withoutEmpty({ ...recorded, alias: { ...recorded.alias, Output: '' } });
    expect(Object.fromEntries(checks)).toMatchObject(stored as object);
  },
);

const recordedServers = ['federation', 'failover'].flatMap((part) =>
  ['dc1', 'dc2', 'dc3'].flatMap((datacenter) =>
    releasesWith(`${part}/${datacenter}-data.json.gz`).map(
      (release) => [datacenter, part, release] as const,
    ),
  ),
);

test('no recorded release is missing', () => {
  expect(RELEASES.length).toBeGreaterThanOrEqual(13);
  expect(releasesWith('federation').length).toBeGreaterThanOrEqual(12);
  expect(recordedServers.length).toBeGreaterThanOrEqual(49);
});

describe.each(recordedServers)('in %s of the recorded %s of %s', (datacenter, part, release) => {
  const recordings = new ReleaseRecordings('agent', release);
  const contents = (): Promise<Contents> =>
    recordings.readJson<Contents>(`${part}/${datacenter}-contents.json.gz`);
  const backup = async (): Promise<Uint8Array> => {
    const path = recordings.pathOf(`${part}/${datacenter}-backup.tgz`);
    return (await openImage(await readFile(path))).state;
  };
  const withAccess = ({ holder }: ReplicatedState): HarnessOptions => ({
    config: { datacenter, acl: { ...defaultConfig.acl, isEnabled: true } },
    authorizer: aclAuthorizer({
      datacenter,
      defaultPolicy: 'deny',
      state: () => holder.state,
      wallMs: () => 0,
    }),
  });

  test('the data directory gives a server all objects, with the same bytes in each record', async () => {
    await recordings.unpack(`${part}/${datacenter}-data.json.gz`, directory);
    const replicated = await openState(directory);
    await expectContents(replicated, await contents(), withAccess(replicated));
    // The recorded backup is of the same state, so comparing with it also covers the records that
    // no API shows.
    const image = Buffer.concat([...encodeSnapshot(replicated.schema, replicated.holder.state)]);
    expect(image.equals(await backup())).toBe(true);
  });

  test('the backup gives a server all objects', async () => {
    const image = await backup();
    const replicated = new ReplicatedState(stateRules, new TurnQueue());
    await replicated.restore(
      { id: 'backup', index: 1 },
      (async function* () {
        yield image;
      })(),
    );
    await expectContents(replicated, await contents(), withAccess(replicated));
  });
});
