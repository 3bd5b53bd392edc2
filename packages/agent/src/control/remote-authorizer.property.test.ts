import { fc, test } from '@fast-check/vitest';
import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect } from 'vitest';
import { aclCommand } from '../../test/acl-arbitraries.js';
import { MemoryRequester } from '../../test/http/memory-requester.js';
import { encodeCommand } from '../../test/support/commands.js';
import { aclAuthorizer } from '../features/access/acl/authorizer.js';
import { anonymousToken, builtInPolicies } from '../features/access/acl/built-in.js';
import { tokenTable } from '../features/access/acl/table.js';
import { stateSchema } from '../features/state-machine.js';
import type { AclDemand } from '../request/access-rule.js';
import { treeOf } from '../store/state.js';
import { StateHolder } from '../store/state-holder.js';
import { RemoteAuthorizer } from './remote-authorizer.js';

const settings = { downPolicy: 'deny', defaultPolicy: 'deny', ttlMs: 1000 } as const;

const demands: readonly AclDemand[] = (['acl', 'key', 'node', 'operator', 'service'] as const)
  .flatMap((resource) => ['', 'a', 'web'].map((name) => ({ resource, name })))
  .flatMap((one) => (['read', 'write'] as const).map((access) => ({ ...one, access })));

test.prop([fc.array(aclCommand, { maxLength: 30 })], { numRuns: 50 })(
  'an agent without a state judges every token as the servers do',
  async (commands) => {
    const clock = new VirtualClock();
    const holder = new StateHolder(stateSchema);
    const builtIn = { policies: builtInPolicies, tokens: [anonymousToken] };
    for (const [at, command] of [
      { type: 'acl-built-ins', ...builtIn } as const,
      ...commands,
    ].entries())
      holder.apply(encodeCommand(command), at + 1);
    const datacenter = 'dc1';
    const state = () => holder.state;
    const wallMs = () => clock.wallMs();
    const server = aclAuthorizer({ ...settings, datacenter, state, wallMs });
    const client = new RemoteAuthorizer({
      requester: new MemoryRequester(clock, holder, server),
      datacenter,
      primaryDatacenter: datacenter,
      settings: () => settings,
      clock,
      logger: silentLogger,
    });
    const permissionsOf = async (authorizer: typeof server | typeof client, secret: string) => {
      try {
        const may = await authorizer.permissionsOf(secret);
        return { rights: demands.map(may), bearer: may.bearer };
      } catch (error) {
        return (error as Error).message;
      }
    };
    const tokens = treeOf(holder.state, tokenTable).entries();
    const secrets = Array.from(tokens, ({ value }) => value.secretId);
    for (const secret of ['', 'nobodys', ...secrets]) {
      expect(await permissionsOf(client, secret)).toEqual(await permissionsOf(server, secret));
    }
  },
);
