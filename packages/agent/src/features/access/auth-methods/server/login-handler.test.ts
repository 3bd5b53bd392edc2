import { hostOutputs, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { RequestError } from '../../../../request/request-error.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { LoginHandler, type LoginHandlerOptions } from './login-handler.js';

test('only logins in progress count against the limit, and failed ones free their places', async () => {
  const handler = new LoginHandler({
    ...hostOutputs({ logger: silentLogger }),
    holder: new StateHolder(stateSchema),
    clock: new VirtualClock(),
    fetch: () => expect.unreachable(),
  } as unknown as LoginHandlerOptions);
  const login = (): Promise<unknown> =>
    handler
      .login({ authMethod: 'unknown', bearerToken: '', meta: {} } as never)
      .catch(({ code }: RequestError) => code);
  for (const _round of [1, 2]) {
    const codes = await Promise.all(Array.from({ length: 65 }, login));
    expect(codes).toEqual([...Array(64).fill('DENIED'), 'RATE_LIMITED']);
  }
});
