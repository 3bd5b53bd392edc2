import type * as api from '@konsul/client/api';
import { countOf } from '../data/words';

/** The state of the cluster in two sentences, and what an operator should do. */
export interface Assessment {
  readonly tone: 'good' | 'warning' | 'bad';
  readonly title: string;
  readonly detail: string;
  readonly steps: readonly Step[];
}

export interface Step {
  readonly text: string;
  /** A command that carries out the step. */
  readonly command?: string;
}

const RECOVER: Step = {
  text: 'Only if they are lost for good, run this on one remaining server. Writes that it has not received are lost, and if the others still run behind a broken link, you get two clusters.',
  command: 'konsul cluster recover',
};

/** Judges whether the datacenter can be written to, and how many more servers may fail. */
export function judge({ Leader, Raft }: Pick<api.UiNow, 'Leader' | 'Raft'>): Assessment {
  if (Leader.Value === null) {
    return {
      tone: 'bad',
      title: 'No server answers',
      detail: `Nothing can be read or written. ${Leader.Error}`,
      steps: [{ text: 'Start the servers, or mend the network between them and this agent.' }],
    };
  }
  const hasLeader = Leader.Value !== '';
  const voters = (Raft.Value?.Servers ?? []).filter(({ Voter }) => Voter);
  if (voters.length === 0) {
    return hasLeader
      ? { tone: 'good', title: 'Writes work', detail: 'The datacenter has a leader.', steps: [] }
      : {
          tone: 'bad',
          title: 'Nothing can be written',
          detail: 'The datacenter has no leader.',
          steps: [{ text: 'Start the missing servers.' }, RECOVER],
        };
  }
  return hasLeader ? judgeLed(voters) : judgeLeaderless(voters);
}

function judgeLeaderless(voters: readonly api.UiServer[]): Assessment {
  const lost = voters.filter(({ Status }) => Status !== 'alive');
  const upCount = voters.length - lost.length;
  const needed = majorityOf(voters);
  const counted = `${upCount} of ${countOf(voters.length, 'server')} ${upCount === 1 ? 'is' : 'are'} up`;
  if (upCount >= needed) {
    return {
      tone: 'bad',
      title: 'Nothing can be written at the moment',
      detail: `${counted}, which is enough. They are choosing a leader; that takes some seconds.`,
      steps: [
        { text: 'If this lasts, look whether the servers reach each other on their server port.' },
      ],
    };
  }
  return {
    tone: 'bad',
    title: 'Nothing can be written',
    detail: `${counted}, and ${needed} are needed. Reads still work, but may be old.`,
    steps: [{ text: `Start these servers again: ${namesOf(lost)}.` }, RECOVER],
  };
}

function judgeLed(voters: readonly api.UiServer[]): Assessment {
  const unwell = voters.filter(({ Healthy }) => !Healthy);
  const spare = voters.length - unwell.length - majorityOf(voters);
  if (voters.length === 1) {
    return {
      tone: 'good',
      title: 'Writes work',
      detail: 'There is one server. If it fails, nothing can be written.',
      steps: [],
    };
  }
  const steps = stepsFor(unwell);
  if (spare <= 0) {
    return {
      tone: 'warning',
      title: 'The next server failure stops all writes',
      detail: `Writes still work: ${voters.length - unwell.length} of ${countOf(voters.length, 'server')} are healthy, and ${majorityOf(voters)} are needed.`,
      steps:
        steps.length > 0 ? steps : [{ text: 'Add a server: three servers tolerate one failure.' }],
    };
  }
  return {
    tone: unwell.length === 0 ? 'good' : 'warning',
    title: 'Writes work',
    detail: `The datacenter survives the loss of ${countOf(spare, unwell.length === 0 ? 'server' : 'more server')}.`,
    steps,
  };
}

function stepsFor(unwell: readonly api.UiServer[]): readonly Step[] {
  const lost = unwell.filter(({ Status }) => Status !== 'alive');
  const trailing = unwell.filter(({ Status }) => Status === 'alive');
  const steps = [];
  if (lost.length > 0) steps.push({ text: `Start ${namesOf(lost)} again.` });
  if (trailing.length > 0) {
    steps.push({ text: `Restore the contact between the leader and ${namesOf(trailing)}.` });
  }
  return steps;
}

function majorityOf(voters: readonly api.UiServer[]): number {
  return Math.floor(voters.length / 2) + 1;
}

function namesOf(servers: readonly api.UiServer[]): string {
  return servers
    .map(({ Name, Address }) => Name || Address)
    .sort()
    .join(', ');
}
