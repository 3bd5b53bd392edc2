import { META_BYTES_MAX } from '@konsul/swim/internal';
import type { AgentConfig } from '../../config/agent-config.js';
import type { Findings } from '../../config/findings.js';
import { lanTags, tagBytes, wideTags } from './agent-tags.js';
import { clusterIdOf } from './cluster-identity.js';

/** The longest name of a member of a gossip pool. */
const NAME_BYTES_MAX = 255;

/** Stands for the id of the node, which is known only at the start. */
const ANY_UUID = '00000000-0000-0000-0000-000000000000';

/** Finds a name or tags that the gossip pools would refuse at the start for their size. */
export function checkAnnouncement(config: AgentConfig, findings: Findings): void {
  const hasWan = config.isServer && config.ports.serfWan >= 0;
  const name = hasWan ? `${config.nodeName}.${config.datacenter}` : config.nodeName;
  const nameBytes = Buffer.byteLength(name);
  if (nameBytes > NAME_BYTES_MAX) {
    const counted = hasWan ? ' together with a dot and the datacenter' : '';
    const text = `must have at most ${NAME_BYTES_MAX} bytes${counted}, got ${nameBytes}`;
    findings.problem('nodeName', 'node_name', text);
  }
  const own = { config, nodeId: ANY_UUID };
  const clusterId = clusterIdOf([ANY_UUID]);
  const wanPort = hasWan ? config.ports.serfWan : undefined;
  const segmentKey = config.isServer ? 'segments' : 'segment';
  const tagsWith = (count: number): Record<string, string> =>
    lanTags(
      { ...own, config: { ...config, segments: config.segments.slice(0, count) } },
      wanPort,
      clusterId,
    );
  const { length } = config.segments;
  const fitCount = config.segments.findIndex(
    (_, at) => tagBytes(tagsWith(at + 1)) > META_BYTES_MAX,
  );
  const advice =
    fitCount < 0
      ? ''
      : `. Only the first ${fitCount} of these ${length} segments fit; shorter names make room for more`;
  checkTags(findings, [segmentKey, segmentKey], tagsWith(length), advice);
  if (!hasWan) return;
  checkTags(findings, ['wanGateway', 'wan_gateway'], wideTags(own, clusterId));
}

function checkTags(
  findings: Findings,
  [blamed, key]: readonly [Parameters<Findings['problem']>[0], string],
  tags: Readonly<Record<string, string>>,
  advice = '',
): void {
  const bytes = tagBytes(tags);
  if (bytes <= META_BYTES_MAX) return;
  const text = `must be shorter: gossip announces it in tags of at most ${META_BYTES_MAX} bytes, which would take ${bytes}${advice}`;
  findings.problem(blamed, key, text);
}
