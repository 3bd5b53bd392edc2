// The ways of `docs/guides/lost-hub.md`, with security files. `SPOKES` and `SIM_SEEDS` enlarge the runs.
import { describe, expect, test } from 'vitest';
import { blocksOf, LostHubScene } from './lost-hub-scene.js';
import { SecuredSites } from './secured-sites.js';

const SPOKE_COUNT = Number(process.env['SPOKES'] ?? 3);
const HUB_SERVER_COUNT = process.env['SPOKES'] === undefined ? 1 : 3;
/** A seed takes over a minute, so `npm run sim` plays only a few. */
const SEEDS = [1, 2, 3, 4].slice(0, Number(process.env['SIM_SEEDS'] ?? 1));
const VOTER_COUNT_MAX = 7;
const RUN_MS_MAX = 3_600_000;
/** The time until the operator begins. */
const OUTAGE_MS = 20_000;
const PREPARED_AREA = 'area { peer_datacenter = "standby" }\n';
const FAILOVER = 'global_data { automatic_failover = true }\n';

interface Way {
  readonly spokeCount?: number;
  readonly hubServerCount?: number;
  /** Adds to the files of a hub whose spokes dial it, before any server starts. */
  readonly prepare?: (scene: LostHubScene) => void;
  readonly hasRunningStandby?: boolean;
  readonly hasElections?: boolean;
  /** Default true. */
  readonly hasBackup?: boolean;
  /** The primary at the end. Default `hub`. */
  readonly successor?: string;
  readonly follow: (scene: LostHubScene) => Promise<void>;
}

function relaying(peers: readonly string[]): string {
  return `area { peer_datacenter = ${JSON.stringify(peers)}, relay_to = ["*"] }\n`;
}

function dialling(sites: SecuredSites, peer: string, more = ''): string {
  const addresses = JSON.stringify(sites.site(peer).addresses);
  return `area { peer_datacenter = "${peer}", retry_join = ${addresses}\n${more} }\n`;
}

async function createScene(seed: number, way: Way): Promise<LostHubScene> {
  const { spokeCount = SPOKE_COUNT, hubServerCount = HUB_SERVER_COUNT } = way;
  const spokes = Array.from(
    { length: spokeCount },
    (_, at) => ['east', 'west'][at] ?? `site${at + 1}`,
  );
  const ofSpokes = Object.fromEntries(spokes.map((name) => [name, 1]));
  const sites = await SecuredSites.create(seed, { hub: hubServerCount, standby: 1, ...ofSpokes });
  const scene = new LostHubScene(sites, spokes);
  sites.site('hub').hcl = relaying(spokes);
  for (const name of spokes) sites.site(name).hcl = dialling(sites, 'hub');
  for (const name of way.hasElections ? ['hub', ...spokes] : []) sites.site(name).hcl += FAILOVER;
  way.prepare?.(scene);
  return scene;
}

/** @returns the datacenters at which commands were typed. */
async function play(seed: number, way: Way): Promise<readonly string[]> {
  const { hasBackup = true, successor = 'hub' } = way;
  const scene = await createScene(seed, way);
  const { sites, spokes } = scene;
  const run = async (): Promise<void> => {
    for (const name of ['hub', ...(way.hasRunningStandby ? ['standby'] : []), ...spokes])
      sites.start(name);
    await scene.untilInSync(sites.running);
    if (way.hasElections) await untilAllVote(scene);
    await loseHub(scene, seed % 2 === 0);
    await scene.underWrites(async () => {
      await sites.sleep(OUTAGE_MS);
      for (const name of ['hub', 'standby'])
        sites.site(name).security['management_token'] = sites.token;
      await way.follow(scene);
    });
    await scene.expectRecovered(successor);
    expect((await scene.ask('east', `GET kv/local?dc=${successor}`)) !== undefined).toBe(hasBackup);
  };
  await sites.world.complete(run(), RUN_MS_MAX);
  return [...scene.typedAt];
}

async function untilAllVote(scene: LostHubScene): Promise<void> {
  const voterCount = Math.min(scene.spokes.length + 1, VOTER_COUNT_MAX);
  await scene.until(
    'the datacenters vote',
    async () => (await scene.statusAt('hub'))?.Election?.Voters.length === voterCount,
  );
}

/**
 * The backup lacks the last writes, and so do the absent spokes.
 *
 * @param isDeletedEarly whether those know that the bootstrap token was replaced.
 */
async function loseHub(scene: LostHubScene, isDeletedEarly: boolean): Promise<void> {
  const { sites } = scene;
  expect(await scene.ask('hub', 'PUT kv/local')).toBeDefined();
  if (isDeletedEarly) await scene.replaceBootstrapToken();
  const backup = await sites.terminal.run(sites.serverOf('hub'), 'backup create -file=hub.tgz');
  expect(backup.code, backup.output).toBe(0);
  await sites.sleep(2000);
  for (const name of scene.absent) sites.stop(name);
  if (!isDeletedEarly) await scene.replaceBootstrapToken();
  for (const name of scene.living) expect(await scene.writeAt(name)).toBe(true);
  sites.destroy('hub');
}

