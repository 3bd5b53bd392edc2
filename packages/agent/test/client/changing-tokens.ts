import type { Scenario } from '../federation/simulated-calls.js';

const RULES = ['key_prefix', 'service_prefix', 'session_prefix']
  .map((kind) => `${kind} "" { policy = "write" }`)
  .concat('node_prefix "" { policy = "read" }')
  .join('\n');

/** The token of an application, which an operator replaces. */
export interface ChangingToken {
  readonly current: () => string;
  /** Deletes the token. The new one is in place `gapMs` later, or before if that is negative. */
  replace(gapMs: number): Promise<void>;
  revoke(): Promise<void>;
}

export async function changingToken({ dc1, federation }: Scenario): Promise<ChangingToken> {
  await dc1.ok('PUT acl/policy', { Name: 'app', Rules: RULES });
  const create = () =>
    dc1.ok<{ AccessorID: string; SecretID: string }>('PUT acl/token', {
      Policies: [{ Name: 'app' }],
    });
  let token = await create();
  const revoke = async ({ AccessorID } = token): Promise<void> =>
    void (await dc1.ok(`DELETE acl/token/${AccessorID}`));
  return {
    current: () => token.SecretID,
    revoke: () => revoke(),
    async replace(gapMs) {
      const [old, next] = [token, await create()];
      if (gapMs < 0) token = next;
      else await revoke(old);
      await federation.sleep(Math.abs(gapMs));
      if (gapMs < 0) await revoke(old);
      else token = next;
    },
  };
}
