import type * as api from '@konsul/client/api';
import type { AutopilotSettings } from '../../../../config/server-settings.js';
import type { ObservedServer } from './autopilot-rule.js';
import { compareVersions, isVersion } from './versions.js';
import { type Candidate, chooseVoters, RESILIENT_VOTER_COUNT } from './voter-choice.js';

/** The phase of an automated upgrade. */
export interface UpgradeProgress {
  /** Empty without `upgrade_version_tag`. */
  readonly upgradeStatus: api.AutopilotUpgrade['Status'] | '';
  readonly targetVersion: string;
}

/** Derives the phase of an upgrade from the group alone, so that it outlasts a change of the leader. */
export function upgradeProgress(
  servers: readonly ObservedServer[],
  candidates: readonly Candidate[],
  settings: AutopilotSettings,
): UpgradeProgress {
  if (settings.upgradeVersionTag === '') return { upgradeStatus: '', targetVersion: '' };
  const eligible = servers.filter(({ isVoteWanted }) => isVoteWanted);
  const versions = eligible.map(({ upgradeVersion }) => upgradeVersion).filter(isVersion);
  const targetVersion = versions.sort(compareVersions).at(-1) ?? '';
  const old = servers.filter((one) => compareVersions(one.upgradeVersion, targetVersion) < 0);
  const isOld = ({ id }: { readonly id: string }): boolean => old.some((one) => one.id === id);
  const voters = servers.filter(({ isVoter }) => isVoter);
  const statusOf = (): api.AutopilotUpgrade['Status'] => {
    if (settings.disableUpgradeMigration) return 'disabled';
    if (old.length === 0) return 'idle';
    if (!voters.some(isOld)) {
      return old.length * 2 > servers.length ? 'await-new-servers' : 'await-server-removal';
    }
    if (chooseVoters(candidates, settings.minQuorum).some(isOld)) return 'await-new-voters';
    if (voters.every(isOld)) return 'promoting';
    return old.some(({ isLeader }) => isLeader) ? 'leader-transfer' : 'demoting';
  };
  return { upgradeStatus: statusOf(), targetVersion };
}

/**
 * The reasons why zones or upgrades do not protect the group as their settings promise.
 *
 * @param configured the settings of this server's configuration, which stored ones override.
 */
export function placementWarnings(
  servers: readonly ObservedServer[],
  settings: AutopilotSettings,
  configured: AutopilotSettings,
): string[] {
  const { redundancyZoneTag, upgradeVersionTag } = settings;
  const warnings: string[] = [];
  const warnOf = (isLacking: (server: ObservedServer) => boolean, text: string): void => {
    const lacking = servers.filter(
      (one) => one.isVoteWanted && one.status === 'alive' && isLacking(one),
    );
    const names = lacking.map(({ name }) => name).sort();
    if (names.length > 0) warnings.push(`${text}: ${names.join(', ')}`);
  };
  if (redundancyZoneTag !== '') {
    warnOf(
      ({ zone }) => zone === '',
      `these servers have no node_meta "${redundancyZoneTag}" in the catalog, so each counts as a zone of its own`,
    );
    warnings.push(...zoneRisks(servers));
  }
  if (upgradeVersionTag !== '') {
    warnOf(
      ({ upgradeVersion }) => !isVersion(upgradeVersion),
      `these servers have no version such as 1.2.0 as node_meta "${upgradeVersionTag}" in the catalog, so they count as the oldest`,
    );
  }
  for (const [key, inForce, inFile] of [
    ['redundancy_zone_tag', redundancyZoneTag, configured.redundancyZoneTag],
    ['upgrade_version_tag', upgradeVersionTag, configured.upgradeVersionTag],
  ]) {
    if (inFile === '' || inFile === inForce) continue;
    warnings.push(
      `autopilot.${key} = "${inFile}" of the configuration has no effect, since "konsul operator autopilot set-config" has stored "${inForce}"`,
    );
  }
  return warnings;
}

/** Names the zones that hold so many votes that the others have no quorum. */
function zoneRisks(servers: readonly ObservedServer[]): string[] {
  const zones = servers.filter(({ isVoter }) => isVoter).map(({ zone }) => zone);
  if (zones.length < RESILIENT_VOTER_COUNT) return [];
  return [...new Set(zones)].sort().flatMap((zone) => {
    const count = zones.filter((one) => one === zone).length;
    if (zone === '' || count * 2 < zones.length) return [];
    return `zone ${zone} has ${count} of ${zones.length} voters, so its loss stops all writes`;
  });
}
