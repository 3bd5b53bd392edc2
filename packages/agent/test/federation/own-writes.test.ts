import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ServerParts } from '../../src/cluster/server-half.js';
import { globalLogOf } from '../../src/features/federation/server/federation-server.js';
import { kvApply } from '../../src/features/kv/endpoints.js';
import type { Committed } from '../../src/request/global-rule.js';
import { FederatedDatacenters } from '../support/federated-datacenters.js';

let both: FederatedDatacenters;

beforeEach(async () => {
  const closed = { defaultPolicy: 'deny' } as const;
  both = await new FederatedDatacenters({ dc1: closed, dc2: closed }).start();
});
afterEach(() => both.stop());

/** Writes without a token, as the certificate authority, logins and the ACL bootstrap do. */
function writeAt(datacenter: 'dc1' | 'dc2'): Promise<Committed> {
  const site = both.of(datacenter);
  const log = globalLogOf({ ...site, use: () => site } as unknown as ServerParts);
  return log.writeGlobally(kvApply, {
    type: 'kv-set',
    key: 'global/a',
    flags: 0n,
    value: new Uint8Array(1),
  });
}

test("the primary's leader writes global data without a token", async () => {
  await expect(writeAt('dc1')).resolves.toMatchObject({ answer: true });
});

test('a server that has lost the leadership reports that, and no missing permission', async () => {
  both.of('dc1').federation.end();
  await expect(writeAt('dc1')).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('a leader outside the primary names the primary, and no missing permission', async () => {
  await expect(writeAt('dc2')).rejects.toThrow('[NOT_READY] "dc1" has become the primary');
});
