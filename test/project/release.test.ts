import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import {
  documentForRegistry,
  manifestForRegistry,
  packagesInOrder,
  repositoryOf,
} from '../../tools/release/pack.mjs';
import { publishedPackageNames, readText, rootDirectory } from '../support/checkout.js';

const url = 'https://git.example.org/someone/konsul';
const repository = { url, commit: 'abc' };
const packages = packagesInOrder();

test('the packages of the scope are published, each after those that it needs', () => {
  const names = packages.map(({ manifest }) => manifest.name);
  expect([...names].sort()).toEqual(publishedPackageNames().map((name) => `@konsul/${name}`));
  for (const [at, { manifest }] of packages.entries()) {
    expect(names.slice(at).filter((name) => name in (manifest.dependencies ?? {}))).toEqual([]);
  }
});

test('the repository is the one in which the workflow runs', () => {
  const env = { GITHUB_SERVER_URL: 'https://git.example.org', GITHUB_SHA: 'abc' };
  expect(repositoryOf({ ...env, GITHUB_REPOSITORY: 'someone/konsul' })).toEqual(repository);
  expect(() => repositoryOf(env)).toThrow('set GITHUB_REPOSITORY.');
});

test('publishing has no default registry', () => {
  const program = `${rootDirectory}tools/release/publish.mjs`;
  // Without a PATH the program finds no npm, whatever it tries.
  const options = { env: { PATH: '/nonexistent' }, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync(process.execPath, [program], options);
  expect(stderr).toContain('--registry URL');
  expect(status).toBe(1);
});

test('a link leads to the file or the folder in the released commit', () => {
  expect(documentForRegistry('packages/raft/README.md', repository)).toContain(
    `[The install guide](${url}/blob/abc/docs/guides/install.md)`,
  );
  expect(documentForRegistry('README.md', repository)).toContain(`(${url}/raw/abc/docs/images/`);
  expect(documentForRegistry('docs/README.md', repository)).toContain(`(${url}/tree/abc/docs/adr)`);
});

describe.each(packages)('$manifest.name', (one) => {
  test('has its metadata', () => {
    const manifest = manifestForRegistry(one, repository);
    expect(manifest).toMatchObject({
      description: expect.any(String),
      keywords: expect.arrayContaining(['konsul']),
      license: 'Apache-2.0',
      engines: { node: expect.any(String) },
      repository: { url: `git+${url}.git`, directory: one.folder },
      homepage: `${url}/tree/abc/${one.folder}#readme`,
      bugs: { url: `${url}/issues` },
    });
    expect(manifest).toHaveProperty('publishConfig', { access: 'public' });
    expect(readText(`${one.folder}/LICENSE`)).toBe(readText('LICENSE'));
  });

  test('has a README that installs it by name, and no relative links', () => {
    const readme = documentForRegistry(`${one.folder}/README.md`, repository);
    expect(readme).toContain(`\nnpm install ${one.manifest.name}\n`);
    expect(readme).not.toMatch(/install-into|\.\.\/my-service/);
    const changelog = documentForRegistry(`${one.folder}/CHANGELOG.md`, repository);
    expect((readme + changelog).match(/\]\((?!https?:|#).*/g)).toBeNull();
  });
});
