// The bootstrap token of a simulated federation is also its replication token, as with security files.
import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { signerOf } from '../../src/features/mesh/authority/trusted-roots.js';
import type { FederationOptions } from '../../src/testing/index.js';
import { type DatacenterCalls, inFederation, WRITE_PATHS } from '../federation/simulated-calls.js';
import type { PathOptions } from '../support/write-paths.js';
import { withBackup } from './backup-commands.js';
import { type Elected, electedOf, VOTER } from './elected-federation.js';
import { destroy } from './emptied-datacenters.js';

const NEXT = '77777777-0000-4000-8000-000000000002';
const AGENT_TOKENS = ['agent', 'dns'];
const MANAGER = { Policies: [{ Name: 'global-management' }] };
const ALL = ['dc1', 'dc2', 'dc3'];
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);
/** Three rounds of the leader's upkeep. */
const UPKEEP_MS = 35_000;

interface Scene extends Elected {
  /** The bootstrap token, as it was read before any deletion. */
  readonly bootstrap: api.AclToken;
  readonly path: string;
  /** Calls with another management token. */
  manager(datacenter: string): DatacenterCalls;
  expectRefused(...datacenters: readonly string[]): Promise<void>;
}

function withSecondManager(
  options: Partial<PathOptions>,
  play: (scene: Scene) => Promise<void>,
): Promise<void> {
  return inFederation(options, async (scenario) => {
    const elected = electedOf(scenario);
    const { federation, dc1, at, inSync } = elected;
    const bootstrap = await dc1.ok<api.AclToken>('GET acl/token/self');
    await dc1.ok('PUT acl/token', { SecretID: NEXT, ...MANAGER });
    await inSync();
    for (const agent of federation.agents) {
      for (const use of AGENT_TOKENS)
        await agent.request('PUT', `/v1/agent/token/${use}`, { body: { Token: NEXT } });
    }
    await play({
      ...elected,
      bootstrap,
      path: `acl/token/${bootstrap.AccessorID}`,
      manager: (datacenter) => at(datacenter).as(NEXT),
      async expectRefused(...datacenters) {
        for (const name of federation.namesIn(...datacenters)) {
          for (const path of ['/v1/acl/token/self', '/v1/kv/a', '/v1/agent/self']) {
            const { status, text } = await federation.agent(name).request('GET', path);
            expect([name, path, status, text]).toEqual([
              name,
              path,
              403,
              expect.stringMatching(/ACL not found$/),
            ]);
          }
        }
      },
    });
  });
}

async function untilPrimary({ until, manager }: Scene, ...names: readonly string[]): Promise<void> {
  await until(async () => {
    const answers = await Promise.all(
      names.map((name) => manager(name).ask('GET operator/federation')),
    );
    const isOpen = (status: api.FederationStatus): boolean => status.State === 'open';
    return answers.some((one) => one.status === 200 && isOpen(one.json() as api.FederationStatus));
  });
}

async function untilSigning({ until, manager }: Scene, ...names: readonly string[]): Promise<void> {
  const { ActiveRootID } = await manager(names[0]!).ok<api.CaRootList>('GET connect/ca/roots');
  for (const name of names)
    await until(async () => signerOf(await manager(name).state())?.rootId === ActiveRootID);
}