async function startEmptyHub(scene: LostHubScene): Promise<void> {
  scene.sites.start('hub');
  await scene.until('the hub knows of its loss', async () =>
    (await scene.causesAt('hub'))?.includes('global-data-lost'),
  );
}

async function untilWritesWork(scene: LostHubScene): Promise<void> {
  await scene.until('global writes work', () => scene.writeAt('east'));
}

function returnAbsent({ sites, absent }: LostHubScene): void {
  for (const name of absent) sites.restart(name);
}

/** The absent spokes stay down until global writes work at the hub. */
async function movePrimaryBack(scene: LostHubScene): Promise<void> {
  const [list, move, reconcile] = blocksOf('Move the primary back');
  await scene.typeAll([list, move]);
  await untilWritesWork(scene);
  returnAbsent(scene);
  await scene.type(reconcile);
}

function linkStandby({ sites, spokes }: LostHubScene): void {
  sites.site('hub').hcl = relaying([...spokes, 'standby']);
  sites.site('standby').hcl = relaying(spokes) + dialling(sites, 'hub', 'relay_to = ["*"]');
  for (const name of spokes) sites.site(name).hcl += dialling(sites, 'standby');
}

function prepareNewName({ sites, spokes }: LostHubScene): void {
  for (const name of spokes) sites.site(name).hcl += PREPARED_AREA;
  const areas = spokes.map((name) => dialling(sites, name, 'relay_to = ["*"]'));
  sites.site('standby').hcl = `primary_datacenter = "east"\n${areas.join('')}`;
}

describe.each(SEEDS)('seed %i', { timeout: 100_000 * SPOKE_COUNT }, (seed) => {
  const [restore, list, promote, reconcile] = blocksOf('Rebuild the hub');

  test('the hub is rebuilt from a backup', async () => {
    const typedAt = await play(seed, {
      hubServerCount: 3,
      async follow(scene) {
        await startEmptyHub(scene);
        await scene.typeAll([restore, list, promote]);
        await untilWritesWork(scene);
        returnAbsent(scene);
        await scene.type(reconcile);
      },
    });
    expect(typedAt).toEqual(['hub']);
  });

  test('the hub is rebuilt with automatic failover', async () => {
    const typedAt = await play(seed, {
      spokeCount: Math.max(SPOKE_COUNT, 4),
      hasElections: true,
      async follow(scene) {
        await startEmptyHub(scene);
        await scene.type(restore);
        await movePrimaryBack(scene);
      },
    });
    expect(typedAt).toEqual(['hub']);
  });

  test('the rebuilt hub waits for a missing voter', () =>
    play(seed, {
      spokeCount: 2,
      hasElections: true,
      async follow(scene) {
        await startEmptyHub(scene);
        await scene.type(restore);
        await scene.sites.sleep(10_000);
        const { sites } = scene;
        // The operator's token is newer than the backup, and the hub must not refuse it.
        expect(
          await sites.terminal.run(sites.serverOf('east'), 'datacenter promote -yes'),
        ).toMatchObject({ code: 1, output: expect.stringMatching(/refused: no majority/) });
        returnAbsent(scene);
        await movePrimaryBack(scene);
      },
    }));

  test('the hub is rebuilt without a backup', () =>
    play(seed, {
      hasBackup: false,
      async follow(scene) {
        await startEmptyHub(scene);
        await scene.typeAll(blocksOf('Without a backup'));
        await movePrimaryBack(scene);
      },
    }));

  test.each(['a backup', 'none'])('a standby takes over, and the hub has %s', async (backup) => {
    const [takeOver, look, withBackup, without] = blocksOf('Promote a running standby');
    const hasBackup = backup !== 'none';
    const typedAt = await play(seed, {
      hasRunningStandby: true,
      hasBackup,
      prepare: linkStandby,
      async follow(scene) {
        expect(await scene.ask('west', 'GET catalog/nodes?dc=east')).toBeDefined();
        await scene.type(takeOver);
        await untilWritesWork(scene);
        await startEmptyHub(scene);
        await scene.typeAll([look, hasBackup ? withBackup : without]);
        await movePrimaryBack(scene);
      },
    });
    expect(typedAt).toEqual(['standby', 'hub']);
  });

  test('a hub starts under a new name', async () => {
    const blocks = blocksOf('Start a hub under a new name');
    await play(seed, {
      successor: 'standby',
      prepare: prepareNewName,
      async follow(scene) {
        scene.sites.start('standby');
        await scene.typeAll(blocks.slice(0, -1));
        returnAbsent(scene);
        await scene.untilInSync(scene.spokes);
        for (const name of scene.spokes) {
          scene.sites.site(name).hcl = PREPARED_AREA;
          await scene.type(blocks.at(-1), name);
        }
      },
    });
  });

  test('a hub starts under a new name with automatic failover', () =>
    play(seed, {
      spokeCount: 4,
      hasElections: true,
      successor: 'standby',
      prepare(scene) {
        prepareNewName(scene);
        scene.sites.site('standby').hcl += FAILOVER;
      },
      async follow(scene) {
        scene.sites.start('standby');
        await scene.typeAll(blocksOf('A new name with automatic failover'));
        returnAbsent(scene);
      },
    }));
});
