// Makes the Debian root from which the machines boot, and keeps it for later runs.
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { declaredNeeds, writeDebianRoot } from '../downloads/preparation.mjs';

const PACKAGES = [
  ...['systemd', 'systemd-sysv', 'dbus', 'iproute2', 'openssh-server'],
  ...['python3', 'python3-apt', 'sudo'],
  ...['monitoring-plugins-basic', 'needrestart'],
];

/** @returns the root's folder. Nothing may write to it. */
export async function cachedRoot() {
  const packages = [...declaredNeeds(), ...PACKAGES];
  const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'konsul/machines');
  const root = join(cache, createHash('sha256').update(packages.join()).digest('hex').slice(0, 12));
  if (fs.existsSync(root)) return root;
  fs.mkdirSync(cache, { recursive: true });
  const unfinished = fs.mkdtempSync(`${root}-`);
  try {
    await writeDebianRoot(`${unfinished}/root`, packages);
    // Another test may have made it meanwhile.
    if (!fs.existsSync(root)) fs.renameSync(`${unfinished}/root`, root);
  } finally {
    fs.rmSync(unfinished, { recursive: true, force: true });
  }
  return root;
}