describe('a deleted bootstrap token', () => {
  test.each(WRITE_PATHS)('stays deleted, and no request shows it (%s)', (writePath) =>
    withSecondManager({ path: writePath, clientCount: 1 }, async (scene) => {
      const { federation, manager, bootstrap, path } = scene;
      const { ModifyIndex } = await manager('dc2').ok<api.AclToken>(`GET ${path}`);
      expect(await manager('dc2').ok(`DELETE ${path}`)).toBe(true);
      await federation.sleep(UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
      for (const dc of [manager('dc1'), manager('dc2')]) {
        const list = (await dc.ask('GET acl/tokens')).text;
        expect(list).toContain(NEXT);
        expect(list).not.toContain(bootstrap.SecretID);
        for (const line of [`GET ${path}`, `GET ${path}?expanded`, `PUT ${path}/clone`])
          expect((await dc.ask(line)).status, line).toBe(404);
        expect((await dc.ask(`DELETE ${path}`)).status).toBe(404);
        expect((await dc.ask(`PUT ${path}`, MANAGER)).text).toContain('Cannot find token');
        expect((await dc.ask(`PUT ${path}?cas=${ModifyIndex}`, MANAGER)).status).not.toBe(200);
      }
      await federation.sleep(UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
    }),
  );

  test('stays deleted under a new leader, also if it was renamed, and callers are allowed by default', () => {
    const config = (): string => 'acl { default_policy = "allow" }';
    return withSecondManager({ serverCount: 3, config }, async (scene) => {
      const { federation, manager, path, crash } = scene;
      await manager('dc1').ok(`PUT ${path}`, { Description: 'root', ...MANAGER });
      await manager('dc1').ok(`DELETE ${path}`);
      crash('dc1')();
      await federation.sleep(UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
    });
  });

  test.each(['Initial Management Token', 'Master Token'])(
    'stays deleted if the datacenter that deletes it is configured with another (%s)',
    (Description) => {
      const config: FederationOptions['config'] = ({ datacenter }) =>
        datacenter === 'dc2' ? `acl { tokens { initial_management = "${NEXT}" } }` : '';
      return withSecondManager({ config }, async (scene) => {
        await scene.manager('dc2').ok(`PUT ${scene.path}`, { Description, ...MANAGER });
        await scene.manager('dc2').ok(`DELETE ${scene.path}`);
        await scene.federation.sleep(UPKEEP_MS);
        await scene.expectRefused('dc1', 'dc2');
      });
    },
  );

  test.each(SEEDS)('is not brought back by an update at the same moment (seed %i)', (seed) =>
    withSecondManager({ seed, serverCount: 3 }, async (scene) => {
      const { federation, manager, path } = scene;
      const dc = manager(seed % 2 === 1 ? 'dc2' : 'dc1');
      const body = { Description: 'Initial Management Token', ...MANAGER };
      await Promise.all([dc.ok(`DELETE ${path}`), dc.ask(`PUT ${path}`, body)]);
      await federation.sleep(UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
    }),
  );

  test('is not brought back by a secondary that has yet to learn of the deletion', () =>
    withSecondManager({}, async (scene) => {
      const { federation, manager, path, whileDc2Lags } = scene;
      const [update] = await whileDc2Lags(async () => {
        await manager('dc1').ok(`DELETE ${path}`);
        const sent = manager('dc2').ask(`PUT ${path}`, MANAGER);
        await federation.sleep(500);
        return [sent];
      });
      expect((await update)?.text).toContain('Cannot find token');
      await federation.sleep(UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
    }));

  test('is deleted everywhere when the old primary that alone has deleted it returns', () =>
    withSecondManager({}, async (scene) => {
      const { federation, manager, path, cutOff } = scene;
      const heal = cutOff('dc1');
      await manager('dc1').ok(`DELETE ${path}`);
      await federation.sleep(UPKEEP_MS);
      await manager('dc2').ok('PUT operator/federation/promote?epoch=1');
      await federation.sleep(2000);
      const { State } = await manager('dc2').ok<api.FederationStatus>('GET operator/federation');
      if (State !== 'open')
        await manager('dc2').ok('PUT operator/federation/promote?epoch=1&without=silent');
      heal();
      await federation.sleep(3 * UPKEEP_MS);
      await scene.expectRefused('dc1', 'dc2');
    }));

  test('comes back from a backup only if it is named', () =>
    withSecondManager({}, async (scene) => {
      const { federation, manager, path, bootstrap, dc1 } = scene;
      const before = (await dc1.ask('GET snapshot')).bytes;
      await manager('dc1').ok(`DELETE ${path}`);
      const after = (await manager('dc1').ask('GET snapshot')).bytes;
      const restore = (bytes: Uint8Array, flags: string) => {
        const line = `backup restore -token=${NEXT} ${flags} -yes dc1.tgz`;
        return withBackup(federation, { at: 'dc1', bytes, line });
      };
      const { stdout } = await restore(after, '-global=all -overwrite');
      expect(stdout).not.toContain(bootstrap.AccessorID);
      await restore(before, '-global=all -overwrite');
      await scene.expectRefused('dc1');
      const named = await restore(before, `-global=acl-token/${bootstrap.AccessorID}`);
      expect(named).toMatchObject({ code: 0 });
      await dc1.ok('GET acl/tokens');
    }));

  test('is reported by each server whose configuration names it, and by no other', () => {
    const config: FederationOptions['config'] = ({ name }) =>
      name === 'dc2-server2' ? `acl { tokens { initial_management = "${NEXT}" } }` : '';
    return withSecondManager({ serverCount: 3, config }, async (scene) => {
      const { federation, manager, path, bootstrap } = scene;
      const explanation = async () =>
        JSON.stringify(await manager('dc2').ok('GET internal/explain/dc2'));
      expect(await explanation()).not.toContain('bootstrap-token-deleted');
      await manager('dc1').ok(`DELETE ${path}`);
      await federation.sleep(UPKEEP_MS);
      const text = await explanation();
      expect(text).toContain('bootstrap-token-deleted');
      expect(text).not.toContain(bootstrap.SecretID);
      const isWarned = (name: string): boolean =>
        text.includes(`${name} is configured with a deleted bootstrap token`);
      expect(federation.namesIn('dc2').map(isWarned)).toEqual([true, false, true]);
      await manager('dc1').ok(`PUT global/undo/acl-token/${bootstrap.AccessorID}`);
      await federation.sleep(UPKEEP_MS);
      expect(await explanation()).not.toContain('bootstrap-token-deleted');
    });
  });
});

test('any other management token is deleted without a trace, so its secret can be used again', () =>
  withSecondManager({}, async ({ dc1, manager }) => {
    const { AccessorID } = await manager('dc1').ok<api.AclToken>('GET acl/token/self');
    await dc1.ok(`DELETE acl/token/${AccessorID}`);
    await dc1.ok('PUT acl/token', { SecretID: NEXT, ...MANAGER });
  }));

test.each(SEEDS)(
  'after the deletion, the CA rotates, a datacenter joins, and the primary is lost (seed %i)',
  (seed) => {
    const config = (): string => `${VOTER}\nconnect { enabled = true }`;
    const options = { seed, datacenters: [...ALL, 'dc4'], config };
    return withSecondManager(options, async (scene) => {
      const { federation, manager, path, until, at, crash } = scene;
      await scene.untilVoters(...federation.datacenters);
      const { Epoch } = await manager('dc1').ok<api.FederationStatus>('GET operator/federation');
      await manager('dc1').ok(`PUT operator/federation/remove?name=dc4&epoch=${Epoch}`);
      const startEmpty = await destroy(scene, 'dc4');
      await manager('dc1').ok(`DELETE ${path}`);

      await manager('dc1').ok('PUT connect/ca/configuration?rotate', { Config: {} });
      await untilSigning(scene, ...ALL);

      await startEmpty();
      await until(async () =>
        (await manager('dc4').ask('GET kv/a')).text.includes('set-agent-token replication'),
      );
      await at('dc4').ok('PUT agent/token/replication', { Token: NEXT });
      await until(async () => (await manager('dc4').ask('PUT kv/global/a', 'a')).status === 200);
      await untilSigning(scene, 'dc1', 'dc4');
      await federation.sleep(UPKEEP_MS);

      crash('dc1');
      await untilPrimary(scene, 'dc2', 'dc3', 'dc4');
      await federation.sleep(UPKEEP_MS);
      await manager('dc3').ok('PUT kv/global/b', 'b');
      expect(await manager('dc2').key('global/a')).toMatchObject({ value: 'a' });
      await scene.expectRefused('dc2', 'dc3', 'dc4');
    });
  },
);
