import { describe, expect, it } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const PATH = '/v1/connect/ca/configuration';
const config = { Provider: 'consul', Config: { LeafCertTTL: '72h' } };

describe('connect ca', () => {
  it('prints the configuration in a form that set-config accepts', async () => {
    const host = new FakeHost({ [`GET ${PATH}`]: config, [`PUT ${PATH}`]: '' });
    const { stdout } = await host.run('connect', 'ca', 'get-config');
    expect(JSON.parse(stdout)).toEqual(config);
    host.files['ca.json'] = stdout;
    const result = await host.run('connect', 'ca', 'set-config', '-config-file=ca.json');
    expect(result).toMatchObject({ code: 0, stdout: `${stdout}Configuration updated!\n` });
    expect(Buffer.from(result.sent[1]?.body ?? '').toString()).toBe(stdout);
  });

  it('rotates the root without changing the configuration', async () => {
    const host = new FakeHost({ [`GET ${PATH}`]: config, [`PUT ${PATH}?rotate=true`]: '' });
    const { code, sent } = await host.run('connect', 'ca', 'rotate');
    expect(code).toBe(0);
    expect(sent[1]?.body).toBe(JSON.stringify(config));
  });

  it('replaces a root that cannot cross-sign if the flag says so', async () => {
    const answers = {
      [`GET ${PATH}`]: config,
      [`PUT ${PATH}`]: '',
      [`PUT ${PATH}?rotate=true`]: '',
    };
    const host = new FakeHost(answers);
    host.files['ca.json'] = JSON.stringify(config);
    for (const words of [['rotate'], ['set-config', '-config-file=ca.json']]) {
      const { sent } = await host.run('connect', 'ca', ...words, '-force-without-cross-signing');
      const body = JSON.parse(Buffer.from(sent.at(-1)?.body ?? '').toString());
      expect(body).toEqual({ ...config, ForceWithoutCrossSigning: true });
    }
  });

  it.each([
    [[], 'The -config-file flag is required'],
    [['-config-file=none'], 'none cannot be read: ENOENT: none'],
  ])('set-config refuses %j', async (flags, text) => {
    const { code, stderr } = await new FakeHost().run('connect', 'ca', 'set-config', ...flags);
    expect(code).toBe(1);
    expect(stderr).toContain(text);
  });
});
