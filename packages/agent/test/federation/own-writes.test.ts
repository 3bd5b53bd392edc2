import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ServerParts } from '../../src/cluster/server-half.js';
import { globalLogOf } from '../../src/features/federation/server/federation-server.js';
import type { GlobalWriteReceipt } from '../../src/request/server-role.js';
import { FederatedDatacenters } from '../support/federated-datacenters.js';

let both: FederatedDatacenters;

beforeEach(async () => {
  const closed = { defaultPolicy: 'deny' } as const;
  both = await new FederatedDatacenters({ dc1: closed, dc2: closed }).start();
});
afterEach(() => both.stop());

/** Writes without a token, as the certificate authority, logins and the ACL bootstrap do. */
function writeAt(datacenter: 'dc1' | 'dc2'): Promise<GlobalWriteReceipt> {
  const site = both.of(datacenter);
  const log = globalLogOf({ ...site, use: () => site } as unknown as ServerParts);
  return log.writeGlobally([{ type: 'set', key: 'global/a', kind: 0, value: new Uint8Array(8) }]);
}

test("the primary's leader writes global data without a token", async () => {
  await expect(writeAt('dc1')).resolves.toMatchObject({ isDone: true });
});

test('a server that has lost the leadership reports that, and no missing permission', async () => {
  both.of('dc1').federation.end();
  await expect(writeAt('dc1')).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test('a leader outside the primary names the primary, and no missing permission', async () => {
  await expect(writeAt('dc2')).rejects.toThrow('[NOT_READY] "dc1" has become the primary');
});
