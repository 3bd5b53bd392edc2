import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeDisk, silentLogger } from '@konsul/runtime';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { BootstrapResult } from '../../src/features/acl/bootstrap-commands.js';
import { emptyToken, managementPolicy } from '../../src/features/acl/built-in.js';
import { aclReplication, policyList } from '../../src/features/acl/endpoints.js';
import { bootstrap } from '../../src/features/acl/server/acl-bootstrap.js';
import { policyCreate } from '../../src/features/acl/write-endpoints.js';
import { FederatedDatacenters, ROOT } from '../support/federated-datacenters.js';

let both: FederatedDatacenters;
let dataDirectory: string;

beforeAll(async () => {
  dataDirectory = await mkdtemp(join(tmpdir(), 'konsul-first-token-'));
  const closed = { defaultPolicy: 'deny' } as const;
  both = await new FederatedDatacenters({ dc1: closed, dc2: closed }).start();
});
afterAll(async () => {
  both.stop();
  await rm(dataDirectory, { recursive: true, force: true });
});

test('the number for another first token can be used once, also in a federation', async () => {
  const { holder, federation } = both.of('dc1');
  let isLeading = true;
  const ask = (digit: string): Promise<BootstrapResult> => {
    const [accessorId = '', secretId = ''] = ['a', 'b'].map(
      (kind) => `${digit.repeat(8)}-1111-4111-8111-${kind.repeat(12)}`,
    );
    const policies = [{ id: managementPolicy.id, name: '' }];
    const options = {
      datacenter: 'dc1',
      primaryDatacenter: undefined,
      disk: nodeDisk,
      dataDirectory,
      holder,
      consensus: {
        propose: async (entry: Uint8Array) => {
          if (!isLeading) throw new Error('No cluster leader');
          return holder.apply(entry, holder.appliedIndex + 1);
        },
      },
      writeGlobally: federation.requests.writeOwn.bind(federation.requests),
      logger: silentLogger,
    };
    return bootstrap(options, { ...emptyToken, accessorId, secretId, policies });
  };
  const { token, resetIndex } = await ask('1');
  expect(token).toBeUndefined();
  const file = join(dataDirectory, 'acl-bootstrap-reset');
  await writeFile(file, String(resetIndex));
  expect((await ask('2')).token).toBeDefined();
  await writeFile(file, String(resetIndex));
  await expect(ask('3')).rejects.toThrow(/^\[INTERNAL\] Invalid bootstrap reset index/);

  // The caller gets a token that was written, even if the leadership is lost right afterwards.
  await rm(file);
  await writeFile(file, String((await ask('4')).resetIndex));
  isLeading = false;
  expect((await ask('5')).token).toBeDefined();
});

test("a datacenter reports the primary's index up to which it has policies and tokens", async () => {
  const [first, second] = [both.of('dc1').path, both.of('dc2').path];
  const policy = { name: 'new', description: '', rules: '', datacenters: [] };
  const created = { ...policy, id: '99999999-9999-4999-8999-999999999999' };
  const { heldIndex: before } = await second.serve(aclReplication, {});
  await first.write(policyCreate, created, { token: ROOT });
  const { index } = await first.read(policyList, { id: '', name: '' }, { token: ROOT });
  expect(before).toBeLessThan(index);
  await both.level();
  expect((await second.serve(aclReplication, {})).heldIndex).toBeGreaterThanOrEqual(index);
});

test('a datacenter that may not join gets an error that names the token without the right', async () => {
  const closed = { defaultPolicy: 'deny' } as const;
  const others = new FederatedDatacenters({ dc1: closed, dc2: closed });
  others.replicationToken = '';
  try {
    await expect(others.start()).rejects.toThrow(
      /the other datacenter refuses: .*'acl:write'.*; the token acl\.tokens\.replication of the servers/,
    );
  } finally {
    others.stop();
  }
});
