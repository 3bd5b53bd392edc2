// Runs the playbook of deploy/ansible on Debian machines, as its guide says. It needs root on x64.
//   node test/interop/ansible.mjs [--upgrade] [--full]
// --upgrade tests the upgrade from the last release, in place of the installation. --full adds further runs to either.
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { findPrograms } from '../support/processes/programs.mjs';
import { checkInstallation } from './ansible/installation.mjs';
import { Operator } from './ansible/operator.mjs';
import { checkUpgrade } from './ansible/upgrade.mjs';
import { VERSION } from './downloads/files.mjs';
import { machinesTest } from './machines/machines-test.mjs';
import { buildDeb, buildReleasedDeb, debIn } from './machines/packages.mjs';
import { step } from './peers/peer-test.mjs';
import { run } from './publish/programs.mjs';

const options = { full: { type: 'boolean' }, upgrade: { type: 'boolean' } };
const { values } = parseArgs({ options });
// Between releases, the checkout has the version of the last one.
const HIGHER_VERSION = `${Number.parseInt(VERSION, 10) + 1}.0.0`;

const findAnsible = () => findPrograms('ansible-playbook')?.['ansible-playbook'];

await machinesTest({
  async prepare(work) {
    if (findAnsible() === undefined) return false;
    await step('the packages are built', async () => {
      await buildDeb(`${work}/own`, values.upgrade ? HIGHER_VERSION : undefined);
      if (values.upgrade) await buildReleasedDeb(`${work}/released`);
    });
  },
  async check(given) {
    const { work } = given;
    const deb = debIn(`${work}/own`);
    await run(['dpkg-deb', '--extract', deb, `${work}/unpacked`]);
    const operator = new Operator(given, [`${work}/unpacked/usr/bin`, dirname(findAnsible())]);
    if (!values.upgrade) return checkInstallation(operator, deb, values.full);
    const released = debIn(`${work}/released`);
    await checkUpgrade(operator, { released, next: deb, version: HIGHER_VERSION }, values.full);
  },
});
