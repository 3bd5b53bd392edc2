import { describe, expect, it } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const EXACT = '/v1/connect/intentions/exact?source=web&destination=db';
const intention = {
  SourceName: 'web',
  DestinationName: 'db',
  Action: 'allow',
  Precedence: 9,
  Meta: { why: 'because' },
};

describe('intention', () => {
  it('create prints the new intention, and replaces an existing one only with -replace', async () => {
    const fresh = new FakeHost({
      [`GET ${EXACT}`]: { status: 404, text: '' },
      [`PUT ${EXACT}`]: true,
    });
    expect(await fresh.run('intention', 'create', '-deny', 'web', 'db')).toMatchObject({
      code: 0,
      stdout: 'Created: web => db (deny)\n',
    });
    const taken = (): FakeHost =>
      new FakeHost({ [`GET ${EXACT}`]: intention, [`PUT ${EXACT}`]: true });
    expect(await taken().run('intention', 'create', 'web', 'db')).toMatchObject({ code: 1 });
    const replaced = await taken().run('intention', 'create', '-replace', 'web', 'db');
    expect(replaced).toMatchObject({ code: 0, stdout: 'Created: web => db (allow)\n' });
  });

  it('create reads intentions from files', async () => {
    const host = new FakeHost({
      [`GET ${EXACT}`]: { status: 404, text: '' },
      [`PUT ${EXACT}`]: true,
    });
    const { SourceName, DestinationName } = intention;
    host.files['a.json'] = JSON.stringify({ SourceName, DestinationName, Action: 'deny' });
    const { stdout, sent } = await host.run('intention', 'create', '-file', 'a.json');
    expect([stdout, sent[1]?.body]).toEqual(['Created: web => db (deny)\n', '{"Action":"deny"}']);
    const refused = await host.run('intention', 'create', '-deny', '-file', 'a.json');
    expect(refused.stderr).toContain('-deny cannot be combined with -file');
  });

  it('get, list and match print intentions', async () => {
    const host = new FakeHost({
      [`GET ${EXACT}`]: intention,
      'GET /v1/connect/intentions': [intention],
      'GET /v1/connect/intentions/match?by=destination&name=db': { db: [intention] },
    });
    const { stdout } = await host.run('intention', 'get', 'web', 'db');
    expect(stdout).toMatch(
      /^Source: +web\nDestination: +db\nAction: +allow\nMeta\[why\]: +because\n$/,
    );
    host.out = '';
    await host.run('intention', 'list');
    expect(host.out).toMatch(/Source +Action +Destination +Precedence\n.*web +allow +db +9\n/);
    host.out = '';
    await host.run('intention', 'match', 'db');
    expect(host.out).toBe('web => db (allow)\n');
  });

  it.each([
    [true, 0, 'Allowed\n'],
    [false, 1, 'Denied\n'],
  ])('check answers %s by its exit code, too', async (Allowed, code, stdout) => {
    const path = 'GET /v1/connect/intentions/check?source=web&destination=db';
    const host = new FakeHost({ [path]: { Allowed } });
    expect(await host.run('intention', 'check', 'web', 'db')).toMatchObject({ code, stdout });
  });

  it('check ends with 2 if it has no answer, so that no script takes that for a denial', async () => {
    const path = 'GET /v1/connect/intentions/check?source=web&destination=db';
    const host = new FakeHost({ [path]: { status: 500, text: 'No cluster leader' } });
    for (const words of [['web', 'db'], ['web'], ['-bogus', 'web', 'db']]) {
      expect(await host.run('intention', 'check', ...words)).toMatchObject({ code: 2 });
    }
  });
});

describe('config', () => {
  it('write accepts HCL files, with blocks for single objects', async () => {
    const host = new FakeHost({
      'PUT /v1/config': {
        status: 200,
        text: 'true',
        headers: { 'x-konsul-no-effect': 'nothing acts on it' },
      },
    });
    host.files['web.hcl'] =
      'Kind = "service-router"\nName = "web"\nRoutes = [{ Match { HTTP { PathPrefix = "/a" } } }]\n';
    const { code, stdout, sent } = await host.run('config', 'write', 'web.hcl');
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: 'Config entry written: service-router/web\nNote: nothing acts on it\n',
    });
    expect(JSON.parse(String(sent[0]?.body))).toEqual({
      Kind: 'service-router',
      Name: 'web',
      Routes: [{ Match: { HTTP: { PathPrefix: '/a' } } }],
    });
  });

  it('read, list and delete need kind and name', async () => {
    const host = new FakeHost({
      'GET /v1/config/mesh/mesh': { Kind: 'mesh', Name: 'mesh' },
      'GET /v1/config/mesh': [{ Kind: 'mesh', Name: 'mesh' }],
      'DELETE /v1/config/mesh/mesh': {},
    });
    await host.run('config', 'read', '-kind=mesh', '-name=mesh');
    await host.run('config', 'list', '-kind=mesh');
    await host.run('config', 'delete', '-kind=mesh', '-name=mesh');
    expect(host.out).toBe(
      '{\n    "Kind": "mesh",\n    "Name": "mesh"\n}\nmesh\nConfig entry deleted: mesh/mesh\n',
    );
    expect(await host.run('config', 'read', '-kind=mesh')).toMatchObject({ code: 1 });
    host.files['mesh.hcl'] = 'Kind = "mesh"\n';
    host.out = '';
    await host.run('config', 'delete', '-filename=mesh.hcl');
    expect(host.out).toBe('Config entry deleted: mesh/mesh\n');
  });
});
