// Types the npm commands of the install guide, with a clone of the last commit.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { step } from '../peers/peer-test.mjs';
import { installPackages, run } from '../publish/programs.mjs';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const guide = readFileSync(`${root}docs/guides/install.md`, 'utf8');
const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));

/** The block of commands that contains the text, without the lines for other programs. */
function blockWith(text) {
  const block = guide.match(/(?<=```sh\n)[^`]+/g).find((one) => one.includes(text));
  assert(block !== undefined, `the install guide has no command with ${text}`);
  return block.replace(/^(pnpm|yarn) .*\n|^.* agent -dev\n/gm, '');
}

export async function followInstallGuide(npmVersion, folder) {
  const own = join(folder, `npm-${npmVersion}`);
  const checkout = join(own, 'konsul');
  const bin = join(installPackages([`npm@${npmVersion}`]), '.bin');
  const env = {
    PATH: [bin, dirname(process.execPath), process.env.PATH].join(delimiter),
    // Only the first build of a run takes time.
    TURBO_CACHE_DIR: join(folder, 'turbo'),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  };
  const type = (commands, cwd) => run(['sh', '-ec', commands], cwd, env);
  const newProject = (name) => {
    mkdirSync(join(own, name), { recursive: true });
    writeFileSync(join(own, name, 'package.json'), '{ "private": true }\n');
    return join(own, name);
  };
  const loads = async (name, cwd) =>
    void (await type(`node -e "require('${name}'); import('${name}')"`, cwd));
  const hasEverything = async (project) => {
    const said = await type('npx --no-install konsul version', project);
    assert.equal(said.split('\n')[0], `Konsul v${version}`);
    await loads('konsul/discovery/fetch', project);
  };

  await run(['git', 'clone', '--quiet', root, checkout], folder);
  const [npm, nodeVersion] = (await type('npm --version; node --version', own)).split('\n');
  assert.equal(npm, npmVersion);
  const title = `npm ${npm} on Node ${nodeVersion}`;
  await step(`${title} installs from the repository`, async () => {
    const project = newProject('from-git');
    await type(blockWith('git+file').replace('/path/to/konsul', checkout), project);
    await hasEverything(project);
  });
  await step(`${title} installs single packages`, async () => {
    await type(blockWith('install-into'), checkout);
    await loads('@konsul/serf', join(own, 'my-service'));
  });
  await step(`${title} installs from a file`, async () => {
    const [project, file] = [newProject('from-file'), `konsul-${version}.tgz`];
    await type('npm pack', checkout);
    copyFileSync(join(checkout, file), join(project, file));
    await type(blockWith('.tgz'), project);
    await hasEverything(project);
  });
  await step(`${title} packs a release`, async () => {
    const origin = 'GITHUB_SERVER_URL=https://git.example.org GITHUB_REPOSITORY=a/b GITHUB_SHA=abc';
    const said = await type(`${origin} node tools/release/publish.mjs --pack-into ..`, checkout);
    assert(said.includes(join(own, `konsul-discovery-${version}.tgz`)), said);
  });
}
