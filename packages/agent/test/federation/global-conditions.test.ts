import { describe, expect, test } from 'vitest';
import { inFederation, WRITE_PATHS } from './simulated-calls.js';

describe.each(WRITE_PATHS)('on the %s path', (writePath) => {
  test('a write of a config entry whose condition fails answers false in a federation', () =>
    inFederation({ path: writePath }, async ({ dc1, dc2 }) => {
      for (const [at, caller] of [dc1, dc2].entries()) {
        const Name = `web${at}`;
        const path = `config/service-defaults/${Name}`;
        const put = (cas: number, Protocol: string): Promise<boolean> =>
          caller.ok(`PUT config?cas=${cas}`, { Kind: 'service-defaults', Name, Protocol });
        const read = () => caller.ok<{ ModifyIndex: number }>(`GET ${path}`);

        expect([await put(1, 'tcp'), await put(0, 'http'), await put(0, 'tcp')]).toEqual([
          false,
          true,
          false,
        ]);
        const { ModifyIndex } = await read();
        expect(await put(ModifyIndex + 1, 'tcp')).toBe(false);
        expect(await caller.ok(`DELETE ${path}?cas=${ModifyIndex + 1}`)).toBe(false);
        expect(await read()).toMatchObject({ Protocol: 'http', ModifyIndex });

        expect(await put(ModifyIndex, 'grpc')).toBe(true);
        expect(await caller.ok(`DELETE ${path}?cas=${(await read()).ModifyIndex}`)).toBe(true);
        expect(await caller.ask(`GET ${path}`)).toMatchObject({ status: 404 });
      }
    }));

  test('of several callers that create the same intention, one succeeds in a federation', () =>
    inFederation({ path: writePath }, async ({ dc1 }) => {
      const create = (source: string): Promise<boolean> =>
        dc1.ok(`PUT connect/intentions/exact?source=${source}&destination=db&cas=0`, {
          Action: 'deny',
        });
      const sources = ['a', 'a', 'a', 'b', 'c', 'd'];
      const answers = await Promise.all(sources.map(create));
      expect(sources.filter((_, at) => answers[at])).toEqual(['a', 'b', 'c', 'd']);
      const stored = await dc1.ok<{ SourceName: string }[]>('GET connect/intentions');
      expect(stored.map(({ SourceName }) => SourceName).sort()).toEqual(['a', 'b', 'c', 'd']);
    }));

  test('a change that has no effect on an outdated copy is written all the same', () =>
    inFederation({ path: writePath }, async ({ federation, dc1, dc2, whileDc2Lags }) => {
      const defaults = (Name: string, Protocol: string) => ({
        Kind: 'service-defaults',
        Name,
        Protocol,
      });
      const intention = 'connect/intentions/exact?source=web&destination=db';
      await dc2.ok('PUT config', defaults('web', 'http'));
      const changes = await whileDc2Lags(async () => {
        for (const name of ['web', 'api']) await dc1.ok('PUT config', defaults(name, 'tcp'));
        await dc1.ok(`PUT ${intention}`, { Action: 'allow' });
        const sent = [
          dc2.ok('PUT config', defaults('web', 'http')),
          dc2.ok('DELETE config/service-defaults/api'),
          dc2.ok(`DELETE ${intention}`),
        ];
        await federation.sleep(200);
        return sent;
      });
      await Promise.all(changes);
      expect(await dc1.ok('GET config/service-defaults')).toMatchObject([defaults('web', 'http')]);
      expect(await dc1.intentions('db')).toEqual({});
    }));
});
