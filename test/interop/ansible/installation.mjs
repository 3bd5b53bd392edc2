// Follows the guide from the package to a federation, and adds a spoke.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { step } from '../peers/peer-test.mjs';
import { until } from '../serf-processes.mjs';
import { blocksOf } from './operator.mjs';

const COMMAND_COUNT_MAX = 5;

export async function checkInstallation(operator, deb, isFull) {
  await step('the guide installs a hub with two spokes', () => install(operator, deb));
  await step('the guide shows the files that were written', () => checkFiles(operator));
  await step('a new spoke joins, and restarts nobody', () => addSpoke(operator));
  await step('a tenant in the inventory stops the run', () => refuseTenant(operator));
  await step('another security file stops the run', () => refuseOtherFile(operator));
  if (isFull) {
    await step('an agent whose security file is elsewhere stops the run', () =>
      refuseMovedFile(operator),
    );
    await step('a further run changes nothing', () => repeat(operator));
    await step('a renewed CA is installed on request', () => renew(operator));
    await step('an emptied hub reports its loss, and is restored', () => emptyHub(operator));
  }
  await step('no secret is shown', () => operator.assertNoSecretIsShown());
}

async function install(operator, deb) {
  const [[copy], commands, uses] = blocksOf('Install', 'sh').map(({ lines }) => lines);
  await operator.type(copy);
  assert.equal(operator.read('inventory.yaml'), blocksOf('Install', 'yaml')[0].code);
  operator.usePackage(deb);
  await operator.bootMachines();
  for (const line of commands) await operator.type(line);
  const output = await operator.typeAt('east-web', uses.join('; '));
  for (const wanted of [/^hub +primary/m, /^east +secondary/m, /^west +secondary/m, /^west-web /m])
    assert.match(output, wanted);
  await assertHasMotd(operator, 'west-web');
  await assert.rejects(operator.machines['west-web'].type('konsul kv get global/motd'), /denied/);
  // Installing `konsul` on the operator's computer, and editing the inventory, count as commands.
  const count = [copy, ...commands].length + 2;
  assert(count <= COMMAND_COUNT_MAX);
  return `${count} commands`;
}

function assertHasMotd(operator, name) {
  const read = () => operator.typeAt(name, 'konsul kv get global/motd').catch(() => '');
  return until(`the global key at ${name}`, async () => (await read()) === 'hello\n');
}

async function checkFiles(operator) {
  const blocks = blocksOf('Without Ansible', 'hcl');
  assert.equal(blocks.length, 4);
  for (const { before, code } of blocks) {
    const machine = operator.machines[/the file of (\S+):\s+$/.exec(before)[1]];
    const name = code.startsWith('area') ? 'areas.hcl' : 'node.hcl';
    assert.equal(machine.read(`/etc/konsul.d/${name}`), code);
  }
  const files = await operator.askAll('cd /etc/konsul; stat -c "%n %U:%G %a" *');
  for (const { name, role } of Object.values(operator.machines)) {
    assert.equal(files[name], `konsul-${name.split('-')[0]}-${role}.json root:konsul 640`);
  }
  const states = await operator.askAll('systemctl is-enabled konsul');
  assert.deepEqual([...new Set(Object.values(states))], ['enabled']);
}

/** The machines on which a run has changed something. */
const changedIn = (output) => output.match(/^\S+(?= +: ok=\d+ +changed=[1-9])/gm) ?? [];

async function addSpoke(operator) {
  const before = await operator.starts();
  operator.editInventory((text) => text + blocksOf('Add a spoke', 'yaml')[0].code);
  await operator.bootMachines();
  const [init, play] = blocksOf('Add a spoke', 'sh')[0].lines;
  await operator.type(init);
  // With these flags Ansible prints the most.
  const output = await operator.type(`${play} --diff -vvv`);
  assert.deepEqual(changedIn(output), ['hub-1', 'hub-2', 'hub-3', 'north-1']);
  assert.partialDeepStrictEqual(await operator.starts(), before);
  await assertHasMotd(operator, 'north-1');
}

async function refuseTenant(operator) {
  const inventory = operator.read('inventory.yaml');
  const areas = operator.machines['hub-1'].read('/etc/konsul.d/areas.hcl');
  const tenant = blocksOf('Add a spoke', 'yaml')[0].code.replaceAll('north', 'acme');
  await operator.type('konsul secure init -datacenter=acme');
  operator.editInventory((text) => text + tenant.replace('10.3.', '10.4.'));
  await operator.assertRefused(/acme is no member of the federation of hub/);
  await assert.rejects(operator.play('--limit hub'), /acme is no member/);
  assert.equal(operator.machines['hub-1'].read('/etc/konsul.d/areas.hcl'), areas);
  operator.editInventory(() => inventory);
}

async function refuseOtherFile(operator) {
  const name = 'konsul-west-client.json';
  const own = operator.read(name);
  await operator.type(`sh -c 'mkdir other && cd other && konsul secure init -datacenter=west'`);
  await operator.type(`cp other/${name} .`);
  await operator.assertRefused(/\[west-web\].*differs from/);
  assert.equal(operator.machines['west-web'].read(`/etc/konsul/${name}`), own);
  fs.writeFileSync(`${operator.directory}/${name}`, own);
}

async function refuseMovedFile(operator) {
  const machine = operator.machines['west-web'];
  await machine.type('mv /etc/konsul/konsul-west-client.json /etc/konsul/own.json');
  await operator.assertRefused(/\[west-web\].*has run without/);
  await machine.type('mv /etc/konsul/own.json /etc/konsul/konsul-west-client.json');
}

async function repeat(operator) {
  assert.deepEqual(changedIn(await operator.play()), []);
}

async function renew(operator) {
  const name = 'konsul-east-server.json';
  const before = await operator.starts();
  await operator.type(`konsul secure renew ${name}`);
  const [replace] = blocksOf('Replace security files', 'sh')[0].lines;
  const output = await operator.type(`${replace} --diff -vvv`);
  assert.deepEqual(changedIn(output), ['east-1']);
  assert.equal(operator.machines['east-1'].read(`/etc/konsul/${name}`), operator.read(name));
  assert.match(await operator.machines['east-1'].type('journalctl -u konsul'), /Reloaded konsul/);
  assert.deepEqual(await operator.starts(), before);
}

/** A hub that started without its blocks would begin a second federation. */
async function emptyHub(operator) {
  await operator.typeAt('hub-1', 'konsul snapshot save hub.tgz');
  const names = ['hub-1', 'hub-2', 'hub-3', 'hub-web'];
  const purge = 'apt-get -y purge konsul; rm -r /etc/konsul /etc/konsul.d /var/lib/konsul';
  await Promise.all(names.map((name) => operator.machines[name].type(purge)));
  const restore = async () => {
    const explain = () => operator.typeAt('hub-1', 'konsul explain 2>&1 || sleep 1');
    const reportsLoss = async () => (await explain()).includes('global-data-lost');
    await until('the report of the loss', reportsLoss, 300_000);
    await operator.typeAt('hub-1', 'konsul backup restore -recover -yes hub.tgz');
  };
  await Promise.all([operator.play(`--limit ${names}`), restore()]);
  await operator.machines['hub-1'].type('[ /etc/konsul.d/areas.hcl -ot /run/konsul ]');
  await assertHasMotd(operator, 'hub-web');
}
