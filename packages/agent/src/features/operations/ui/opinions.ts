import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { listCodec } from '../../../store/message.js';
import { type Opinion, statusOpinion } from '../autopilot/opinion.js';

/**
 * Returns every server's view of the others, collected by the answering server. It works without a
 * leader.
 */
export const uiOpinions: ServerEndpoint<NoRequest, readonly Opinion[]> = {
  name: 'Ui.Opinions',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(statusOpinion.response),
  isLeaderOnly: false,
  isRepeatable: true,
};
