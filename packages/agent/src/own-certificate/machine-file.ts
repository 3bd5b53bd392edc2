import { randomBytes } from 'node:crypto';
import type { CertificateStore } from './certificate-store.js';

export const MACHINE_FILE = 'machine.json';

/** The secrets of an enrolled machine, besides the key of its certificate. */
export interface MachineFile {
  /** Empty until the machine has enrolled. */
  readonly token: string;
  readonly dnsToken: string;
  /**
   * The source of the token that the machine has asked for; else empty, since a copy of the disk
   * would reveal the next token.
   */
  readonly seed: string;
}

export function newSeed(): string {
  return randomBytes(32).toString('hex');
}

/** Undefined if the file is missing or damaged. The machine then enrols anew. */
export async function readMachineFile(store: CertificateStore): Promise<MachineFile | undefined> {
  const text = await store.read(MACHINE_FILE);
  try {
    const { token, dns_token: dnsToken, seed } = JSON.parse(text ?? '');
    const isWhole = [token, dnsToken, seed].every((field) => typeof field === 'string');
    return isWhole ? { token, dnsToken, seed } : undefined;
  } catch {
    return undefined;
  }
}

export async function writeMachineFile(store: CertificateStore, file: MachineFile): Promise<void> {
  const { token, dnsToken, seed } = file;
  const text = JSON.stringify({ token, dns_token: dnsToken, seed }, undefined, 2);
  await store.writeSecret(`${text}\n`, MACHINE_FILE);
}
