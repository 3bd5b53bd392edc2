import { expect, test } from 'vitest';
import { filesWithVersion, isVersion } from '../../tools/release/versions.mjs';
import {
  publishedPackageNames,
  readManifest,
  readText,
  rootDirectory,
} from '../support/checkout.js';

const { version } = readManifest('.');

test("every file names the version of the root's package.json", () => {
  expect([...filesWithVersion(rootDirectory, version).keys()], 'npm run set-version').toEqual([]);
});

test.each(publishedPackageNames())('the changelog of %s begins with this version', (name) => {
  expect(/^## (.+)$/m.exec(readText(`packages/${name}/CHANGELOG.md`))?.[1]).toBe(version);
});

// npm enforces the range of an optional peer, too, even in a program that never loads it.
test('no package restricts the version of a peer', () => {
  for (const folder of ['.', ...publishedPackageNames().map((name) => `packages/${name}`)]) {
    const peers = Object.entries(readManifest(folder).peerDependencies ?? {});
    expect(
      peers.filter(([, range]) => range !== '*'),
      folder,
    ).toEqual([]);
  }
});

test('a new version reaches manifests, lock file, guides and deployments, and nothing else', () => {
  const changed = filesWithVersion(rootDirectory, '7.8.9-rc.1');
  expect(JSON.parse(changed.get('packages/serf/package.json') ?? '')).toMatchObject({
    version: '7.8.9-rc.1',
    dependencies: { '@konsul/swim': '7.8.9-rc.1' },
    devDependencies: { '@konsul/simulation': '7.8.9-rc.1' },
  });
  expect(JSON.parse(changed.get('package-lock.json') ?? '')).toMatchObject({
    version: '7.8.9-rc.1',
    packages: {
      '': { version: '7.8.9-rc.1' },
      examples: { version: '0.0.0', dependencies: { '@konsul/raft': '7.8.9-rc.1' } },
      'node_modules/zod': JSON.parse(readText('package-lock.json')).packages['node_modules/zod'],
    },
  });
  expect(JSON.parse(changed.get('docs/openapi.json') ?? '').info.version).toBe('7.8.9-rc.1');
  expect(changed.get('docs/guides/install.md')).toContain('./konsul-7.8.9-rc.1.tgz');
  expect(changed.get('docs/guides/install.md')).not.toContain(`konsul_${version}`);
  expect(changed.get('docs/guides/install.md')).toContain('./konsul_7.8.9-rc.1_linux_amd64.deb');
  expect(changed.get('deploy/kubernetes/servers.yaml')).toContain('image: konsul:7.8.9-rc.1\n');
  expect(changed.get('deploy/helm/konsul/Chart.yaml')).toContain(
    'version: 7.8.9-rc.1\nappVersion: "7.8.9-rc.1"\n',
  );
  expect([...changed.keys()].filter((path) => /CHANGELOG|fixtures/.test(path))).toEqual([]);
});

test('a version has three numbers, and perhaps the name of a prerelease', () => {
  expect(['1.2.3', '1.2.3-rc.1', 'v1.2.3', '1.2', 'minor'].filter(isVersion)).toEqual([
    '1.2.3',
    '1.2.3-rc.1',
  ]);
});
